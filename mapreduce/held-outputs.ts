import type { Peer } from '../sim/index.ts';
import type { ChangesArgs, ChangesReply, MapOutput, OutputChange } from './contract.ts';
import { outputsAsOf } from './locations.ts';

/** A reduce task's request to a holder for all the map output that belongs to the task. */
export interface FetchArgs {
  readonly reduce: number;
  readonly asOf: number;
}

/** The reply to a fetch. Neither field is set if the holder could not reach the coordinator. */
export interface FetchReply {
  /** The content of one file per map output that the holder stores. */
  readonly contents?: readonly string[];
  /** The map attempts whose outputs are missing from the holder's disk. */
  readonly gone?: readonly number[];
}

/** A holder's copy of the coordinator's list of its valid map outputs, updated incrementally. */
export class HeldOutputs {
  private readonly coordinator: Peer;
  private readonly holder: string;
  private readonly changes: OutputChange[] = [];
  private version = 0;
  /** The request in flight to the coordinator, which concurrent callers share. */
  private pendingRequest: Promise<void> | undefined = undefined;
  private last: { readonly asOf: number; readonly outputs: readonly MapOutput[] } | undefined =
    undefined;

  constructor(coordinator: Peer, holder: string) {
    this.coordinator = coordinator;
    this.holder = holder;
  }

  /**
   * Returns the outputs that were valid after `asOf` changes, or undefined if the coordinator did
   * not reply.
   */
  async asOf(asOf: number): Promise<readonly MapOutput[] | undefined> {
    if (this.version < asOf) {
      this.pendingRequest ??= this.ask();
      await this.pendingRequest;
      if (this.version < asOf) return undefined;
    }
    if (this.last?.asOf !== asOf) this.last = { asOf, outputs: outputsAsOf(this.changes, asOf) };
    return this.last.outputs;
  }

  private async ask(): Promise<void> {
    const args: ChangesArgs = { holder: this.holder, known: this.changes.length };
    const reply = (await this.coordinator.call('changes', args)) as ChangesReply | undefined;
    this.pendingRequest = undefined;
    if (reply === undefined) return;
    for (const change of reply.changes) this.changes.push(change);
    this.version = reply.asOf;
  }
}

/** Reads all map output for a reduce task from the local disk. */
export async function heldFor(
  held: HeldOutputs,
  { asOf }: FetchArgs,
  read: (output: MapOutput) => string | undefined,
): Promise<FetchReply> {
  const outputs = await held.asOf(asOf);
  if (outputs === undefined) return {};
  const contents: string[] = [];
  const gone: number[] = [];
  for (const output of outputs) {
    const content = read(output);
    if (content === undefined) gone.push(output.attempt);
    else contents.push(content);
  }
  return gone.length > 0 ? { gone } : { contents };
}

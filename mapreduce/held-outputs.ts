import type { Peer } from '../sim/index.ts';
import type { ChangesArgs, ChangesReply, MapOutput, OutputChange } from './contract.ts';
import { outputsAsOf } from './locations.ts';

/** A reduce task's request for its input, sent to a node that stores map outputs. */
export interface FetchArgs {
  readonly reduce: number;
  readonly asOf: number;
}

/**
 * The reply to a reduce task's request for map outputs. It is empty if the replying node could not
 * reach the coordinator to learn which of its outputs are valid.
 */
export interface FetchReply {
  /** The reduce task's intermediate files, one per map output that the replying node stores. */
  readonly contents?: readonly string[];
  /** The map attempts whose outputs are missing from the replying node's disk. */
  readonly gone?: readonly number[];
}

/**
 * A node's cache of which of the map outputs on its disk are valid, meaning that reduce tasks must
 * read them. The cache fetches updates from the coordinator.
 */
export class HeldOutputs {
  private readonly coordinator: Peer;
  private readonly holder: string;
  private changes: OutputChange[] = [];
  /** The version at which the list in `changes` starts. */
  private since = 0;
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
   * Returns the map outputs on this node that are valid in version `asOf` of the coordinator's list
   * of outputs. Returns undefined if the coordinator had to be asked and did not reply, or has
   * restarted since that version.
   */
  async asOf(asOf: number): Promise<readonly MapOutput[] | undefined> {
    if (this.version < asOf) {
      this.pendingRequest ??= this.ask();
      await this.pendingRequest;
      if (this.version < asOf) return undefined;
    }
    if (asOf < this.since) return undefined;
    if (this.last?.asOf !== asOf) this.last = { asOf, outputs: outputsAsOf(this.changes, asOf) };
    return this.last.outputs;
  }

  private async ask(): Promise<void> {
    const args: ChangesArgs = { holder: this.holder, known: this.changes.length };
    const reply = (await this.coordinator.call('changes', args)) as ChangesReply | undefined;
    if (reply?.since !== undefined && reply.since !== this.since) {
      // The coordinator has restarted, and has begun a new list. Fetch that from its start.
      [this.since, this.changes] = [reply.since, []];
      return await this.ask();
    }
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

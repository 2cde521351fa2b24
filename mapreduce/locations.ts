import type { MapOutput, OutputChange } from './contract.ts';

/**
 * Returns the map outputs that were valid at position `asOf` in the log of changes.
 * @param changes the log entries about one node's outputs, in order
 */
export function outputsAsOf(changes: readonly OutputChange[], asOf: number): MapOutput[] {
  const byAttempt = new Map<number, MapOutput>();
  for (const { at, output, counts } of changes) {
    if (at > asOf) break;
    if (counts) byAttempt.set(output.attempt, output);
    else byAttempt.delete(output.attempt);
  }
  return [...byAttempt.values()];
}

interface Placed {
  readonly output: MapOutput;
  readonly holder: string;
}

/**
 * Tracks which node stores each map output (§3.2), as a log of changes. Sending all locations with
 * every reduce task would cost maps × reduces entries. Instead, a reduce task receives only a
 * position in the log, and each storing node fetches the log entries about its own outputs once.
 */
export class Locations {
  /** The version of the list of valid map outputs. It increases by one with each change. */
  version: number;
  private readonly changes = new Map<string, OutputChange[]>();
  private readonly byMap = new Map<number, Placed>();
  /** The number of valid map outputs that each node stores. */
  private readonly held = new Map<string, number>();

  constructor(version: number = 0) {
    this.version = version;
  }

  /** The nodes that store valid outputs, in order of their first output. */
  get holders(): string[] {
    return [...this.held.keys()];
  }

  /** Makes an output the valid one for its map task, replacing any other. */
  put(output: MapOutput, holder: string): void {
    this.remove(output.map);
    this.byMap.set(output.map, { output, holder });
    this.held.set(holder, (this.held.get(holder) ?? 0) + 1);
    this.change(holder, output, true);
  }

  /** Invalidates the output of a map task. */
  remove(map: number): void {
    const placed = this.byMap.get(map);
    if (placed === undefined) return;
    const { holder, output } = placed;
    this.byMap.delete(map);
    const left = this.held.get(holder)! - 1;
    if (left > 0) this.held.set(holder, left);
    else this.held.delete(holder);
    this.change(holder, output, false);
  }

  /** Returns the changes to one node's map outputs, in order, without the first `known` ones. */
  changesOf(holder: string, known: number): readonly OutputChange[] {
    return this.changes.get(holder)?.slice(known) ?? [];
  }

  private change(holder: string, output: MapOutput, counts: boolean): void {
    const change: OutputChange = { at: ++this.version, output, counts };
    const before = this.changes.get(holder);
    if (before === undefined) this.changes.set(holder, [change]);
    else before.push(change);
  }
}

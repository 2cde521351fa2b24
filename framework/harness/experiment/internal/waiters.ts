/** Follows who is waiting for a service, and for how long. */
import type { HistoryLine, HistoryWatcher } from '../../../definitions/define/history.ts';
import type { World } from '../../../../sim/index.ts';
import { JOB } from '../../../definitions/judge/wait.ts';
import { sum } from '../../../common/sum.ts';

/** The time within which a reply that is already on its way arrives, in µs. */
const REPLY_US = 100_000;

/** The parties that a service must serve: its clients, or a job. */
export interface Waiters {
  /** Forgets the service so far, because the faults have changed, and perhaps the waiting too. */
  reset(keepsWaits: boolean): void;
  /** Counts the waits from now on. */
  restartWaits(): void;
  /** The longest wait that an answer has ended since the reset, in ms. */
  readonly longestWaitMs: number;
  /** Returns how long each party that is waiting now has been without an answer, in ms. */
  waits(): ReadonlyMap<string, number>;
  /** Returns true for a party that still has to be answered when the time is over at `endMs`. */
  isOwed(party: string, endMs: number): boolean;
  /** The parties that have asked for something since the reset, or were waiting then. */
  readonly asking: ReadonlySet<string>;
  /** The parties for which work has both started and succeeded since the reset. */
  readonly served: ReadonlySet<string>;
}

/**
 * The clients of a history. An operation that its client gives up counts towards the wait for the
 * next one, but a pause between the two does not.
 */
export class WaitingClients implements Waiters, HistoryWatcher {
  readonly asking: Set<string> = new Set();
  readonly served: Set<string> = new Set();
  longestWaitMs = 0;
  private readonly world: World;
  private readonly mayStarve: boolean;
  private readonly onServed: (client: string) => void;
  /** The operations in progress, each with the incarnation of its node, if it has a node. */
  private readonly open = new Map<HistoryLine, unknown>();
  /** The time that each client has spent on operations without an answer, since its last one. */
  private readonly wastedUs = new Map<string, number>();
  private readonly answeredUs = new Map<string, number>();
  private readonly nodes: ReadonlySet<string>;
  private resetUs = 0;
  /** The time before which no waiting counts. */
  private countsFromUs = 0;

  constructor(world: World, mayStarve: boolean, onServed: (client: string) => void) {
    this.world = world;
    this.mayStarve = mayStarve;
    this.onServed = onServed;
    this.nodes = new Set(world.nodeIds());
  }

  called(line: HistoryLine): void {
    this.open.set(line, this.incarnationOf(line.client));
    this.asking.add(line.client);
  }

  settled(line: HistoryLine): void {
    const { client, completedUs, invokedUs, status } = line;
    this.open.delete(line);
    if (completedUs === undefined) {
      this.wastedUs.set(client, this.waitUs(line));
      return;
    }
    this.longestWaitMs = Math.max(this.longestWaitMs, this.waitUs(line) / 1000);
    this.wastedUs.delete(client);
    this.answeredUs.set(client, completedUs);
    if (this.mayStarve) this.restartWaits();
    if (status !== 'ok') return;
    // An operation from before the reset may have needed nothing more than its reply.
    if (invokedUs < this.resetUs && completedUs - this.resetUs < REPLY_US)
      this.asking.delete(client);
    else {
      this.served.add(client);
      this.onServed(client);
    }
  }

  reset(keepsWaits: boolean): void {
    this.resetUs = this.world.kernel.now;
    this.longestWaitMs = 0;
    if (!keepsWaits) this.restartWaits();
    this.served.clear();
    this.asking.clear();
    for (const client of this.waits().keys()) this.asking.add(client);
  }

  waits(): Map<string, number> {
    const waits = new Map<string, number>();
    for (const [line, incarnation] of this.open) {
      if (incarnation !== this.incarnationOf(line.client)) this.open.delete(line);
      else if (!waits.has(line.client)) waits.set(line.client, this.waitUs(line) / 1000);
    }
    return waits;
  }

  isOwed(client: string, endMs: number): boolean {
    return (this.answeredUs.get(client) ?? -1) < 1000 * endMs;
  }

  restartWaits(): void {
    this.countsFromUs = this.world.kernel.now;
    this.wastedUs.clear();
  }

  private waitUs({ client, invokedUs }: HistoryLine): number {
    const fromUs = Math.max(invokedUs, this.countsFromUs, this.answeredUs.get(client) ?? 0);
    return (this.wastedUs.get(client) ?? 0) + this.world.kernel.now - fromUs;
  }

  private incarnationOf(client: string): unknown {
    return this.nodes.has(client) ? this.world.machine(client).currentIncarnation : undefined;
  }
}

interface Reading {
  readonly value: number | undefined;
  readonly atMs: number;
}

/** The measures of a job's work; see the members of `ClusterDeclaration` with these names. */
export interface JobMeasures {
  jobProgress(): number | undefined;
  newJobProgress(): number | undefined;
}

function setbacksOf(world: World): number {
  return world.crashes + sum(world.nodeIds(), (id) => world.machine(id).disk.errors);
}

/** A batch job, which waits from its start until it is done. */
export class WaitingJob implements Waiters {
  readonly asking: Set<string> = new Set();
  readonly served: Set<string> = new Set();
  /** A job is polled too rarely to measure its waits. */
  readonly longestWaitMs = 0;
  private readonly world: World;
  private readonly measures: JobMeasures;
  /** The latest value of `jobProgress`, and the time from which the job has waited. */
  private latest: Reading = { value: 0, atMs: 0 };
  /** The latest value of `newJobProgress`, and the time at which it was first seen. */
  private latestNew: Reading = { value: 0, atMs: 0 };
  /** The number of crashes and disk errors so far. Each restarts the wait, as it may end a task. */
  private setbacks = 0;
  /** The time at which the latest of them was noticed, in ms. */
  private setbackMs = 0;

  constructor(world: World, measures: JobMeasures) {
    this.world = world;
    this.measures = measures;
  }

  reset(keepsWaits: boolean): void {
    if (!keepsWaits) this.restartWaits();
    this.served.clear();
    if (this.latest.value === undefined) this.asking.clear();
    else this.asking.add(JOB);
  }

  restartWaits(): void {
    const atMs = this.world.now();
    this.latest = { value: this.measures.jobProgress(), atMs };
    this.latestNew = { ...this.latestNew, atMs };
  }

  waits(): Map<string, number> {
    const [value, atMs] = [this.measures.jobProgress(), this.world.now()];
    const setbacks = setbacksOf(this.world);
    if (value !== this.latest.value) this.served.add(JOB);
    if (value !== this.latest.value || setbacks !== this.setbacks) {
      const newValue = this.measures.newJobProgress();
      if (newValue !== this.latestNew.value) this.latestNew = { value: newValue, atMs };
      this.latest = { value, atMs };
    }
    if (setbacks !== this.setbacks) this.setbackMs = atMs;
    this.setbacks = setbacks;
    return new Map(value === undefined ? [] : [[JOB, atMs - this.latest.atMs]]);
  }

  /** Returns true if the job has had another setback after coming no further for `limitMs`. */
  isLosingWork(limitMs: number): boolean {
    const isLosing = this.waits().size > 0 && this.setbackMs - this.latestNew.atMs >= limitMs;
    if (isLosing) this.served.clear();
    return isLosing;
  }

  isOwed(): boolean {
    return true;
  }
}

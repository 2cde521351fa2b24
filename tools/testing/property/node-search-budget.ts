// Unlike the global, this import is not affected by the guard of a concurrent test's run.
import { threadCpuUsage } from 'node:process';
import type { RunMeasurements } from '../../../framework/definitions/judge/result.ts';
import { LOOK_MS, realTimeMs } from '../../../framework/loader/workers/node-thread-time.ts';
import { TestCall } from '../test-runner/node-test-runner.ts';

/**
 * The default budget counts work, so that a seed gives the same verdict on every machine. It is
 * enough for the bugs in docs/gallery.md that the search finds at all. A larger one could time out
 * existing tests under a runner whose timeout is unknown.
 */
const DEFAULT_RUNS = 1500;
const DEFAULT_EVENTS = 800_000;

/** No run spends more of the default events than this, so that long runs still get some faults. */
const MAX_EVENTS_PER_RUN = DEFAULT_EVENTS / 20;

/** Ends the default search early if the scenario's events are slow, as in a large program. */
const DEFAULT_CPU_MS = 10_000;

/** After the first failure, the search for other failures continues within these limits. */
const RUNS_AFTER_FAILURE = 100;
const EVENTS_AFTER_FAILURE = 200_000;

/** The CPU time that a thread needs to load the code and to reach most of its speed. */
const WARM_UP_MS = 2000;

/** The least remaining work that repays a warm-up. It is estimated from slow, early runs. */
const MIN_SHARED_MS = 3 * WARM_UP_MS;

/** Decides when the search of a property test ends. */
export class SearchBudget {
  /** Says which limit has ended the search, and how to get more. */
  ending: string | undefined;
  private readonly isDefault: boolean;
  private readonly maxMs: number;
  /** Vitest's timeout counts wall time, which runs out before the CPU time on a busy machine. */
  private readonly deadlineMs: number;
  private readonly startCpu = threadCpuUsage();
  private readonly call: TestCall;
  /** The clocks at the previous look at the CPU time. */
  private before: { readonly cpuMs: number; readonly nowMs: number; readonly waitedMs: number };
  private usedMs = 0;
  private runsLeft: number;
  private eventsLeft: number;
  private hasFailed = false;
  private nextLookMs = 0;
  private runsSpent = 0;
  private eventsSpent = 0;

  constructor(
    runs: number | undefined,
    durationMs: number | undefined,
    call: TestCall = new TestCall(),
  ) {
    const nowMs = realTimeMs();
    this.call = call;
    this.before = { cpuMs: 0, nowMs, waitedMs: call.waitedMs };
    this.isDefault = runs === undefined && durationMs === undefined;
    this.runsLeft = runs ?? (this.isDefault ? DEFAULT_RUNS : Infinity);
    this.eventsLeft = this.isDefault ? DEFAULT_EVENTS : Infinity;
    // Vitest's default timeout of 5 s is too short for a whole search.
    const defaultMs = Math.min(DEFAULT_CPU_MS, 0.6 * call.timeoutMs);
    this.deadlineMs = this.isDefault ? nowMs + 0.8 * (call.timesOutAtMs - nowMs) : Infinity;
    this.maxMs = durationMs ?? (this.isDefault ? defaultMs : Infinity);
  }

  /** Counts a run, and returns true if the search may continue. */
  spend({ events }: RunMeasurements, hasFailed: boolean): boolean {
    this.runsLeft = Math.min(this.runsLeft - 1, hasFailed ? RUNS_AFTER_FAILURE : Infinity);
    this.hasFailed ||= hasFailed;
    this.eventsLeft = Math.min(this.eventsLeft, hasFailed ? EVENTS_AFTER_FAILURE : Infinity);
    const cost = this.hasFailed ? events : Math.min(events, MAX_EVENTS_PER_RUN);
    this.eventsLeft -= cost;
    this.eventsSpent += cost;
    this.runsSpent++;
    const limit = this.reachedLimit();
    if (limit !== undefined) this.ending = `stopped ${limit} for more`;
    return limit === undefined;
  }

  /** True if, at its speed so far, the rest of the search repays the warm-up of further threads. */
  get needsHelp(): boolean {
    const { usedMs } = this;
    if (usedMs < WARM_UP_MS || this.maxMs - usedMs < WARM_UP_MS) return false;
    const ratio = Math.min(this.runsLeft / this.runsSpent, this.eventsLeft / this.eventsSpent);
    return ratio * usedMs >= MIN_SHARED_MS;
  }

  /** Describes the limit that the search has reached, if any, and then the way to raise it. */
  private reachedLimit(): string | undefined {
    if (this.runsLeft <= 0) return 'at the limit of runs; raise runs';
    if (this.eventsLeft <= 0) return 'at the limit of events; set runs or durationMs';
    const isLate = realTimeMs() >= this.deadlineMs;
    if (!isLate && this.hasCpuTime()) return undefined;
    const when = isLate ? 'before the test timed out' : `after ${this.maxMs / 1000} CPU seconds`;
    if (!this.isDefault) return `${when}; raise durationMs`;
    const used = 1 - Math.min(this.runsLeft / DEFAULT_RUNS, this.eventsLeft / DEFAULT_EVENTS);
    const isTimeout = isLate || this.maxMs < DEFAULT_CPU_MS;
    const remedy = isTimeout ? "raise the test's timeout" : 'set runs or durationMs';
    return `${when}, at ${Math.floor(100 * used)}% of the usual search; ${remedy}`;
  }

  /** Returns the CPU time that this thread has used since the search started, in ms. */
  cpuMs(): number {
    const { user, system } = threadCpuUsage(this.startCpu);
    return (user + system) / 1000;
  }

  /** Reading the CPU clock is slow, so it is not done after every run. */
  private hasCpuTime(): boolean {
    const nowMs = realTimeMs();
    if (nowMs < this.nextLookMs) return true;
    const { before } = this;
    const { waitedMs, isConcurrent } = this.call;
    const cpuMs = this.cpuMs();
    // Concurrent tests share the thread, whose CPU time is divided like its wall time.
    const othersShare = isConcurrent ? (waitedMs - before.waitedMs) / (nowMs - before.nowMs) : 0;
    this.usedMs += (cpuMs - before.cpuMs) * Math.max(0, 1 - othersShare);
    this.before = { cpuMs, nowMs, waitedMs };
    const leftMs = this.maxMs - this.usedMs;
    this.nextLookMs = nowMs + Math.min(leftMs, LOOK_MS);
    return leftMs > 0;
  }
}

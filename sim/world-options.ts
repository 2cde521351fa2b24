import type { Host } from './kernel/host.ts';
import type { Monitor } from './kernel/kernel.ts';
import type { RunMetrics } from './metrics/run-metrics.ts';
import type { CallRecorder } from './node/code-point.ts';
import type { TraceSink } from './trace/record.ts';
import type { WorldPlan } from './world-plan.ts';

/** Options for creating a `World`, such as its host platform, fault plan and tracing. */
export interface WorldOptions {
  /** The platform that the simulation runs on. See {@link Host}. */
  readonly host: Host;
  /** The faults and profiles of the run. Default: no faults. */
  readonly plan?: Partial<WorldPlan>;
  /** Receives the trace records. Default: no trace. Tracing does not change the digest. */
  readonly trace?: TraceSink | undefined;
  /** Collects metrics for the run. Default: no metrics. Metrics do not change the digest. */
  readonly metrics?: RunMetrics | undefined;
  /**
   * Whether to detect node code that uses the host's clocks, timers or randomness. Default: true.
   */
  readonly guards?: boolean;
  /**
   * Whether to check that synchronous nodes create no promises, and that no node mutates a message
   * after sending it. This is slower but does not change the run. Default: false.
   */
  readonly isStrict?: boolean | undefined;
  readonly monitor?: Monitor | undefined;
  /**
   * Whether to record the latency, loss and duplication of every message in `network.fates`. The
   * shrinker uses this record to simplify a failing run. Default: false.
   */
  readonly recordFates?: boolean | undefined;
  /** Called for every env call of every non-immune node. Each call is a possible crash point. */
  readonly recordCalls?: CallRecorder | undefined;
  /** The functions that resolve `{select: name}` targets when a fault starts. */
  readonly selectors?: Selectors | undefined;
}

/** Named functions, provided by a scenario, that pick the targets of a fault when it starts. */
export type Selectors = Readonly<Record<string, () => string | readonly string[] | undefined>>;

/** Options for when `World.run` stops, and how often it yields to the host's event loop. */
export interface RunLimits {
  /** Stop before the first event later than this, in ms of virtual time. Default: no limit. */
  readonly untilMs?: number;
  /** Stop after this total number of events. Default: no limit. */
  readonly maxEvents?: number;
  /**
   * Number of events between host macrotasks. Default: the kernel's `YIELD_EVERY`. With 1, an
   * unhandled rejection is attributed to the exact event that caused it. The run is otherwise
   * unaffected.
   */
  readonly yieldEvery?: number;
}

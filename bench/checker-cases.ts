import {
  checkOperations,
  models,
  openMaybe,
  type Operation,
  type VersionedKvOperation,
} from '../porcupine-ts/index.ts';
import {
  appendHistory,
  registerHistory,
  versionedKvHistory,
  type WorkloadOptions,
} from './checker-workloads.ts';
import { median } from './measure.ts';

/** A benchmark case: the options for generating a history, and the model to check it against. */
export interface Case extends WorkloadOptions {
  readonly model: 'versioned-kv' | 'register' | 'append';
  /** Whether puts that returned ErrMaybe are treated as pending operations. Default: false. */
  readonly opened?: boolean;
}

/** The verdict and timing of a case. */
export interface Timed {
  readonly case: Case;
  readonly verdict: string;
  /** Steps of the general search; 0 if an exact algorithm decided. */
  readonly steps: number;
  /** Time from the in-memory history to the verdict, after warm-up. */
  readonly ms: Spread;
}

/** Timing statistics over several rounds, in ms. */
export interface Spread {
  readonly median: number;
  /** Median CPU time of all threads. It is more reliable than wall time on a busy machine. */
  readonly cpu: number;
  /** Wall time of the fastest round, which other processes disturbed least. */
  readonly least: number;
}

type History = readonly Operation<unknown, unknown>[];

/** Number of steps after which the general search gives up. */
const STEPS_MAX = 2_000_000;

const generators = {
  'versioned-kv': versionedKvHistory,
  register: registerHistory,
  append: appendHistory,
};

/** Number of initial rounds that are discarded while the JIT compiler warms up. */
const WARM_UP_ROUNDS = 3;

/** Generates the history of a case. */
export function historyOf(each: Case): History {
  const history: History = generators[each.model](each);
  return each.opened === true ? openMaybe(history as VersionedKvOperation[]) : history;
}

/** Checks the history of a case once. */
export function judge(each: Case, history: History): { verdict: string; steps: number } {
  return checkOperations(models[each.model]!, history, { maxSteps: STEPS_MAX });
}

/** Checks the history of a case repeatedly and returns the timings. */
export function timeCase(each: Case, rounds: number): Timed {
  const history = historyOf(each);
  const { verdict, steps } = judge(each, history);
  // If the search gave up, time only one round. It is slow, and its exact time is of no interest.
  const ms = timeRounds(() => judge(each, history), verdict === 'unknown' ? 1 : rounds);
  return { case: each, verdict, steps, ms };
}

/**
 * Times `rounds` calls of `action`, in ms.
 * @param warmUp number of untimed rounds to run first. Actions of a few ms need many.
 */
export function timeRounds(
  action: () => unknown,
  rounds: number,
  warmUp: number = WARM_UP_ROUNDS,
): Spread {
  const samples: number[] = [];
  const cpuSamples: number[] = [];
  const warmUps = rounds === 1 ? 0 : warmUp;
  for (let round = 0; round < rounds + warmUps; round++) {
    const start = process.hrtime.bigint();
    const cpuStart = process.cpuUsage();
    action();
    const { user, system } = process.cpuUsage(cpuStart);
    if (round < warmUps) continue;
    samples.push(Number(process.hrtime.bigint() - start) / 1e6);
    cpuSamples.push((user + system) / 1e3);
  }
  return { median: median(samples), cpu: median(cpuSamples), least: Math.min(...samples) };
}

/** Times a native sort of two timestamps per operation, as a baseline for the checker. */
export function sortMs(operations: number, rounds: number): Spread {
  const stamps = new Float64Array(2 * operations);
  // Multiply by an odd constant to scatter the values.
  for (let index = 0; index < stamps.length; index++) {
    stamps[index] = Math.imul(index, 0x9e3779b1) >>> 0;
  }
  return timeRounds(() => stamps.slice().sort(), rounds);
}

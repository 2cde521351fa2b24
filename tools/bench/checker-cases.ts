import {
  checkOperations,
  models,
  openMaybe,
  type Operation,
  type VersionedKvOperation,
} from '../../porcupine-ts/index.ts';
import {
  appendHistory,
  registerHistory,
  versionedKvHistory,
  type WorkloadOptions,
} from './checker-workloads.ts';
import { medianBy, repeat, time } from './measure.ts';

/** A benchmark case: the options for generating a history, and the model to check it against. */
export interface Case extends WorkloadOptions {
  readonly model: 'versioned-kv' | 'register' | 'append';
  /**
   * If true, puts that returned ErrMaybe (outcome unknown) are checked as operations that never
   * returned. Default: false.
   */
  readonly opened?: boolean;
}

/** The median wall time and CPU time over several rounds, in ms. */
interface MedianTiming {
  readonly wallMs: number;
  readonly cpuMs: number;
}

/**
 * The result of a check. `steps` is the number of steps of the general linearizability search, or 0
 * if a specialized algorithm decided the history.
 */
interface Outcome {
  readonly verdict: string;
  readonly steps: number;
}

type History = readonly Operation<unknown, unknown>[];

/** Number of steps after which the general search gives up. */
const MAX_STEPS = 2_000_000;

const generators = {
  'versioned-kv': versionedKvHistory,
  register: registerHistory,
  append: appendHistory,
};

/** Generates the history that a benchmark case checks. */
export function generateHistory(each: Case): History {
  const history: History = generators[each.model](each);
  return each.opened === true ? openMaybe(history as VersionedKvOperation[]) : history;
}

/** Runs the linearizability checker once on the history of a benchmark case. */
export function checkCase(each: Case, history: History): Outcome {
  return checkOperations(models[each.model]!, history, { maxSteps: MAX_STEPS });
}

/** Checks a benchmark case's history `rounds` times. Returns the verdict and the median times. */
export async function timeCheck(each: Case, rounds: number): Promise<Outcome & MedianTiming> {
  const history = generateHistory(each);
  const { value, wallMs, cpuMs } = await time(() => checkCase(each, history));
  const { verdict, steps } = value;
  // If the search gave up, do not repeat it. It is slow, and its exact time is of no interest.
  if (verdict === 'unknown') return { verdict, steps, wallMs, cpuMs };
  return { verdict, steps, ...(await timeRounds(() => checkCase(each, history), rounds)) };
}

/** Times a native sort of `2 * operations` timestamps, as a baseline for the checker's speed. */
export function timeSort(operations: number, rounds: number): Promise<MedianTiming> {
  const timestamps = new Float64Array(2 * operations);
  // Fill the array in a scrambled order, by multiplying each index by a large odd constant.
  for (let index = 0; index < timestamps.length; index++) {
    timestamps[index] = Math.imul(index, 0x9e3779b1) >>> 0;
  }
  return timeRounds(() => timestamps.slice().sort(), rounds);
}

async function timeRounds(action: () => unknown, rounds: number): Promise<MedianTiming> {
  const timings = await repeat(rounds, () => time(() => void action()));
  return {
    wallMs: medianBy(timings, ({ wallMs }) => wallMs),
    cpuMs: medianBy(timings, ({ cpuMs }) => cpuMs),
  };
}

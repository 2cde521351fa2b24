/** Sizes a MapReduce job for the time of an experiment. */
import { z } from 'zod';
import { settableMs } from '../../framework/definitions/define/phases.ts';
import {
  labWorld,
  type ExperimentSupport,
} from '../../framework/definitions/define/experiment-support.ts';
import { sum } from '../../framework/common/sum.ts';
import { MAX_TIME_MS } from '../../framework/harness/experiment/amounts.ts';
import type { MapReduceLayers } from '../../mapreduce/index.ts';

/** The maximum number of generated input files. A longer job gets longer tasks instead. */
export const MAX_FILES = 5000;

/** The default number of workers. A job is sized for them, however many workers run it. */
export const WORKERS = 5;

/** The crash points that a worker reaches with each map task, and with each key that it reduces. */
export const TASK_POINTS = { map: 'a map task', reduce: 'a reduce task' } as const;

/** The mean CPU time of a map task, if the number of tasks is free, in ms. */
const TASK_MS = 250;

/** Tasks are stretched to at most this CPU time, because the course reassigns them after 10 s. */
const STRETCHED_TASK_MS = 9000;

/**
 * The share of the time that healthy workers need for the map tasks. The rest is for the tasks that
 * faults make them repeat, and for the reduce tasks, which should meet faults too.
 */
const MAP_SHARE = 0.7;

/** The parameters of the coordinator, which an experiment and a property can both set. */
export const jobFields: {
  intermediate: z.ZodDefault<z.ZodEnum<{ local: 'local'; shared: 'shared' }>>;
  expiryMs: z.ZodDefault<z.ZodInt>;
  backups: z.ZodDefault<z.ZodBoolean>;
} = {
  intermediate: z
    .enum(['local', 'shared'])
    .default('local')
    .describe('where map tasks store their output: one disk per worker, or one shared disk'),
  expiryMs: settableMs(1, 2000, 'timeout after which a task is reassigned'),
  backups: z
    .boolean()
    .default(true)
    .describe('run backup tasks for stragglers near the end of the job'),
};

interface JobParams {
  readonly files: number;
  readonly splitKB: number;
  readonly mapMs: number;
  readonly reduces: number;
  readonly convergeMs: number;
  readonly expiryMs: number;
  readonly backups: boolean;
  readonly input: readonly { readonly bytes: number }[];
}

const mapWorkMs = (timeMs: number): number => MAP_SHARE * timeMs * WORKERS;

function countSplits({ input, splitKB }: Pick<JobParams, 'input' | 'splitKB'>): number {
  return sum(input, ({ bytes }) => Math.max(1, Math.ceil(bytes / (1000 * splitKB))));
}

/**
 * Returns the least CPU time of a map task in an experiment, in ms. A job with few splits would
 * otherwise often draw only short tasks, and end before its faults start.
 */
export function minMapMs(timeMs: number, params: JobParams): number {
  const { input, mapMs } = params;
  // If a task can outlast the course's timeout, its next attempt needs the chance to be short.
  if (input.length === 0 || mapMs > STRETCHED_TASK_MS) return 0;
  const meanMs = Math.floor(mapWorkMs(timeMs) / Math.max(WORKERS, countSplits(params)));
  return Math.max(0, Math.min(mapMs, 2 * meanMs - mapMs));
}

export const jobExperiment: ExperimentSupport<JobParams> = {
  world: labWorld,
  // A lost map task can delay the reduce phase beyond the experiment's time.
  crashPoints: Object.values(TASK_POINTS),
  settings(t) {
    const { input, files, splitKB, mapMs, reduces, expiryMs, backups } = t.params;
    // Only a solution in Go writes its own output files. Its coordinator has its own timeouts.
    const isGo = (t.declaredLayers() as MapReduceLayers).makeWorker.outputPattern !== undefined;
    return {
      ...(input.length === 0 ? { files } : { splitKB }),
      ...{ mapMs, reduces },
      ...(!isGo && { expiryMs, backups: String(backups) }),
    };
  },
  paramsFor(timeMs, { expiryMs, convergeMs, input, splitKB }) {
    const workMs = mapWorkMs(timeMs);
    // The splits of a user's files do not depend on the time, because they can affect the output.
    const tasks =
      input.length === 0
        ? Math.min(MAX_FILES, Math.ceil(workMs / TASK_MS))
        : countSplits({ input, splitKB });
    // Few splits need long tasks, or the job would end before most faults start.
    const stretchedMs = input.length === 0 ? 0 : Math.min(timeMs, STRETCHED_TASK_MS);
    // CPU times are uniform, so their mean is half of `mapMs`.
    const mapMs = Math.ceil(Math.min((2 * workMs) / tasks, Math.max(timeMs / 4, stretchedMs)));
    // After healing, one worker may have to do all the work again.
    const limitMs = Math.min(MAX_TIME_MS, Math.max(convergeMs, Math.ceil(3 * workMs)));
    return {
      ...(input.length === 0 && { files: tasks }),
      convergeMs: limitMs,
      mapMs,
      reduceMs: 2,
      expiryMs: Math.max(expiryMs, 2 * mapMs),
    };
  },
};

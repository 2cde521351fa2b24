import {
  seedCount,
  shardRange,
  type SeedRange,
  type SeedShare,
} from '../../../framework/definitions/define/seed-range.ts';
import { counted } from '../../../framework/report/text/run.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';

/**
 * The environment variables from which each CI system's shard is read. `index` holds the job's
 * index, `count` holds the number of jobs if the system provides it, and `from` is the first index.
 */
const SYSTEMS: readonly {
  readonly index: string;
  readonly count?: string;
  readonly from: 0 | 1;
}[] = [
  { index: 'JOB_COMPLETION_INDEX', from: 0 },
  { index: 'CI_NODE_INDEX', count: 'CI_NODE_TOTAL', from: 1 },
  { index: 'CIRCLE_NODE_INDEX', count: 'CIRCLE_NODE_TOTAL', from: 0 },
  { index: 'BUILDKITE_PARALLEL_JOB', count: 'BUILDKITE_PARALLEL_JOB_COUNT', from: 0 },
  { index: 'PARALLEL_SEQ', from: 1 },
];

/**
 * Parses the value of `--shard`: `2/8`, `auto` or `auto/8`.
 * @throws UsageError if the shard is invalid or cannot be determined from the environment
 */
export function parseShard(text: string, env: NodeJS.ProcessEnv = process.env): SeedShare {
  const [, which = '', of] = /^(\d+|auto)(?:\/(\d+))?$/.exec(text) ?? [];
  const isAuto = which === 'auto';
  if (which === '' || (of === undefined && !isAuto)) {
    throw new UsageError(`--shard: expected 2/8, auto or auto/8, not "${text}"`);
  }
  const shard = isAuto ? shardOfSystem(env, of) : { index: Number(which), count: Number(of) };
  const { index, count } = shard;
  if (index >= 1 && index <= count) return shard;
  throw new UsageError(
    `--shard: there is no shard ${index} of ${count}; shards are numbered from 1`,
  );
}

function shardOfSystem(env: NodeJS.ProcessEnv, of: string | undefined): SeedShare {
  if (env['SLURM_ARRAY_TASK_ID'] !== undefined) return shardOfSlurm(env, of);
  const system = SYSTEMS.find(({ index }) => env[index] !== undefined);
  if (system === undefined) {
    const names = ['SLURM_ARRAY_TASK_ID', ...SYSTEMS.map(({ index }) => index)].join(', ');
    throw new UsageError(
      `--shard auto: none of ${names} is set; give the shard explicitly, as in --shard 2/8`,
    );
  }
  const count = of ?? (system.count === undefined ? undefined : env[system.count]);
  if (count === undefined) {
    throw new UsageError(
      `--shard auto: ${system.index} does not give the number of shards; add it, as in auto/8`,
    );
  }
  return {
    index: read(env, system.index) - system.from + 1,
    count: of === undefined ? read(env, system.count!) : Number(of),
  };
}

/**
 * Returns the shard of a Slurm array task. This works for ranges with any start and step, such as
 * `1-7:2`, but not for lists such as `1,5,9` or for a single resubmitted task.
 */
function shardOfSlurm(env: NodeJS.ProcessEnv, of: string | undefined): SeedShare {
  const id = read(env, 'SLURM_ARRAY_TASK_ID');
  const count = read(env, 'SLURM_ARRAY_TASK_COUNT');
  const first = read(env, 'SLURM_ARRAY_TASK_MIN', '0');
  const last = read(env, 'SLURM_ARRAY_TASK_MAX', String(first + count - 1));
  const step = read(env, 'SLURM_ARRAY_TASK_STEP', '1');
  const isRange = (last - first) / step + 1 === count && (count > 1 || id <= 1);
  if (isRange && (of === undefined || Number(of) === count)) {
    return { index: (id - first) / step + 1, count };
  }
  throw new UsageError(
    `--shard auto: cannot determine the position of task ${id} in an array of ` +
      `${counted(count, 'task')}. Submit a range (--array=1-8), or give the shard ` +
      'explicitly: --shard "$SLURM_ARRAY_TASK_ID/8"',
  );
}

function read(env: NodeJS.ProcessEnv, name: string, otherwise?: string): number {
  const text = env[name] ?? otherwise;
  const value = Number(text);
  if (text !== '' && Number.isInteger(value) && value >= 0) return value;
  throw new UsageError(`--shard auto: ${name}: expected an integer, not "${text}"`);
}

/**
 * Returns the seeds of a shard.
 * @throws UsageError if there are fewer seeds than shards
 */
export function seedsOfShard(range: SeedRange, shard: SeedShare): SeedRange {
  const seeds = seedCount(range);
  if (seeds >= shard.count) return shardRange(range, shard);
  throw new UsageError(
    `--shard: cannot split ${seeds} seeds into ${shard.count} shards; use more seeds`,
  );
}

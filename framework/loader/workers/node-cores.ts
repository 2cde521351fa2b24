import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';

/**
 * Returns the number of cores available to this process. It respects a container's CPU quota, which
 * Node 20 ignores.
 */
export function availableCores(): number {
  return Math.max(1, Math.min(availableParallelism(), Math.floor(quota())));
}

/**
 * Returns this process's cgroup CPU quota in cores, or Infinity if it has none.
 * @param root the mount point of the cgroup file system
 * @param self the file that lists the cgroups of this process
 */
export function quota(root: string = '/sys/fs/cgroup', self: string = '/proc/self/cgroup'): number {
  const groups = (read(self) ?? '').split('\n').flatMap((line) => {
    const [, controllers = '', group = ''] = /^\d+:([^:]*):(.*)$/.exec(line) ?? [];
    if (group === '') return [];
    // cgroup v2 has a single tree, while v1 has a separate tree for the CPU controller.
    if (controllers === '') return [{ folder: root, group }];
    return controllers.split(',').includes('cpu') ? [{ folder: join(root, 'cpu'), group }] : [];
  });
  return Math.min(Infinity, ...groups.flatMap(({ folder, group }) => quotasOf(folder, group)));
}

/**
 * Returns the CPU quotas of a cgroup and its ancestors, in cores. The root folder is included,
 * because in a container it is often the process's own cgroup.
 */
function quotasOf(folder: string, group: string): number[] {
  const quotas = [quotaOf(folder)];
  for (let at = group; dirname(at) !== at; at = dirname(at)) quotas.push(quotaOf(join(folder, at)));
  return quotas;
}

function quotaOf(folder: string): number {
  const [limit, period] =
    read(join(folder, 'cpu.max'))?.split(' ') ??
    ['cpu.cfs_quota_us', 'cpu.cfs_period_us'].map((name) => read(join(folder, name)));
  const cores = Number(limit) / Number(period);
  return cores > 0 ? cores : Infinity;
}

function read(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8').trim();
  } catch {
    return undefined;
  }
}

/**
 * Minimum number of seeds that justifies another worker. A worker's first seeds are several times
 * slower, until its code is compiled.
 */
const MIN_SEEDS_PER_WORKER = 20;

/** Returns up to one worker per core, if there are enough seeds. */
export function workersFor(seeds: number): number {
  return Math.max(1, Math.min(availableCores(), Math.floor(seeds / MIN_SEEDS_PER_WORKER)));
}

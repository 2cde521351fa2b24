import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';

/**
 * How many processors there are for this process. A container may be limited to a part of those of
 * its host, by a quota that Node 20 does not read.
 */
export function availableCores(): number {
  return Math.max(1, Math.min(availableParallelism(), Math.floor(quota())));
}

/**
 * @param root where control groups are mounted, and `self` says in which of them this process is
 */
export function quota(root: string = '/sys/fs/cgroup', self: string = '/proc/self/cgroup'): number {
  const groups = (read(self) ?? '').split('\n').flatMap((line) => {
    const [, controllers = '', group = ''] = /^\d+:([^:]*):(.*)$/.exec(line) ?? [];
    if (group === '') return [];
    // Version 2 has one tree; version 1 has one for the processor.
    if (controllers === '') return [{ folder: root, group }];
    return controllers.split(',').includes('cpu') ? [{ folder: join(root, 'cpu'), group }] : [];
  });
  return Math.min(Infinity, ...groups.flatMap(({ folder, group }) => quotasOf(folder, group)));
}

/** The limits of a group and of those that it is in. In a container, its own is often the root. */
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

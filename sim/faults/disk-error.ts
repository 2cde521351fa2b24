import type { DiskAccess } from '../disk/disk-effect.ts';
import { scale } from '../random/bits.ts';
import { failDisks, restartProblem, type FailingDisk } from './failing-disk.ts';
import { namesProblem, ppmProblem, type FaultKind } from './fault-kind.ts';
import { describeTarget } from './target.ts';

/**
 * Makes some disk operations fail with EIO. A failed read or write has no effect. After a failed
 * fsync, it is unknown which changes are durable.
 */
export interface DiskErrors extends FailingDisk {
  readonly kind: 'disk-error';
  /** The operations that can fail. `write` covers every modification. Default: all three. */
  readonly ops?: readonly DiskAccess[] | undefined;
  /** Probability that an operation fails, in parts per million. */
  readonly ppm: number;
}

const ACCESSES: readonly DiskAccess[] = ['read', 'write', 'fsync'];

export const diskError: FaultKind<DiskErrors> = {
  isAwaited: () => true,
  problem: (action) =>
    ppmProblem('ppm', action.ppm) ??
    namesProblem('ops', action.ops, ACCESSES) ??
    restartProblem(action),
  describe: ({ node, ops, ppm }) =>
    `disk-error ${describeTarget(node)}, ${ppm} ppm of ${ops?.join(' ') ?? 'all operations'}`,
  start: (site, { ops, ...action }) =>
    failDisks(site, action, (disk) => {
      const name = `fault/${action.id}/${disk.name}`;
      return {
        errorOf(access) {
          const draw = site.streams.stream(`${name}/${access}`).uint32();
          const isMeant = ops === undefined || ops.includes(access);
          return isMeant && scale(draw, 1_000_000) < action.ppm ? 'EIO' : undefined;
        },
      };
    }),
};

import { emptied, isEqual, type Content } from '../disk/content.ts';
import type { DiskEffect } from '../disk/disk-effect.ts';
import type { DiskStore } from '../disk/disk-store.ts';
import { apply, type Files, type Operation } from '../disk/operation.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { scale } from '../random/bits.ts';
import { drawDamage, overDisks, type DamageDecisions, type DiskFault } from './disk-fault.ts';
import { percentText, ppmProblem, type FaultKind } from './fault-kind.ts';
import { describeTarget } from './target.ts';

/**
 * Redirects some writes to another existing file. The intended file keeps its old content (or is
 * empty if it is new), and the other file receives the data. When the fault ends, every file has
 * its intended content again.
 */
export interface MisdirectedWrite extends DiskFault {
  readonly kind: 'misdirected-write';
  /** Fraction of writes that are misdirected, in parts per million. */
  readonly ppm: number;
}

export const misdirectedWrite: FaultKind<MisdirectedWrite> = {
  isAwaited: () => true,
  problem: ({ ppm }) => ppmProblem('ppm', ppm),
  describe: ({ node, ppm }) =>
    `misdirected-write ${describeTarget(node)}, ${percentText(ppm)} of writes`,
  start: (site, action) =>
    overDisks(
      site,
      action,
      (disk) => new Misdirection(site.kernel, disk, drawDamage(site, action, disk)),
    ),
};

class Misdirection implements DiskEffect {
  private readonly kernel: Kernel;
  private readonly disk: DiskStore;
  private readonly damage: DamageDecisions;
  /** The files as they appear with every write applied to the file where it actually landed. */
  private readonly files: Files;

  constructor(kernel: Kernel, disk: DiskStore, damage: DamageDecisions) {
    this.kernel = kernel;
    this.disk = disk;
    this.damage = damage;
    this.files = new Map(disk.durable);
  }

  flushes(ops: readonly Operation[]): void {
    for (const op of ops) apply(this.files, this.landing(op));
  }

  seen(file: string, content: Content): Content {
    const held = this.files.get(file)?.content ?? emptied(content);
    const meant = this.disk.durable.get(file)?.content;
    return meant === undefined || isEqual(held, meant) ? content : held;
  }

  private landing(op: Operation): Operation {
    if (!op.isDataWrite) return op;
    const lot = this.damage.of(op.file, op.version);
    if (lot === undefined) return op;
    const others = [...this.files.keys()].filter((file) => file !== op.file).toSorted();
    const other = others[scale(lot, others.length)];
    if (other === undefined) return op;
    const payload = { file: op.file, to: other };
    this.kernel.addTraceRecord({
      kind: 'save',
      node: this.disk.name,
      label: 'misdirected',
      payload,
    });
    return op.with({ file: other });
  }
}

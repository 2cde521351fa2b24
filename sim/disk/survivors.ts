import type { Random } from '../random/random.ts';
import { cutTo } from './content.ts';
import type { DiskProfile } from './disk-profile.ts';
import { withLostBlocks } from './lost-blocks.ts';
import type { Operation } from './operation.ts';

/** Returns, in order, the unsynced operations, or the parts of them, that survive a power cut. */
export function survivorsOf(
  profile: DiskProfile,
  ops: readonly Operation[],
  random: Random,
): readonly Operation[] {
  switch (profile.unsynced) {
    case 'durable':
      return ops;
    case 'lost':
      return [];
    case 'torn':
      return torn(ops, profile.blockBytes, random);
    case 'reordered':
      return unmoved(ops, reordered(ops, random));
    case 'writeback': {
      // The journal decides on names and lengths. The data blocks reach the disk independently.
      const unsynced = random.pick(['durable', 'durable', 'torn', 'reordered'] as const);
      const journaled = survivorsOf({ ...profile, unsynced }, ops, random);
      return random.chance(1, 4)
        ? journaled
        : withLostBlocks(journaled, profile.blockBytes, random);
    }
  }
}

/**
 * Keeps a random prefix of the operations, plus the part of the next one that fills complete blocks
 * of its file. An append starts wherever the file ended, usually in the middle of a block. Only
 * writes and appends are torn.
 */
function torn(ops: readonly Operation[], blockBytes: number, random: Random): Operation[] {
  const whole = random.below(ops.length + 1);
  const survivors = ops.slice(0, whole);
  const last = ops[whole];
  if (last?.kind !== 'write' && last?.kind !== 'append') return survivors;
  const inBlock = last.offset % blockBytes;
  const blocks = random.below(Math.ceil((inBlock + last.content.length) / blockBytes) + 1);
  // A write first truncates its file. Even if none of the new blocks survives the crash, the
  // truncation may survive and leave the file empty.
  if (blocks > 0 || (last.kind === 'write' && random.chance(1, 2))) {
    survivors.push(last.with({ content: cutTo(last.content, blocks * blockBytes - inBlock) }));
  }
  return survivors;
}

/**
 * Lets each unsynced operation survive with probability 1/2. This models a file system that
 * journals directory changes but not data. If a rename or removal is lost, later operations on the
 * same file names are lost too. A rename can survive even if the renamed file's data is lost.
 */
function reordered(ops: readonly Operation[], random: Random): Operation[] {
  const lostNames = new Set<string>();
  return ops.filter((op) => {
    const survives = random.chance(1, 2);
    if (survives && !op.concerns(lostNames)) return true;
    if (!op.isDataWrite) lostNames.add(op.file).add(op.to);
    return false;
  });
}

/** Drops the survivors that build on lost content, because their bytes would land elsewhere. */
function unmoved(ops: readonly Operation[], survivors: readonly Operation[]): Operation[] {
  const kept = new Set(survivors);
  const incomplete = new Set<string>();
  return ops.flatMap((op) => {
    const { kind, file, to } = op;
    if (!kept.has(op)) {
      if (op.isDataWrite) incomplete.add(file);
      return [];
    }
    if (op.isPartial && incomplete.has(file)) {
      if (kind !== 'append' || op.offset > 0) return [];
      // The first bytes of a file bring the creation or truncation before them to the disk.
      incomplete.delete(file);
      return op.with({ kind: 'write' });
    }
    if (incomplete.delete(file) && kind === 'rename') incomplete.add(to);
    else incomplete.delete(to);
    return op;
  });
}

/**
 * Returns the operations of a shared disk up to the last one of `writer` on which another node's
 * change builds. A crash of `writer` must keep them, or the other node's bytes would move.
 */
export function neededByOthers(ops: readonly Operation[], writer: string): Operation[] {
  const names = new Set<string>();
  const last = ops.findLastIndex((op) => {
    if (op.writer === writer) return op.concerns(names);
    if (op.isPartial || op.concerns(names)) names.add(op.file);
    return false;
  });
  return ops.slice(0, last + 1);
}

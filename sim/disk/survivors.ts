import type { Random } from '../random/random.ts';
import { cutTo } from './content.ts';
import type { DiskProfile } from './disk-profile.ts';
import type { Operation } from './operation.ts';

/** Returns, in order, the unsynced operations that survive a crash. */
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
      return reordered(ops, random);
  }
}

/**
 * Keeps a random prefix of the operations, plus the part of the next one that fills complete blocks
 * of its file. An append starts wherever the file ended, usually in the middle of a block. Renames
 * are never torn.
 */
function torn(ops: readonly Operation[], blockBytes: number, random: Random): Operation[] {
  const whole = random.below(ops.length + 1);
  const survivors = ops.slice(0, whole);
  const last = ops[whole];
  if (last?.isDataWrite !== true) return survivors;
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

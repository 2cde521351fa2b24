import type { Random } from '../random/random.ts';
import { blocksOf, withZeros, type Range } from './content.ts';
import type { Operation } from './operation.ts';

/**
 * Keeps the effect of all operations on names and lengths, but loses their data in random blocks.
 * Overwritten bytes then keep their old value, and new bytes are zero. A block reaches the disk as
 * a whole, so a block that lacks one write also lacks all later ones.
 */
export function withLostBlocks(
  ops: readonly Operation[],
  blockBytes: number,
  random: Random,
): Operation[] {
  // Some bugs need a single hole in a long write, and others need the loss of all data.
  const odds = random.pick([1, 2, 2, 4, 8]);
  const lostByFile = new Map<string, Set<number>>();
  return ops.flatMap((op) => {
    const { kind, file, to, content, offset } = op;
    const earlier = op.isPartial || kind === 'rename' ? lostByFile.get(file) : undefined;
    const lost = earlier ?? new Set<number>();
    lostByFile.delete(file);
    lostByFile.set(to, lost);
    if (kind === 'replace') return op;
    const holes: Range[] = [];
    for (const [from, end] of blocksOf([offset, offset + content.length], blockBytes)) {
      const block = Math.floor(from / blockBytes);
      if (random.chance(1, odds)) lost.add(block);
      if (lost.has(block)) holes.push([from - offset, end - offset]);
    }
    if (holes.length === 0) return op;
    return kind === 'patch' ? around(holes, op) : op.with({ content: withZeros(content, holes) });
  });
}

/** Returns the parts of a patch outside the holes. Even an empty last part extends the file. */
function around(holes: readonly Range[], patch: Operation): Operation[] {
  return [0, ...holes.map(([, end]) => end)].map((from, i) =>
    patch.with({ offset: patch.offset + from, content: patch.content.slice(from, holes[i]?.[0]) }),
  );
}

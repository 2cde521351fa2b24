/** The states of a file region (§2.7.1, Table 1). */
export type RegionState = 'defined' | 'consistent' | 'inconsistent';

/**
 * Classifies each offset of a chunk as defined, consistent or inconsistent. Padding counts as
 * inconsistent, as in the paper.
 * @param replicas the blocks of each current replica
 * @param isMingled returns true if the block belongs to a write that overlapped a concurrent one
 */
export function classifyRegions(
  replicas: readonly (readonly string[])[],
  isMingled: (block: string) => boolean,
): RegionState[] {
  const length = Math.max(0, ...replicas.map((blocks) => blocks.length));
  return Array.from({ length }, (_, i) => {
    const block = replicas[0]![i] ?? '';
    if (block === '' || replicas.some((blocks) => blocks[i] !== block)) return 'inconsistent';
    return isMingled(block) ? 'consistent' : 'defined';
  });
}

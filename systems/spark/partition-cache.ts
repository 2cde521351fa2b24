import type { Pair } from './contract.ts';
import { partitionName } from './messages.ts';

/**
 * A worker's in-memory cache of partitions (§5.3). When the cache is full, it evicts a partition of
 * the least recently used RDD. It never evicts a partition to make room for another one of the same
 * RDD. Otherwise, repeated scans of an RDD that does not fit would evict each partition just before
 * it is needed.
 */
export class PartitionCache {
  /** The partitions of each RDD. The least recently used RDD comes first. */
  private readonly rdds = new Map<string, Map<number, readonly Pair[]>>();
  private readonly capacity: number;

  constructor(capacity: number) {
    this.capacity = capacity;
  }

  get(id: string, partition: number): readonly Pair[] | undefined {
    return this.rdds.has(id) ? this.touch(id).get(partition) : undefined;
  }

  /** Stores a partition, unless the memory is full of partitions of the same RDD. */
  put(id: string, partition: number, records: readonly Pair[]): void {
    const partitions = this.touch(id);
    if (!partitions.has(partition) && this.names().length >= this.capacity) {
      const victim = [...this.rdds.values()].find((one) => one !== partitions && one.size > 0);
      if (victim === undefined) return;
      victim.delete(victim.keys().next().value!);
    }
    partitions.set(partition, records);
  }

  /** Returns the names of all stored partitions. */
  names(): string[] {
    return [...this.rdds].flatMap(([id, partitions]) =>
      [...partitions.keys()].map((partition) => partitionName(id, partition)),
    );
  }

  private touch(id: string): Map<number, readonly Pair[]> {
    const partitions = this.rdds.get(id) ?? new Map<number, readonly Pair[]>();
    this.rdds.delete(id);
    this.rdds.set(id, partitions);
    return partitions;
  }
}

/** Operations on the shared disk. The disk may be unreachable, or may have fenced this host off. */
import { DiskError, type Env } from '../../sim/index.ts';

/** Runs a disk operation, and returns its result. Returns undefined if it throws a `DiskError`. */
export function tryDisk<T>(operation: () => T): T | undefined {
  try {
    return operation();
  } catch (error) {
    if (error instanceof DiskError) return undefined;
    throw error;
  }
}

/**
 * The atomic test-and-set of §2.3. It is atomic because no other node runs during one event.
 * @returns true if this host is the generation's winner, or undefined if the disk failed
 */
export function testAndSet({ disk, id }: Env, generation: number): boolean | undefined {
  return tryDisk(() => {
    const file = `live-${generation}`;
    const winner = disk.read(file);
    if (winner === undefined) disk.save(file, id);
    return String(winner ?? id) === id;
  });
}

/**
 * Makes the disk reject writes from hosts of earlier generations. A primary that was only paused
 * may still have an acknowledged write to perform (not in the paper).
 * @returns false if the disk failed
 */
export function fence({ disk }: Env, generation: number): boolean {
  const isFenced = tryDisk(() => {
    disk.fence(generation);
    return true;
  });
  return isFenced === true;
}

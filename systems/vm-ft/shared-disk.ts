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
 * The atomic test-and-set of §2.3, which decides which host of a pair may go live. Its read and
 * write are atomic because the simulator runs no other node during an event handler.
 * @returns true if this host won, false if its peer won, or undefined if the disk failed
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
 * Makes the shared disk reject writes from hosts of earlier generations (primary-backup pairs). The
 * paper has no fencing. It is needed because an old primary that was only paused could resume and
 * perform a write that the backup had acknowledged before the pause.
 * @returns false if the disk failed
 */
export function fence({ disk }: Env, generation: number): boolean {
  const isFenced = tryDisk(() => {
    disk.fence(generation);
    return true;
  });
  return isFenced === true;
}

/** Returns the file of a guest's block. The prefix keeps it apart from the test-and-set's files. */
export function fileOfBlock(block: string): string {
  return `block-${block}`;
}

/** Ends a program together with all processes that it has started. */
import type { ChildProcess } from 'node:child_process';

/**
 * Kills the process group of a child, which must have been spawned with `detached`, when the signal
 * is aborted or this process exits.
 * @returns a function that kills the group now. The caller must call it once the child has ended
 */
export function guardGroup({ pid }: ChildProcess, aborted: AbortSignal): () => void {
  const kill = (): void => {
    aborted.removeEventListener('abort', kill);
    process.off('exit', kill);
    try {
      if (pid !== undefined) process.kill(-pid, 'SIGKILL');
    } catch (error) {
      // All processes of the group have ended. macOS reports EPERM if some are zombies.
      if (!['ESRCH', 'EPERM'].includes((error as NodeJS.ErrnoException).code!)) throw error;
    }
  };
  aborted.addEventListener('abort', kill);
  // Kill the processes before another handler deletes their folder.
  process.prependListener('exit', kill);
  return kill;
}

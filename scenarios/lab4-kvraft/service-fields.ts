/** The parameters of the reference implementation that labs 4 and 5 share. */
import { z } from 'zod';
import { CALL_TIMEOUT_MS } from '../../kvsrv/replicated/clerk.ts';
import type { MakeRaft } from '../../raft/index.ts';
import { PlanError } from '../../sim/index.ts';
import type { Storage } from '../lab3-raft/chaos/chaos-plan.ts';
import { timeoutField } from '../lab3-raft/timing.ts';
import { raftFields } from '../lab3-raft/settings.ts';

/** Returns the schema of the parameter `maxRaftState`. */
export function maxRaftStateField(bytes: number): z.ZodDefault<z.ZodInt> {
  return z
    .int()
    .min(-1)
    .default(bytes)
    .describe('Raft state size in bytes that triggers a snapshot, or -1 for never');
}

/** The schemas, to spread into a scenario's parameters. */
export const serviceFields: typeof raftFields & {
  clerkTimeoutMs: z.ZodOptional<z.ZodInt>;
  storage: z.ZodOptional<z.ZodEnum<{ persister: 'persister'; disk: 'disk' }>>;
} = {
  ...raftFields,
  clerkTimeoutMs: timeoutField
    .optional()
    .describe(
      'time in ms for which the reference clerk waits for a reply before it tries another ' +
        `server, by default ${CALL_TIMEOUT_MS}`,
    ),
  storage: z
    .enum(['persister', 'disk'])
    .optional()
    .describe(
      "where Raft stores its state: persister (the lab's and the default, with one write per " +
        'change), or disk (own files, with one fsync for all changes that are waiting)',
    ),
};

/** @throws PlanError if a Raft cannot use the storage that the user has chosen */
export function checkStorage(make: MakeRaft, storage: Storage | undefined): void {
  if (storage !== 'disk' || make.onDisk !== undefined) return;
  throw new PlanError(
    'storage=disk needs a Raft that writes its own files, but the Raft of this run has no ' +
      'makeRaft.onDisk; use storage=persister',
  );
}

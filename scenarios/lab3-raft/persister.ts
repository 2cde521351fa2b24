/** Chooses the persister that the testers of labs 3 to 5 give to a server. */
import { z } from 'zod';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import { DamagedState, diskPersister, type Persister } from '../../raft/index.ts';
import type { Env, World } from '../../sim/index.ts';

/** The `persister` parameter of chaos scenarios that do not damage disks. */
export const persisterField: z.ZodDefault<z.ZodEnum<{ journal: 'journal'; files: 'files' }>> = z
  .enum(['journal', 'files'])
  .default('journal')
  .describe(
    'how the persister uses the disk: journal (one file), or files (one checksummed file per ' +
      'change: slower, needed for misdirected writes, and always used with storage=disk)',
  );

/**
 * Returns the persister that the plan asks for.
 * @param storage a Raft that writes to the `disk` itself uses the layout of `files`, which the
 *   service then reads
 */
export function plannedPersister(
  { plan, world }: Pick<Tester<unknown, unknown>, 'plan' | 'world'>,
  env: Env,
  storage: 'persister' | 'disk' = 'persister',
): Persister {
  // A scenario with a choice of storage but not of persister tests the checksums of the files.
  const usual = 'storage' in plan.params ? 'files' : 'journal';
  const isJournal = (plan.params['persister'] ?? usual) === 'journal' && storage !== 'disk';
  return isJournal ? journalPersister(world, env) : diskPersister(env);
}

/** The file of a journal: the snapshot's length (-1 for none), a space, the snapshot, the state. */
const JOURNAL = 'raft/state';
const NO_SNAPSHOT = '-1 ';

/**
 * Returns a persister that makes one disk call per change, and encodes nothing. It needs no
 * checksums, because the tester can compare the result of a read with what the disk has stored.
 * @throws DamagedState if a fault has damaged the file
 */
function journalPersister(world: World, { id, disk }: Env): Persister {
  const stored = disk.read(JOURNAL);
  if (stored !== world.disk(id).files.get(JOURNAL)?.content) {
    throw new DamagedState(JOURNAL, 'a disk fault has damaged it');
  }
  let exists = stored !== undefined;
  let { state, snapshot } = parseJournal(String(stored ?? NO_SNAPSHOT));
  return {
    save(newState, newSnapshot) {
      checkString('save: the state', newState);
      checkString('save: the snapshot', newSnapshot ?? '');
      disk.save(JOURNAL, `${newSnapshot?.length ?? -1} ${newSnapshot ?? ''}${newState}`);
      exists = true;
      state = newState;
      snapshot = newSnapshot;
    },
    append(text) {
      checkString('append: the argument', text);
      disk.saveAtEnd(JOURNAL, exists ? text : NO_SNAPSHOT + text);
      exists = true;
      state += text;
    },
    readState: () => state,
    readSnapshot: () => snapshot,
    stateSize: () => state.length,
  };
}

function parseJournal(content: string): { state: string; snapshot: string | undefined } {
  const start = content.indexOf(' ') + 1;
  const length = Number(content.slice(0, start));
  if (length < 0) return { state: content.slice(start), snapshot: undefined };
  return { state: content.slice(start + length), snapshot: content.slice(start, start + length) };
}

function checkString(name: string, value: unknown): void {
  if (typeof value === 'string') return;
  throw new TypeError(
    `persister.${name} must be a string, got ${typeof value}; encode it with JSON.stringify`,
  );
}

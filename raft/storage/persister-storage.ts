import type { Env } from '../../sim/index.ts';
import type { Persister } from '../contract.ts';
import { readRecords, writeRecord } from './record.ts';
import { recordOf, replayRecords, type Storage, wholeRecord } from './storage.ts';

/** The name of the persister's state in error messages. */
const FILE = 'raft state';

/** The pause after a save, as a share of the time for which that save has blocked the server. */
const PAUSE_SHARE = 0.1;

/**
 * Creates storage on the labs' persister, whose writes are synchronous, atomic and durable.
 *
 * A save to a slow disk blocks the server. With one save per command, a burst would delay the
 * heartbeats until the leader is deposed. A save that took time is therefore followed by a pause,
 * in which the server handles what has queued up. The new entries then share a save (group commit).
 * @param clock the server's `env`. Without it, every change is saved at once
 */
export function persisterStorage(
  persister: Persister,
  clock?: Pick<Env, 'monotonic' | 'setTimer'>,
): Storage {
  const unsaved: { readonly record: string; readonly done: () => void }[] = [];
  let isPausing = false;

  /** Makes the unsaved changes durable with one call of `write`. */
  function save(write = (records: string): void => persister.append(records)): void {
    const batch = unsaved.splice(0);
    const startMs = clock?.monotonic() ?? 0;
    write(batch.reduce((records, { record }) => records + record, ''));
    const tookMs = (clock?.monotonic() ?? 0) - startMs;
    if (tookMs > 0 && !isPausing) pause(tookMs * PAUSE_SHARE);
    for (const { done } of batch) done();
  }

  function pause(ms: number): void {
    isPausing = true;
    clock?.setTimer(ms, () => {
      isPausing = false;
      if (unsaved.length > 0) save();
    });
  }

  return {
    recover() {
      const records = readRecords(FILE, persister.readState());
      return replayRecords(FILE, records, persister.readSnapshot());
    },

    persist(changes, whole, done) {
      const { snapshot, vote } = changes;
      unsaved.push({ record: writeRecord(recordOf(changes)), done });
      // Only entries wait, because the service can read the term and the state's size at any time.
      if (snapshot !== undefined) {
        save(() => persister.save(writeRecord(wholeRecord(whole())), snapshot));
      } else if (vote !== undefined || !isPausing) {
        save();
      }
    },
  };
}

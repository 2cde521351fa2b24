import { diskStorage, persisterStorage, seal, type StateDisk } from '../../../raft/index.ts';
import { type Content, DiskError } from '../../../sim/index.ts';
import { type Entry, withPort, type Wrong } from './parts.ts';

/** Returns a Raft whose disk storage has some of its operations replaced by `change`. */
const withDisk = (change: (disk: StateDisk) => Partial<StateDisk>): Wrong =>
  withPort({
    storageOnDisk: ({ disk }) => {
      const right: StateDisk = {
        list: () => disk.list(),
        exists: (file) => disk.exists(file),
        read: (file) => disk.read(file),
        write: (file, content) => disk.write(file, content),
        rename: (from, to) => disk.rename(from, to),
        remove: (file) => disk.remove(file),
        flush: (file, done) => disk.flush(file, done),
        fsyncSync: (file) => disk.fsyncSync(file),
      };
      return diskStorage({ ...right, ...change(right) });
    },
  });

/** Returns a Raft that skips the flush after each write, or after each rename. */
const withoutFlushAfter = (call: 'write' | 'rename'): Wrong =>
  withDisk((disk) => {
    let isSkipped = false;
    return {
      write: (file, content) => {
        disk.write(file, content);
        isSkipped ||= call === 'write';
      },
      rename: (from, to) => {
        disk.rename(from, to);
        isSkipped ||= call === 'rename';
      },
      flush: (file, done) => {
        if (!isSkipped) return disk.flush(file, done);
        isSkipped = false;
        done(undefined);
      },
    };
  });

/** Known bugs in servers that manage their own disk storage. */
export const disks: readonly Entry[] = [
  {
    id: 'R61',
    title: 'A write is assumed durable without fsync',
    guarantee: 'externally visible state is durable',
    class: 'safety',
    lesson:
      'A write returns once the operating system has the data, which a crash can still ' +
      'discard. A server that replies before fsync completes may acknowledge state that it ' +
      'later loses.',
    scenarios: ['raft/chaos-disk-5'],
    ...withPort({
      persist: (_env, storage, changes, whole, done) => {
        storage.persist(changes, whole, nothing);
        done();
      },
    }),
  },
  {
    id: 'R63',
    title: 'A file is renamed before its data is synced',
    guarantee: 'a file is either complete or absent',
    class: 'safety',
    lesson:
      'Directories are journaled but file data is not, so a rename can survive a crash that ' +
      'loses the data. Sync the file, then rename it, then sync the directory.',
    scenarios: ['raft/chaos-disk-5'],
    ...withoutFlushAfter('write'),
  },
  {
    id: 'R65',
    title: 'The directory entry of a new file is not synced',
    guarantee: 'externally visible state is durable',
    class: 'safety',
    lesson:
      "The file's data is on disk, but its directory entry is not. A newly created or renamed " +
      'file is durable only after its directory is synced.',
    scenarios: ['raft/chaos-disk-5'],
    ...withoutFlushAfter('rename'),
  },
  {
    id: 'R67',
    title: 'The state file is overwritten in place',
    guarantee: 'a crash leaves the old state or the new one',
    class: 'safety',
    lesson:
      'Overwriting starts by truncating the file, so a crash leaves part of the new state and ' +
      'none of the old. Write the new state to a temporary file and rename it when it is ' +
      'complete.',
    scenarios: ['raft/chaos-disk-5'],
    ...withDisk((disk) => {
      let content: Content = '';
      let isHeld = false;
      return {
        write: (_file, held) => {
          content = held;
          isHeld = true;
        },
        rename: (_from, to) => disk.write(to, content),
        flush: (file, done) => {
          if (!isHeld) return disk.flush(file, done);
          isHeld = false;
          done(undefined);
        },
      };
    }),
  },
  {
    id: 'R71',
    title: 'Checksums are not verified',
    guarantee: 'corrupt state is never used',
    class: 'safety',
    lesson:
      'A flipped bit usually leaves data that still parses, but with a different term, vote ' +
      'or command. Only a checksum shows whether the disk returned what was written.',
    scenarios: ['raft/everything-5'],
    ...withDisk((disk) => ({ read: (file) => believed(file, disk.read(file)) })),
  },
  {
    id: 'R73',
    title: 'A failed fsync is treated as success',
    guarantee: 'externally visible state is durable',
    class: 'safety',
    lesson:
      'A failed fsync has not written the data, and a later fsync may not retry the dropped ' +
      'writes. The process must exit and recover from what is on disk.',
    scenarios: ['raft/everything-5'],
    ...withDisk((disk) => ({
      flush: (file, done) => disk.flush(file, () => done(undefined)),
    })),
  },
  {
    id: 'R75',
    title: 'A failed write is ignored',
    guarantee: 'externally visible state is durable',
    class: 'safety',
    lesson:
      'A write fails if the disk is full or broken. A server that logs the error and ' +
      'continues acknowledges state that was never stored.',
    scenarios: ['raft/everything-5'],
    ...withPort({
      storage: (persister) =>
        persisterStorage({
          ...persister,
          save: (state, snapshot) => passedOver(() => persister.save(state, snapshot)),
          append: (text) => passedOver(() => persister.append(text)),
        }),
    }),
  },
  {
    id: 'R77',
    title: 'A write is verified by reading the cache instead of the disk',
    guarantee: 'corrupt state is never used',
    class: 'safety',
    lesson:
      'If a write is lost or goes to the wrong place, the file still holds the old state with ' +
      'a valid checksum. Only reading the file back from the disk, and not from the cache, ' +
      'detects this. Do so before the previous state is deleted.',
    scenarios: ['raft/stale-disk'],
    ...withDisk((disk) => {
      let unnamed: Content = '';
      const cache = new Map<string, Content>();
      return {
        read: (file) => cache.get(file) ?? disk.read(file),
        write: (file, content) => {
          disk.write(file, content);
          unnamed = content;
        },
        rename: (from, to) => {
          disk.rename(from, to);
          cache.set(to, unnamed);
        },
        remove: (file) => {
          disk.remove(file);
          cache.delete(file);
        },
      };
    }),
  },
  {
    id: 'R79',
    title: 'Recovered state is assumed to be durable',
    guarantee: 'externally visible state is durable',
    class: 'safety',
    lesson:
      'If a process ends before its fsync, the next process still reads the data from the ' +
      "operating system's cache. A later power cut can lose that data, so sync the recovered " +
      'files before acknowledging anything in them.',
    scenarios: ['raft/late-power-cut'],
    ...withDisk(() => ({ fsyncSync: nothing })),
  },
];

function passedOver(write: () => void): void {
  try {
    write();
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
  }
}

/**
 * Recomputes the checksums in a file, which hides corruption. Returns the content unchanged if it
 * cannot be parsed.
 */
function believed<C>(file: string, content: C): C | string {
  if (typeof content !== 'string') return content;
  try {
    const text = unsealed(content);
    if (!file.endsWith('/state')) return seal(refitted(text), file);
    const base = JSON.parse(text) as { readonly state?: unknown; readonly first?: unknown };
    if (typeof base.state !== 'string' || typeof base.first !== 'number') return content;
    return seal(JSON.stringify({ ...base, state: refitted(base.state) }), file);
  } catch {
    return content;
  }
}

/** Recomputes the checksum of each record in a saved Raft state, which has one record per line. */
function refitted(state: string): string {
  return state.replace(/.+/g, (line) => seal(JSON.stringify(JSON.parse(unsealed(line)))));
}

function unsealed(text: string): string {
  return text.replace(/^\S* /, '');
}

function nothing(): void {}

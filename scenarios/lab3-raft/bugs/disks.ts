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
    title: 'Written is taken for durable',
    guarantee: 'what others can observe is durable',
    class: 'safety',
    lesson:
      'A write returns when the system has the data, and a crash may still take it away. ' +
      'Whoever answers before the fsync is over has promised what it may not find again.',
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
    title: 'A file is given its name before its data is synced',
    guarantee: 'a file is there whole, or not at all',
    class: 'safety',
    lesson:
      'Directories are journalled and data is not: the rename may survive a crash that the ' +
      'data does not. First sync the file, then rename it, then sync the name.',
    scenarios: ['raft/chaos-disk-5'],
    ...withoutFlushAfter('write'),
  },
  {
    id: 'R65',
    title: 'The name of a new file is not synced',
    guarantee: 'what others can observe is durable',
    class: 'safety',
    lesson:
      'The data of a file is on the disk, and its directory does not know. A file that was ' +
      'created or renamed is durable when its name is.',
    scenarios: ['raft/chaos-disk-5'],
    ...withoutFlushAfter('rename'),
  },
  {
    id: 'R67',
    title: 'The state is written in place',
    guarantee: 'a crash leaves the old state or the new one',
    class: 'safety',
    lesson:
      'Writing begins by truncating: a crash leaves half of the new state, and nothing of the ' +
      'old one. The new state needs a name of its own until it is whole.',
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
    title: 'Nobody looks at the checksums',
    guarantee: 'a damaged state is never believed',
    class: 'safety',
    lesson:
      'A wrong bit mostly leaves something that can still be read: another term, another vote, ' +
      'another command. Of what a disk gives back only a checksum tells whether it was written so.',
    scenarios: ['raft/everything-5'],
    ...withDisk((disk) => ({ read: (file) => believed(file, disk.read(file)) })),
  },
  {
    id: 'R73',
    title: 'A failed fsync is taken for done',
    guarantee: 'what others can observe is durable',
    class: 'safety',
    lesson:
      'An fsync that fails has not written, and the next one may not try again what this one has ' +
      'dropped. There is nothing to go on with: the process has to end, and to read what is there.',
    scenarios: ['raft/everything-5'],
    ...withDisk((disk) => ({
      flush: (file, done) => disk.flush(file, () => done(undefined)),
    })),
  },
  {
    id: 'R75',
    title: 'A write that fails is passed over',
    guarantee: 'what others can observe is durable',
    class: 'safety',
    lesson:
      'The disk said no: it is full, or broken. Whoever logs that and goes on has promised what ' +
      'is in no file.',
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
    title: 'What was written is looked up in the cache',
    guarantee: 'a damaged state is never believed',
    class: 'safety',
    lesson:
      'A disk that keeps the old state, or puts the new one elsewhere, leaves a whole state from ' +
      'before, with a checksum that fits. Only reading back what the disk holds, and not what ' +
      'memory does, tells, and only as long as what the new state replaces is still there.',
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

/** Recomputes the checksum of each record in a state, which has one record per line. */
function refitted(state: string): string {
  return state.replace(/.+/g, (line) => seal(JSON.stringify(JSON.parse(unsealed(line)))));
}

function unsealed(text: string): string {
  return text.replace(/^\S* /, '');
}

function nothing(): void {}

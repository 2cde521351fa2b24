import { describe, expect, test } from 'vitest';
import type { Env } from '../../sim/index.ts';
import { Core } from '../core/core.ts';
import type { Input } from '../core/input.ts';
import { paperRules } from '../testing/paper-rules.ts';
import { NOTHING } from '../core/state.ts';
import { diskPersister } from './disk-persister.ts';
import { diskStorage } from './disk-storage.ts';
import { persisterStorage } from './persister-storage.ts';
import type { Storage } from './storage.ts';

/** A disk that counts what is written to it. */
class CountingDisk {
  readonly files: Map<string, string> = new Map();
  bytes = 0;
  calls = 0;

  list(): string[] {
    return [...this.files.keys()].toSorted();
  }

  exists(file: string): boolean {
    return this.files.has(file);
  }

  read(file: string): string | undefined {
    return this.files.get(file);
  }

  save(file: string, content: string): void {
    this.calls++;
    this.bytes += content.length;
    this.files.set(file, content);
  }

  write(file: string, content: string): void {
    this.save(file, content);
  }

  rename(from: string, to: string): void {
    this.calls++;
    this.files.set(to, this.files.get(from)!);
    this.files.delete(from);
  }

  remove(file: string): void {
    this.calls++;
    this.files.delete(file);
  }

  flush(_file: string, done: (error: undefined) => void): void {
    done(undefined);
  }
}

const storages: [string, (disk: CountingDisk) => Storage][] = [
  ['a persister', (disk) => persisterStorage(diskPersister({ disk } as unknown as Env))],
  ['a disk of its own', (disk) => diskStorage(disk)],
];

const roles = ['leader', 'follower'] as const;
type Role = (typeof roles)[number];

/** Measures the writes for each 1,000 entries as a log grows to 10,000. */
function costs(
  make: (disk: CountingDisk) => Storage,
  role: Role,
  snapshotEvery: number,
): { readonly bytes: number; readonly calls: number }[] {
  const disk = new CountingDisk();
  const storage = make(disk);
  storage.recover();
  const core = new Core(paperRules, 0, role === 'leader' ? 1 : 3, NOTHING);
  const take = (input: Input): void => {
    const { persist } = core.step(input);
    if (persist === undefined) return;
    const { lastIndex, term } = persist;
    const whole = (): ReturnType<typeof core.state.durable> => core.state.durable();
    storage.persist(persist, whole, () => take({ type: 'Persisted', lastIndex, term }));
  };
  const grow = (index: number): void => {
    if (role === 'leader') return take({ type: 'Start', command: 'x' });
    const args = {
      term: 1,
      leaderId: 1,
      prevLogIndex: index - 1,
      prevLogTerm: index === 1 ? 0 : 1,
      entries: [{ term: 1, command: 'x' }],
      leaderCommit: index,
    };
    take({ type: 'AppendEntries', args });
  };
  if (role === 'leader') take({ type: 'ElectionTimeout' });
  const found: { bytes: number; calls: number }[] = [];
  for (let index = 1; index < 10_000; index++) {
    // Start a new measurement every 1,000 entries. The first 999 entries are not measured, because
    // their indexes have fewer than four digits, which makes their records shorter.
    if (index % 1000 === 0) found.push({ bytes: -disk.bytes, calls: -disk.calls });
    grow(index);
    if (index % snapshotEvery === 0) take({ type: 'Snapshot', index, snapshot: 'snapshot' });
    const part = found.at(-1);
    if (index % 1000 !== 999 || part === undefined) continue;
    part.bytes += disk.bytes;
    part.calls += disk.calls;
  }
  expect(core.state.log.lastIndex).toBe(9999);
  return found;
}

describe.each(storages)('on %s', (_where, make) => {
  describe.each(roles)('a %s', (role) => {
    test('writes the same amount per entry, regardless of the log length', () => {
      const all = costs(make, role, Infinity);

      expect(all).toHaveLength(9);
      expect(all.filter(({ bytes, calls }) => bytes !== all[0]!.bytes || calls !== all[0]!.calls))
        // Every 1,000 entries cost the same, because each entry takes one record and two checksums.
        .toEqual([]);
      expect(all[0]!.bytes).toBeLessThan(60 * 1000);
    });

    test('writes the same amount between any two snapshots', () => {
      const all = costs(make, role, 100);

      expect(new Set(all.map(({ bytes }) => bytes)).size).toBe(1);
      expect(new Set(all.map(({ calls }) => calls)).size).toBe(1);
      // The 1,000 entries include ten snapshots. These add few bytes, because each snapshot covers
      // the whole log and leaves no entries to rewrite.
      expect(all[0]!.bytes).toBeLessThan(70 * 1000);
    });
  });
});

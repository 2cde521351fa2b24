import { expect, test } from 'vitest';
import type { GroupClerk, InstallReply, Tried } from '../../shardkv/index.ts';
import { Moves } from './shard-moves.ts';
import { StepsUnderWay } from './ctrler-steps.ts';

/** Returns a `Moves` tracker and the list of counters and probes that it hits, in order. */
function counted(): { readonly moves: Moves; readonly seen: string[] } {
  const seen: string[] = [];
  const note = (name: string): void => void seen.push(name);
  return { moves: new Moves({ count: note, probe: note }), seen };
}

/** A group clerk that is implemented as a class, as a user might write it. */
class Ours implements GroupClerk {
  private readonly reply: InstallReply;

  constructor(reply: InstallReply = { err: 'OK' }) {
    this.reply = reply;
  }

  get(): Promise<never> {
    return Promise.reject(new Error('get'));
  }

  put(): Promise<never> {
    return Promise.reject(new Error('put'));
  }

  freezeShard(): Promise<never> {
    return Promise.reject(new Error('freeze'));
  }

  deleteShard(): Promise<never> {
    return Promise.reject(new Error('delete'));
  }

  installShard({ num }: { readonly num: number }): Promise<Tried<InstallReply>> {
    if (num > 100) return Promise.reject(new Error('install'));
    return Promise.resolve({ reply: this.reply, sent: 1, failed: 0 });
  }
}

const MOVE = ['shards moved', 'a shard moved'];

test('a move is counted only once, and initial shards are not moves', async () => {
  const { moves, seen } = counted();
  const install = { shard: 3, num: 2, state: '' };
  moves.add(1, 3, 1);
  expect(seen).toEqual([]);
  await moves.heard(2, new Ours()).installShard(install);
  await moves.heard(2, new Ours()).installShard(install);
  moves.add(2, 3, 2);
  expect(seen).toEqual(MOVE);
  moves.add(1, 3, 3);

  expect(seen).toEqual([...MOVE, ...MOVE, 'a shard came back']);
  expect(moves.shards).toBe(1);
});

test('rejected requests and non-final pieces are not counted as moves', async () => {
  const { moves, seen } = counted();
  const install = { shard: 3, num: 2, state: '' };
  await moves.heard(2, new Ours({ err: 'ErrOldConfig', num: 3 })).installShard(install);
  await moves.heard(2, new Ours()).installShard({ ...install, part: { index: 0, of: 2 } });
  expect(seen).toEqual([]);
  await moves.heard(2, new Ours()).installShard({ ...install, part: { index: 1, of: 2 } });

  expect(seen).toEqual(MOVE);
});

test('a group clerk may be a class, and its errors reach the caller', async () => {
  const heard = counted().moves.heard(2, new Ours());
  const args = { shard: 0, num: 101, state: '' };
  for (const way of [heard, new StepsUnderWay().watched(heard)]) {
    await expect(way.get('k')).rejects.toThrow('get');
    await expect(way.put({ key: 'k', value: '', version: 0 })).rejects.toThrow('put');
    await expect(way.freezeShard(args)).rejects.toThrow('freeze');
    await expect(way.deleteShard(args)).rejects.toThrow('delete');
    await expect(way.installShard(args)).rejects.toThrow('install');
  }
});

test('moves are inferred from configurations if no clerk or group reports them', () => {
  const { moves, seen } = counted();
  moves.add(1, 0, 1);
  moves.add(1, 1, 1);
  moves.inForce({ num: 2, shards: [1, 2], groups: {} });
  expect(seen).toEqual(MOVE);
  moves.inForce({ num: 3, shards: [1, 1], groups: {} });
  expect(seen).toEqual([...MOVE, ...MOVE, 'a shard came back']);
  moves.add(2, 0, 4);
  const before = seen.length;
  moves.inForce({ num: 5, shards: [1, 2], groups: {} });

  expect(seen).toHaveLength(before);
});

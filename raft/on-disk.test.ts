/** Tests the reference Raft with its own on-disk storage, in a small simulated cluster. */
import { isDeepStrictEqual } from 'node:util';
import { describe, expect, test } from 'vitest';
import { nodeHost } from '../framework/harness/run/node-host.ts';
import { type Env, type FaultAction, World } from '../sim/index.ts';
import type { ApplyMessage, Raft } from './contract.ts';
import type { Durable } from './core/state.ts';
import { ports } from './ports.ts';
import { raftOf } from './server.ts';
import { diskPersister } from './storage/disk-persister.ts';
import { diskStorage, type StateDisk } from './storage/disk-storage.ts';
import { paperRules } from './testing/paper-rules.ts';

const makeRaft = raftOf({ rules: paperRules, ports });

interface Seen {
  /**
   * `started` holds the commands that `start` accepted, and `applied` the commands that were
   * applied. Both are keyed by `index/term`.
   */
  readonly started: Map<string, Set<unknown>>;
  readonly applied: Map<string, Set<unknown>>;
  /** For each term, the incarnation numbers with which the server was leader in that term. */
  readonly led: Map<number, Set<number>>;
}

function add<K, V>(sets: Map<K, Set<V>>, key: K, value: V): void {
  sets.set(key, (sets.get(key) ?? new Set<V>()).add(value));
}

/** The last recovery of each server. Most events leave its durable files unchanged. */
const recovered = new Map<string, { files: unknown[]; state: Durable }>();

/** Returns the state that a server would recover if a crash lost all unsynced data. */
function durableOf(world: World, id: string): Durable {
  const { durable } = world.machine(id).disk;
  const files = [...durable].flatMap(([name, { content }]) => [name, content]);
  const last = recovered.get(id);
  if (isDeepStrictEqual(last?.files, files)) return last!.state;
  const disk = {
    list: () => [...durable.keys()],
    exists: () => false,
    read: (file: string) => durable.get(file)?.content,
  };
  const state = diskStorage(disk as unknown as StateDisk).recover();
  recovered.set(id, { files, state });
  return state;
}

/** Runs a single-server cluster on a slow disk, with a stream of commands and repeated crashes. */
async function alone(seed: number, disk: string): Promise<Seen> {
  const faults: FaultAction[] = [
    { id: 'slow', kind: 'disk-slow', atMs: 0, node: 's0', extraMs: [1, 20] },
    // Crash six times, 400-900 ms into each second. An election takes a 400-800 ms timeout plus two
    // fsyncs, so some crashes come before the server's vote for itself is durable.
    ...Array.from({ length: 6 }, (_, i): FaultAction => {
      const atMs = 1000 * i + 400 + ((seed * 37 + i * 101) % 500);
      return { id: `c${i}`, kind: 'crash', atMs, untilMs: atMs + 1, node: 's0' };
    }),
  ];
  const world = new World(seed, { host: nodeHost(), plan: { disk, faults }, isStrict: true });
  const seen: Seen = { started: new Map(), applied: new Map(), led: new Map() };
  let raft: Raft;
  world.addNode(
    's0',
    (env) => {
      const apply = (message: ApplyMessage): undefined => {
        const { index } = message;
        if (message.kind === 'command') {
          add(seen.applied, `${index}/${raft.view!().log.term(index)}`, message.command);
        }
        return undefined;
      };
      raft = makeRaft.onDisk!(env, [env.peer('s0')], 0, diskPersister(env), apply);
      const work = (n: number): void => {
        const { index, term, isLeader } = raft.start(`${env.incarnation}.${n}`);
        if (isLeader) {
          add(seen.started, `${index}/${term}`, `${env.incarnation}.${n}`);
          // A leader's term must already be durable.
          if (!seen.led.has(term)) expect(durableOf(world, 's0').currentTerm).toBe(term);
          add(seen.led, term, env.incarnation);
        }
        env.setTimer(5, () => work(n + 1));
      };
      work(0);
    },
    { isSynchronous: true },
  );
  await world.run({ untilMs: 7000 });
  expect(world.failure).toBeUndefined();
  return seen;
}

describe.each(['lossy', 'torn', 'reordered'])('a cluster of one (%s)', (disk) => {
  test('only leads once its vote is durable, so never twice in one term', async () => {
    let again = 0;
    let applied = 0;
    for (let seed = 1; seed <= 10; seed++) {
      const seen = await alone(seed, disk);
      for (const lives of seen.led.values()) expect(lives.size).toBe(1);
      // `start` never assigns the same index and term to two different commands.
      for (const commands of seen.started.values()) expect(commands.size).toBe(1);
      for (const [place, commands] of seen.applied) {
        expect([...commands]).toEqual([...(seen.started.get(place) ?? [])]);
      }
      again += new Set([...seen.led.values()].flatMap((lives) => [...lives])).size - 1;
      applied += seen.applied.size;
    }
    expect(again).toBeGreaterThan(20);
    expect(applied).toBeGreaterThan(1000);
  });
});

test('an entry committed by two of three servers is durable on both', async () => {
  const faults: FaultAction[] = ['s0', 's1'].map((node) => {
    return { id: `slow ${node}`, kind: 'disk-slow', atMs: 0, node, extraMs: [0, 30] };
  });
  const plan = { profile: 'steady', disk: 'lossy', faults };
  const world = new World(1, { host: nodeHost(), plan });
  const rafts = new Map<string, Raft>();
  const ids = ['s0', 's1', 's2'];
  // The third server never runs.
  for (const id of ['s0', 's1']) {
    world.addNode(
      id,
      (env) => {
        const peers = ids.map((peer) => env.peer(peer));
        const me = ids.indexOf(id);
        const raft = makeRaft.onDisk!(env, peers, me, diskPersister(env), () => undefined);
        rafts.set(id, raft);
        env.serve(raft.handlers);
        const work = (n: number): void => {
          raft.start(`${id}.${n}`);
          env.setTimer(7, () => work(n + 1));
        };
        work(0);
      },
      { isSynchronous: true },
    );
  }
  let committed = 0;
  let behind = 0;
  for (const id of ['s0', 's1']) {
    world.observe(id, () => {
      const { commitIndex, log } = rafts.get(id)!.view!();
      const durable = ['s0', 's1'].map((each) => durableOf(world, each).entries.length);
      expect(Math.min(...durable)).toBeGreaterThanOrEqual(commitIndex);
      committed = Math.max(committed, commitIndex);
      if (log.lastIndex > durable[ids.indexOf(id)]!) behind++;
    });
  }
  await world.run({ untilMs: 4000 });

  expect(world.failure).toBeUndefined();
  expect(committed).toBeGreaterThan(100);
  // Check that the test is meaningful: a log often had entries that were not durable yet, which a
  // buggy server could have counted as replicated.
  expect(behind).toBeGreaterThan(100);
});

test.each([120, 300])('followers whose fsync takes %d ms keep up with 50 kB/s', async (ms) => {
  const world = new World(1, {
    host: nodeHost(),
    plan: { profile: 'lab-reliable', disk: 'lossy' },
  });
  const ids = ['s0', 's1', 's2'];
  const rafts: Raft[] = [];
  for (const [me, id] of ids.entries()) {
    const program = (env: Env): void => {
      const peers = ids.map((peer) => env.peer(peer));
      const raft = makeRaft.onDisk!(env, peers, me, diskPersister(env), () => undefined);
      rafts[me] = raft;
      env.serve(raft.handlers);
      const work = (): void => {
        raft.start('x'.repeat(1000));
        env.setTimer(20, work);
      };
      env.setTimer(2000, work);
    };
    world.addNode(id, program, { isSynchronous: true });
  }
  await world.run({ untilMs: 1900 });
  const leader = rafts.find((raft) => raft.getState().isLeader)!;
  const node = ids.filter((_, me) => rafts[me] !== leader);
  world.inject([{ id: 'slow', kind: 'disk-slow', atMs: 2000, node, extraMs: [ms, ms] }]);
  await world.run({ untilMs: 10_000 });

  const { commitIndex, log } = leader.view!();
  expect(log.lastIndex).toBeGreaterThan(390);
  expect(commitIndex).toBeGreaterThan(0.75 * log.lastIndex);
});

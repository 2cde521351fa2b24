import { describe, expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { World, type Env } from '../../sim/index.ts';
import { CommandTooLarge } from '../contract.ts';
import { ListMachine } from '../testing/list-machine.ts';
import { MemoryPersister } from '../testing/memory-persister.ts';
import { ScriptedRaft } from '../testing/scripted-raft.ts';
import type { Rsm, SubmitResult } from './contract.ts';
import { makeRsm } from './rsm.ts';

/**
 * A test fixture that runs one replica on a fake Raft that the test controls. The simulation runs
 * in strict mode, so the test fails if the replica creates a promise.
 */
class Bench {
  readonly raft = new ScriptedRaft();
  readonly machine = new ListMachine();
  readonly persister = new MemoryPersister();
  maxRaftState = -1;
  rsm!: Rsm;
  env!: Env;
  /** The result of each request, with its time. */
  readonly answers: (readonly [name: string, result: SubmitResult, atMs: number])[] = [];

  /** Runs a script and asserts that the run does not fail. */
  async run(script: () => void): Promise<this> {
    const world = new World(1, { host: nodeHost(), isStrict: true });
    world.addNode(
      's0',
      (env) => {
        this.env = env;
        const { persister, maxRaftState, raft } = this;
        const host = { peers: [], me: 0, persister, maxRaftState, makeRaft: raft.make };
        this.rsm = makeRsm(env, host, this.machine);
        script();
      },
      { isSynchronous: true },
    );
    await world.run({ untilMs: 10_000 });
    if (world.failure !== undefined) throw new Error(world.failure.message);
    return this;
  }

  at(ms: number, fn: () => void): void {
    this.env.setTimer(ms - this.env.now(), fn);
  }

  propose(name: string): void {
    const done = (result: SubmitResult): void => {
      this.answers.push([name, result, this.env.now()]);
    };
    this.rsm.propose!(name, done);
  }
}

const wrongLeader = (isMaybe: boolean, leader?: number): SubmitResult => ({
  err: 'ErrWrongLeader',
  isMaybe,
  leader,
});

describe('a request', () => {
  test('returns its result and index once it is applied locally', async () => {
    const bench = new Bench();
    const { answers, raft } = await bench.run(() => {
      bench.propose('a');
      bench.propose('b');
      expect(bench.answers).toEqual([]);
      bench.at(10, () => bench.raft.commit(1));
      bench.at(20, () => bench.raft.commit(2));
    });
    expect(answers).toEqual([
      ['a', { err: 'OK', result: '1: a', index: 1 }, 10],
      ['b', { err: 'OK', result: '2: a b', index: 2 }, 20],
    ]);
    expect(raft.log).toHaveLength(3);
  });

  test('is rejected immediately by a follower, with a leader hint', async () => {
    const bench = new Bench();
    const { answers } = await bench.run(() => {
      bench.raft.depose(2);
      bench.propose('a');
      expect(bench.answers).toHaveLength(1);
    });
    expect(answers).toEqual([['a', wrongLeader(false, 2), 0]]);
  });

  test('that Raft rejects throws, and is not left pending', async () => {
    const bench = new Bench();
    const { answers } = await bench.run(() => {
      bench.raft.error = new CommandTooLarge(2, 1);
      expect(() => bench.propose('a')).toThrow(CommandTooLarge);
      bench.raft.error = undefined;
      bench.propose('b');
      bench.raft.commit(1);
      bench.at(1000, () => bench.raft.depose());
    });
    expect(answers.map(([name, { err }]) => [name, err])).toEqual([['b', 'OK']]);
  });

  test('whose index is taken by another request fails definitely', async () => {
    const bench = new Bench();
    const { answers, machine } = await bench.run(() => {
      bench.propose('a');
      bench.at(10, () => bench.raft.depose(1));
      bench.at(20, () => bench.raft.commitOther(1, { id: 's1.1.0', request: 'theirs' }));
    });
    expect(machine.items).toEqual(['theirs']);
    expect(answers).toEqual([['a', wrongLeader(false, 1), 20]]);
  });

  test('is distinguished from another request with the same content', async () => {
    const bench = new Bench();
    const { answers } = await bench.run(() => {
      bench.propose('a');
      bench.at(20, () => bench.raft.commitOther(1, { id: 's1.1.0', request: 'a' }));
    });
    expect(answers).toEqual([['a', wrongLeader(false, 0), 20]]);
  });

  test("fails as 'maybe' within 50 ms of losing leadership", async () => {
    const bench = new Bench();
    const { answers, machine } = await bench.run(() => {
      bench.propose('a');
      bench.at(130, () => bench.raft.depose(2));
      // The next leader commits the entry, but the request has already failed.
      bench.at(400, () => bench.raft.commit(1));
    });
    expect(answers).toEqual([['a', wrongLeader(true, 2), 150]]);
    expect(machine.items).toEqual(['a']);
  });

  test('fails even if the server is re-elected, because the term differs', async () => {
    const bench = new Bench();
    const { answers } = await bench.run(() => {
      bench.propose('a');
      bench.at(10, () => bench.raft.depose(2));
      bench.at(20, () => bench.raft.elect());
    });
    expect(answers).toEqual([['a', wrongLeader(true, 0), 50]]);
  });

  test('stays pending while the server leads and nothing is committed', async () => {
    const bench = new Bench();
    const { answers } = await bench.run(() => bench.propose('a'));
    expect(answers).toEqual([]);
  });

  test('can share its index with a later one, and each gets its own result', async () => {
    const bench = new Bench();
    const { answers } = await bench.run(() => {
      bench.propose('early');
      bench.at(10, () => {
        bench.raft.depose(2);
        bench.raft.elect();
        // Simulate that the entry from the old term was removed from the log, so its index is
        // reused.
        bench.raft.lastIndex = 0;
        bench.propose('late');
        bench.raft.commit(1);
      });
    });
    expect(answers).toEqual([
      ['early', wrongLeader(false, 0), 10],
      ['late', { err: 'OK', result: '1: late', index: 1 }, 10],
    ]);
  });

  test('can be submitted from the callback of another request', async () => {
    const bench = new Bench();
    const { answers } = await bench.run(() => {
      bench.rsm.propose!('a', () => {
        bench.propose('b');
        bench.raft.commit(2);
      });
      bench.raft.commit(1);
    });
    expect(answers).toEqual([['b', { err: 'OK', result: '2: a b', index: 2 }, 0]]);
  });

  test('has a different id in each incarnation of the server', async () => {
    const ids = [];
    for (const crashes of [0, 1]) {
      const raft = new ScriptedRaft();
      const world = new World(1, { host: nodeHost() });
      world.addNode('s0', (env) => {
        const persister = new MemoryPersister();
        const host = { peers: [], me: 0, persister, maxRaftState: -1, makeRaft: raft.make };
        const rsm = makeRsm(env, host, new ListMachine());
        for (const name of ['a', 'b']) rsm.propose!(name, () => {});
      });
      for (let i = 0; i < crashes; i++) {
        await world.run({ untilMs: 1 });
        world.crash('s0');
        raft.lastIndex = 0;
        world.restart('s0');
      }
      await world.run({ untilMs: 2 });
      ids.push(...raft.log.slice(1).map((entry) => (entry as { id: string }).id));
    }
    expect(new Set(ids).size).toBe(4);
  });
});

describe('a snapshot from the leader', () => {
  test("replaces the state, and fails the requests that it covers as 'maybe'", async () => {
    const bench = new Bench();
    const { answers, machine, raft } = await bench.run(() => {
      for (const name of ['a', 'b', 'c']) bench.propose(name);
      bench.raft.install(2, '2 ["x","y"]');
      bench.at(1, () => bench.raft.commit(3));
    });
    expect(machine.items).toEqual(['x', 'y', 'c']);
    expect(answers).toEqual([
      ['a', wrongLeader(true, 0), 0],
      ['b', wrongLeader(true, 0), 0],
      ['c', { err: 'OK', result: '3: x y c', index: 3 }, 1],
    ]);
    expect(raft.snapshots).toEqual([]);
  });

  test('that is no newer than the state is not restored', async () => {
    const bench = new Bench();
    const { machine } = await bench.run(() => {
      for (const name of ['a', 'b']) bench.propose(name);
      bench.raft.commit(1);
      bench.raft.commit(2);
      bench.raft.install(1, '1 ["a"]');
      bench.raft.install(2, '2 ["?","?"]');
    });
    expect(machine.items).toEqual(['a', 'b']);
  });
});

describe('local snapshots', () => {
  test.each([
    { maxRaftState: 100, sizes: [50, 99, 100, 40, 150], at: [3, 5] },
    { maxRaftState: 0, sizes: [0, 1, 2], at: [1, 2, 3] },
    { maxRaftState: -1, sizes: [0, 1_000_000], at: [] },
  ])(
    'are taken when the state is $maxRaftState bytes long',
    async ({ maxRaftState, sizes, at }) => {
      const bench = new Bench();
      bench.maxRaftState = maxRaftState;
      const { raft } = await bench.run(() => {
        for (const [i, size] of sizes.entries()) {
          bench.propose(`r${i}`);
          bench.at(i + 1, () => {
            bench.persister.state = 'x'.repeat(size);
            bench.raft.commit(i + 1);
          });
        }
      });
      expect(raft.snapshots.map(({ index }) => index)).toEqual(at);
      for (const { index, snapshot } of raft.snapshots) {
        const items = sizes.slice(0, index).map((_size, i) => `r${i}`);
        expect(snapshot).toBe(`${index} ${JSON.stringify(items)}`);
      }
    },
  );

  test('are restored first when the server restarts', async () => {
    const bench = new Bench();
    bench.persister.snapshot = '12 ["a","b"]';
    const read: unknown[] = [];
    const { answers, machine } = await bench.run(() => {
      expect(bench.machine.items).toEqual(['a', 'b']);
      bench.rsm.readAt!(12, 'how many', (count) => read.push(count));
      bench.raft.lastIndex = 12;
      bench.propose('c');
      bench.raft.install(12, '12 []');
      bench.raft.commit(13);
    });
    expect(read).toEqual([2]);
    expect(machine.items).toEqual(['a', 'b', 'c']);
    expect(answers[0]?.[1]).toMatchObject({ err: 'OK', index: 13 });
  });
});

test('a state machine error ends the run with the server, index and command', async () => {
  const raft = new ScriptedRaft();
  const world = new World(1, { host: nodeHost() });
  const machine = new ListMachine();
  machine.doOp = () => {
    throw new Error('out of order');
  };
  world.addNode('s0', (env) => {
    const persister = new MemoryPersister();
    const host = { peers: [], me: 0, persister, maxRaftState: -1, makeRaft: raft.make };
    makeRsm(env, host, machine).propose!({ op: 'frob' }, () => {});
    raft.commit(1);
  });
  await world.run();
  expect(world.failure).toMatchObject({ kind: 'crash', node: 's0' });
  expect(world.failure?.message).toBe(
    'StateMachineError: the state machine of s0 fails at index 1 on {"op":"frob"}: out of order',
  );
});

test('the replica exposes the handlers and state of its Raft', async () => {
  const bench = new Bench();
  await bench.run(() => {
    expect(bench.rsm.getState()).toEqual({ term: 1, isLeader: true, leader: 0 });
    expect(bench.rsm.handlers['RequestVote']!({} as never)).toBe('a vote');
  });
});

test('with an asynchronous Raft, apply and submit return promises', async () => {
  const raft = new ScriptedRaft(false);
  const world = new World(1, { host: nodeHost() });
  let result: unknown;
  let wasRejected = false;
  world.addNode('s0', async (env) => {
    const persister = new MemoryPersister();
    const host = { peers: [], me: 0, persister, maxRaftState: -1, makeRaft: raft.make };
    const machine = new ListMachine();
    const rsm = makeRsm(env, host, machine);
    const submitted = rsm.submit('a');
    await raft.apply({ kind: 'command', index: 1, command: raft.log[1] });
    expect(machine.items).toEqual(['a']);
    result = await submitted;
    raft.error = new CommandTooLarge(2, 1);
    await rsm.submit('b').catch(() => (wasRejected = true));
  });
  await world.run();
  expect(world.failure).toBeUndefined();
  expect(result).toEqual({ err: 'OK', result: '1: a', index: 1 });
  expect(wasRejected).toBe(true);
});

test('a state that stays large after a snapshot does not cause one per request', async () => {
  const bench = new Bench();
  bench.maxRaftState = 100;
  bench.persister.state = 'x'.repeat(150);
  const { raft } = await bench.run(() => {
    for (const index of [1, 2, 3]) {
      bench.propose(`r${index}`);
      bench.at(index, () => bench.raft.commit(index));
    }
  });
  expect(raft.snapshots.map(({ index }) => index)).toEqual([1]);
});

test('of two requests at one index, the one that was given up gets no second result', async () => {
  const bench = new Bench();
  const { answers } = await bench.run(() => {
    bench.propose('old');
    bench.raft.elect();
    bench.raft.lastIndex = 0;
    bench.propose('new');
    bench.at(200, () => bench.raft.commit(1));
  });
  expect(answers.map(([name, { err }]) => `${name} ${err}`)).toEqual([
    'old ErrWrongLeader',
    'new OK',
  ]);
});

test('the first requests of two servers, and of a restarted one, are different entries', () => {
  const entries = [
    ['s0', 1],
    ['s1', 1],
    ['s0', 2],
  ].map(([id, incarnation]) => {
    const [raft, persister] = [new ScriptedRaft(), new MemoryPersister()];
    const env = { id, incarnation, setTimer() {} } as unknown as Env;
    const host = { peers: [], me: 0, persister, maxRaftState: -1, makeRaft: raft.make };
    makeRsm(env, host, new ListMachine()).propose!('same', () => {});
    return JSON.stringify(raft.log[1]);
  });
  expect(new Set(entries).size).toBe(3);
});

import { describe, expect, test } from 'vitest';
import {
  kvMachine,
  kvMachineRules,
  makeReplicatedKvClerk,
  makeReplicatedKvServer,
  replicatedClerkPorts,
  replicatedClerkRules,
  replicatedKvClerk,
  replicatedKvServer,
  replicatedServerPorts,
  throughTheLog,
  type KvClerk,
  type KvMachineRules,
  type ReplicatedClerkPorts,
  type ReplicatedClerkRules,
  type ReplicatedKvLayers,
} from '../../kvsrv/index.ts';
import {
  makeRsm,
  raftOf,
  raftPorts,
  raftRules,
  rsmOf,
  rsmPorts,
  rsmRules,
  type MakeRsm,
  type Rsm,
  type RsmRules,
  type StateMachine,
  type SubmitResult,
} from '../../raft/index.ts';
import { perfectRsm } from '../../raft/testing/perfect-rsm.ts';
import type { Env } from '../../sim/index.ts';
import { packs } from '../catalogue.ts';
import { Registry } from '../../framework/pack/registry.ts';
import type { Verdict } from '../../framework/definitions/define/verdict.ts';
import { findDiscrepancies, withTitles, type BrokenCase } from '../testing/broken-code.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';

const registry = new Registry(packs);

type Layers = Partial<ReplicatedKvLayers>;

/** Returns the reference replicated state machine with some of its decision functions replaced. */
const rsm = (rules: Partial<RsmRules>): Layers => ({
  makeRsm: rsmOf({ rules: { ...rsmRules, ...rules }, ports: rsmPorts }),
});

/** Returns the reference replicated state machine with its results altered by `change`. */
function answers(
  change: (env: Env, done: (result: SubmitResult) => void) => (result: SubmitResult) => void,
): Layers {
  const make: MakeRsm = (env, host, machine): Rsm => {
    const own = makeRsm(env, host, machine);
    const propose: Rsm['propose'] = (request, done) => own.propose!(request, change(env, done));
    return { ...own, propose };
  };
  return { makeRsm: Object.assign(make, { isSynchronous: true }) };
}

/** Returns the reference server with a different state machine. */
const onMachine = (machine: () => StateMachine): Layers => ({
  makeReplicatedKvServer: replicatedKvServer({ ...replicatedServerPorts, machine }),
});
const machine = (rules: Partial<KvMachineRules>): Layers =>
  onMachine(() => kvMachine({ ...kvMachineRules, ...rules }));

const clerk = (
  rules: Partial<ReplicatedClerkRules>,
  ports: Partial<ReplicatedClerkPorts> = {},
): Layers => ({
  makeReplicatedKvClerk: replicatedKvClerk(
    { ...replicatedClerkRules, ...rules },
    { ...replicatedClerkPorts, ...ports },
  ),
});

/** Returns the reference clerk, wrapped by `wrap`. */
const wrappedClerk = (wrap: (env: Env, own: KvClerk) => KvClerk): Layers => ({
  makeReplicatedKvClerk: (env, servers, options) =>
    wrap(env, makeReplicatedKvClerk(env, servers, options)),
});

/** A server that serves gets from its own state, without contacting its peers. */
const localReads: Layers = {
  makeReplicatedKvServer: replicatedKvServer({
    ...replicatedServerPorts,
    submit(own, request) {
      if (request.op !== 'get') return throughTheLog(own, request);
      let reply: unknown;
      own.readAt!(0, request.key, (answer) => (reply = answer));
      return reply;
    },
  }),
};

/** A server that serves gets from its own state while it believes that it is the leader. */
const readsOfLeaders: Layers = {
  makeReplicatedKvServer: replicatedKvServer({
    ...replicatedServerPorts,
    submit(own, request) {
      if (request.op !== 'get' || !own.getState().isLeader) return throughTheLog(own, request);
      let reply: unknown;
      own.readAt!(0, request.key, (answer) => (reply = answer));
      return reply;
    },
  }),
};

/** A server that takes snapshots even when they are disabled. */
const eager: Layers = {
  makeReplicatedKvServer: Object.assign(
    ((env, host) =>
      makeReplicatedKvServer(env, {
        ...host,
        maxRaftState: 1000,
      })) as typeof makeReplicatedKvServer,
    { isSynchronous: true },
  ),
};

/**
 * Returns the reference Raft, with a replacement for the function that delivers committed entries.
 */
const applying = (apply: typeof raftPorts.apply): Layers => ({
  makeRaft: raftOf({ rules: raftRules, ports: { ...raftPorts, apply } }),
});

/**
 * Returns the reference state machine with `change` wrapped around each operation. `change`
 * receives a function that applies the operation, and the number of earlier operations.
 */
function changed(change: (work: () => unknown, n: number) => unknown): StateMachine {
  const own = kvMachine(kvMachineRules);
  let n = 0;
  return { ...own, doOp: (request, index) => change(() => own.doOp(request, index), n++) };
}

const silent: Layers = answers(() => () => {});

/** A replicated state machine that leaks work: each request starts a timer that repeats forever. */
const leakingTimers: Layers = answers((env, done) => {
  const look = (): void => void env.setTimer(50, look);
  look();
  return done;
});

const VALUE = "an inc request returns the counter's new value";
const IN_10_S = 'a request is applied within 10 s';
const SIZE = 'the persisted state stays within its size limit';
const VERSIONS = 'the version counts the puts';
const GOT = 'a get returns the value that was put';
const END = 'the run finishes';

const wrongValue = answers(
  (_env, done) => (result) =>
    done(result.err === 'OK' ? { ...result, result: { value: 7 } } : result),
);

const rsmCases: readonly BrokenCase[] = [
  {
    broken: 'a state machine layer that returns a wrong result',
    scenario: 'rsm/basic',
    layers: wrongValue,
    check: VALUE,
    says: /inc returned 7 when the counter was 0/,
  },
  {
    broken: 'a server that never applies requests',
    scenario: 'rsm/basic',
    layers: applying((env, apply, message) => {
      if (env.id !== 's2') void apply(message);
    }),
    check: 'all replicas converge to the same value',
    class: 'liveness',
    seeds: 5,
    says: /fewer than 3 servers reached the value 1: s0 1, s1 1, s2 0/,
  },
  {
    broken: 'a replicated state machine that never returns a result',
    scenario: 'rsm/basic',
    layers: silent,
    check: IN_10_S,
    class: 'liveness',
  },
  {
    broken: 'a Raft that delivers entries twice',
    scenario: 'rsm/basic',
    layers: applying((_env, apply, message) => {
      void apply(message);
      void apply(message);
    }),
    check: 'requests are applied in log order',
    says: /s\d called doOp for index 1 more often than that entry has requests/,
  },
  {
    broken: 'a state machine layer that gives every request the same result',
    scenario: 'rsm/concurrent',
    layers: wrongValue,
    check: 'each inc request returns a different value',
  },
  {
    broken: 'a cluster in which only one server starts elections',
    scenario: 'rsm/leader-failure',
    layers: {
      makeRaft: raftOf({
        rules: raftRules,
        ports: { ...raftPorts, electionTimeoutMs: ({ id }) => (id === 's0' ? 400 : 1e6) },
      }),
    },
    check: IN_10_S,
    class: 'liveness',
  },
  {
    broken: 'servers that do not replicate requests',
    scenario: 'rsm/leader-partition',
    layers: { makeRsm: perfectRsm(1) },
    check: 'a request that only a minority received is not applied',
  },
  {
    broken: 'a leader that gives up too soon',
    scenario: 'rsm/leader-partition',
    layers: answers((env, done) => {
      let isOver = false;
      const once = (result: SubmitResult): void => {
        if (!isOver) done(result);
        isOver = true;
      };
      env.setTimer(500, () => once({ err: 'ErrWrongLeader', isMaybe: true }));
      return once;
    }),
    check: 'a leader without a majority completes no request',
  },
  {
    broken: 'a leader that does not notice that it was deposed',
    scenario: 'rsm/leader-partition',
    layers: rsm({ hasLostLeadership: () => false }),
    check: 'a deposed leader returns from all pending requests within 1 s',
    class: 'liveness',
    says: /\d+ of 100 calls on the deposed leader did not return/,
  },
  {
    broken: 'a leader that matches requests by index only',
    scenario: 'rsm/leader-partition',
    layers: rsm({ isSame: () => true }),
    seeds: 5,
    check: 'a request returns the result of its own log entry',
    says: /^s\d returned OK for \{op:dec\} with index \d+, but the request applied .*op:inc/,
  },
  {
    broken: 'a deposed leader that returns a nonstandard error',
    scenario: 'rsm/leader-partition',
    layers: answers((_env, done) => (result) => {
      done(result.err === 'OK' ? result : ({ err: 'ErrTimeout' } as never));
    }),
    check: 'a deposed leader returns an error for its pending requests',
  },
  {
    broken: 'a server that stops replying after a restart',
    scenario: 'rsm/restart-replay',
    layers: answers((env, done) => (env.incarnation === 1 ? done : () => {})),
    check: IN_10_S,
    class: 'liveness',
  },
  {
    broken: 'a server that stops replying after a restart',
    scenario: 'rsm/shutdown',
    layers: answers((env, done) => (env.incarnation === 1 ? done : () => {})),
    check: 'all requests return within 11 s of a shutdown',
    class: 'liveness',
    says: /100 of 200 calls to Submit did not return/,
  },
  {
    broken: 'a server that stops replying after a second restart',
    scenario: 'rsm/restart-submit',
    layers: answers((env, done) => (env.incarnation <= 2 ? done : () => {})),
    check: 'all requests return within 11 s of a shutdown',
    class: 'liveness',
  },
  {
    broken: 'a layer that takes no snapshots',
    scenario: 'rsm/snapshot',
    layers: rsm({ needsSnapshot: () => false }),
    check: SIZE,
    class: 'performance',
    says: /the limit is 2000/,
  },
];

const kvCases: readonly BrokenCase[] = [
  {
    broken: 'a put that increments the version by two',
    scenario: 'kvraft/basic',
    layers: machine({ written: (_entry, { value, version }) => ({ value, version: version + 2 }) }),
    check: VERSIONS,
  },
  {
    broken: 'a clerk that returns ErrMaybe without a reason',
    scenario: 'kvraft/concurrent',
    layers: clerk({ outcome: (err) => (err === 'OK' ? 'ErrMaybe' : err) }),
    check: 'a clerk returns the result that the server sent',
    says: /replied OK to .* put of k, but the clerk returned ErrMaybe/,
  },
  {
    broken: 'a server that never replies',
    scenario: 'kvraft/basic',
    layers: silent,
    check: END,
    class: 'liveness',
  },
  {
    broken: 'a clerk that tries again without a pause',
    scenario: 'kvraft/basic',
    layers: clerk({}, { pause: async () => {} }),
    check: 'a clerk pauses between retries',
    class: 'performance',
  },
  {
    broken: 'a server that takes snapshots although they are disabled',
    scenario: 'kvraft/concurrent',
    layers: eager,
    check: 'no snapshot is taken while snapshots are disabled',
  },
  {
    broken: 'a get that returns a wrong version',
    scenario: 'kvraft/concurrent',
    layers: wrappedClerk((_env, own) => ({
      ...own,
      async get(key) {
        const reply = await own.get(key);
        return { ...reply, version: Math.max(0, reply.version - 1) };
      },
    })),
    check: VERSIONS,
  },
  {
    broken: 'a get with the wrong error and the right value',
    scenario: 'kvraft/unreliable',
    layers: wrappedClerk((_env, own) => ({
      ...own,
      get: async (key) => ({ ...(await own.get(key)), err: 'ErrNoKey' }),
    })),
    check: 'the history is linearizable',
  },
  {
    broken: 'a server that rejects one put of many',
    scenario: 'kvraft/speed',
    layers: machine({
      judgePut: (entry, args) =>
        args.version === 500 ? 'ErrVersion' : kvMachineRules.judgePut(entry, args),
    }),
    check: 'every put succeeds',
    says: /put 500 answered "ErrVersion"/,
  },
  {
    broken: 'a slow clerk',
    scenario: 'kvraft/speed',
    layers: wrappedClerk((env, own) => ({
      ...own,
      async put(...args) {
        await env.sleep(34);
        return await own.put(...args);
      },
    })),
    check: 'puts are fast enough',
    class: 'liveness',
    says: /1000 puts took \d+ ms, but the limit is 33333 ms/,
  },
  {
    broken: 'a get that returns a wrong value',
    scenario: 'kvraft/snapshot-speed',
    layers: wrappedClerk((_env, own) => ({
      ...own,
      get: async (key) => ({ ...(await own.get(key)), value: '?' }),
    })),
    check: GOT,
  },
  {
    broken: 'a server that serves gets locally',
    scenario: 'kvraft/one-partition',
    layers: localReads,
    check: 'a minority partition completes no request',
  },
  {
    broken: 'a leader that serves gets locally',
    scenario: 'kvraft/old-leader',
    layers: readsOfLeaders,
    check: 'the history is linearizable',
  },
  {
    broken: 'a server that leaks a timer per request',
    scenario: 'kvraft/steady-load',
    layers: leakingTimers,
    check: 'the work per request does not grow over time',
    class: 'performance',
    says: /^a put caused \d+\.\d simulator events at the start and \d+\.\d at the end/,
  },
  {
    broken: 'a clerk that is slow to try again',
    scenario: 'kvraft/one-partition',
    layers: clerk({}, { pause: (env) => env.sleep(8000) }),
    check: 'pending requests complete after the partition has healed',
    class: 'liveness',
    seeds: 5,
  },
  {
    broken: 'a server that serves gets locally',
    scenario: 'kvraft/persist-partition',
    layers: localReads,
    check: 'the history is linearizable',
    seeds: 12,
  },
  {
    broken: 'a clerk that treats lost leadership as a rejection',
    scenario: 'kvraft/persist-concurrent-unreliable',
    layers: clerk({ mayHaveHappened: () => false }),
    check: VERSIONS,
    says: /but \d+ puts returned OK and 0 returned ErrMaybe/,
  },
  ...['kvraft/snapshot-rpc', 'kvraft/snapshot-size', 'kvraft/snapshot-recover'].map((scenario) => ({
    broken: 'a layer that takes no snapshots',
    scenario,
    layers: rsm({ needsSnapshot: () => false }),
    check: SIZE,
    class: 'performance' as const,
    says: /the limit is 8000/,
  })),
  {
    broken: 'a snapshot that grows',
    scenario: 'kvraft/snapshot-size',
    layers: machine({ snapshotOf: (all) => `${kvMachineRules.snapshotOf(all)}${' '.repeat(500)}` }),
    check: 'a snapshot stays within its size limit',
    class: 'performance',
    says: /expected 1 to 500/,
  },
  {
    broken: 'a snapshot that is not a string',
    scenario: 'kvraft/snapshot-rpc',
    layers: machine({ snapshotOf: () => undefined as unknown as string }),
    check: 'a snapshot is a string',
    says: /^the snapshot that s\d took after index \d+ has type undefined/,
  },
  {
    broken: 'a snapshot without its last key',
    scenario: 'kvraft/snapshot-rpc',
    layers: machine({
      entriesOf: (text) => new Map([...kvMachineRules.entriesOf(text)].slice(0, -1)),
    }),
    check: GOT,
  },
  {
    broken: 'a snapshot without versions',
    scenario: 'kvraft/snapshot-unreliable-recover',
    layers: machine({
      entriesOf: (text) =>
        new Map(
          [...kvMachineRules.entriesOf(text)].map(([key, { value }]) => [
            key,
            { value, version: 1 },
          ]),
        ),
    }),
    check: 'all replicas compute the same result for each request',
  },
  {
    broken: 'a server that loses an append',
    scenario: 'kvraft/appends',
    layers: machine({
      written: (entry, args) =>
        args.version % 10 === 9
          ? { value: entry!.value, version: args.version + 1 }
          : kvMachineRules.written(entry, args),
    }),
    check: "a get returns a value that contains the client's own last append",
  },
  {
    broken: 'a server that doubles an append',
    scenario: 'kvraft/appends',
    layers: machine({
      written: (entry, args) =>
        args.version === 9
          ? { value: `${args.value}${/\([^)]*\)$/.exec(args.value)![0]}`, version: 10 }
          : kvMachineRules.written(entry, args),
    }),
    check: 'every append appears exactly once, and in order',
    says: /c\d made \d+ appends, but its append number \d+ in the final value is \(c\d\.\d+\)/,
  },
  {
    broken: 'a clerk that never says ErrMaybe',
    scenario: 'kvraft/appends',
    layers: clerk({ outcome: (err) => err }),
    check: 'a rejected put has no effect',
  },
];

describe.each([
  { part: 'the replicated state machine', cases: rsmCases },
  { part: 'key/value', cases: kvCases },
])('each assertion catches a bug: $part', ({ cases }) => {
  test.each(withTitles(cases))('%s', async (_title, guard) => {
    expect(await findDiscrepancies(registry.scenario(guard.scenario), guard)).toEqual([]);
  });
});

describe('a faulty state machine is reported with its node, index and request:', () => {
  const cases: readonly {
    readonly wrong: string;
    readonly layers: Layers;
    readonly verdict: Verdict;
    readonly says: RegExp;
  }[] = [
    {
      wrong: 'an unknown request',
      layers: {
        makeReplicatedKvServer: replicatedKvServer({
          ...replicatedServerPorts,
          submit: (own, request) => throughTheLog(own, { ...request, op: 'increment' as 'get' }),
        }),
      },
      verdict: 'crash',
      says: /of s\d fails at index 1 on \{"op":"increment","key":"k".*\}: unknown operation/,
    },
    {
      wrong: 'a value that is not a request',
      layers: {
        makeReplicatedKvServer: replicatedKvServer({
          ...replicatedServerPorts,
          submit: (own) => throughTheLog(own, undefined),
        }),
      },
      verdict: 'crash',
      says: /the state machine of s\d fails at index 1 on nothing: /,
    },
    {
      wrong: 'a state machine that throws',
      layers: onMachine(() =>
        changed((work, n) => {
          if (n === 5) throw new Error('out of memory');
          return work();
        }),
      ),
      verdict: 'crash',
      says: /the state machine of s\d fails at index 6 on \{"op":.*\}: out of memory$/,
    },
    {
      wrong: 'a state machine whose results differ between replicas',
      layers: (() => {
        let machines = 0;
        return onMachine(() => {
          const isOdd = machines++ === 3;
          return changed((work, n) => (isOdd && n === 6 ? { err: 'OK?' } : work()));
        });
      })(),
      verdict: 'violation',
      says: /index 7: s\d applied \{.*\} and returned \{.*\}, but s\d applied \{/,
    },
    ...[0, 150, 299].map((place) => ({
      wrong: `one that answers differently on another replica, ${place} characters on`,
      layers: (() => {
        let machines = 0;
        return onMachine(() => {
          const own = machines++ === 3 ? '!' : '.';
          const more = `${'.'.repeat(place)}${own}${'.'.repeat(300 - place)}`;
          return changed((work) => ({ ...(work() as object), more }));
        });
      })(),
      verdict: 'violation' as const,
      // The failure message must quote the part of the results that differs.
      says: /index 1: s\d applied \{.*\} and returned .*!.*, but s\d applied \{/,
    })),
    {
      wrong: 'a state machine whose long results differ only at the end',
      layers: (() => {
        let machines = 0;
        return onMachine(() => {
          const mark = `${'='.repeat(500)}${machines++}`;
          return changed((work, n) => (n === 6 ? { ...(work() as object), mark } : work()));
        });
      })(),
      verdict: 'violation',
      says: /index 7: .* returned \.\.\.=+\d"\}, but s\d applied \{.* returned \.\.\.=+\d"\}$/,
    },
    {
      wrong: 'a state machine whose result cannot be sent in a message',
      layers: onMachine(() => changed((work, n) => (n === 6 ? { say: () => work() } : work()))),
      verdict: 'crash',
      says: /of s\d fails at index 7 on \{"op":.*\}: a message cannot carry a function$/,
    },
    {
      wrong: 'a state machine that returns a promise',
      layers: onMachine(() => changed(async (work) => work())),
      verdict: 'crash',
      says: /of s\d fails at index 1 on \{"op":.*\}: a message cannot carry a Promise/,
    },
    {
      wrong: 'a state machine that returns nothing',
      layers: onMachine(() => changed((work, n) => (n === 6 ? void work() : work()))),
      verdict: 'violation',
      says: /^s\d applied \{op:.*\} at index 7, but its state machine returned no result$/,
    },
  ];

  test.each(cases)('$wrong', async ({ layers, verdict, says }) => {
    const scenario = registry.scenario('kvraft/basic');
    const { result } = await runScenario(scenario, 1, { layers });

    expect(result).toMatchObject({ verdict });
    expect(result.reason).toMatch(says);
  });
});

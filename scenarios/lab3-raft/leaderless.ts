import { z } from 'zod';
import { fleet } from '../../framework/definitions/define/fleet.ts';
import { settableMs } from '../../framework/definitions/define/phases.ts';
import { defineScenario, type Scenario } from '../../framework/definitions/define/scenario.ts';
import {
  type AppendEntriesArgs,
  makeRaft,
  type Persister,
  raftOf,
  raftPorts,
} from '../../raft/index.ts';
import type { Env } from '../../sim/index.ts';

/**
 * The five servers. As in §9.3 of the paper, their logs differ in length. After the leader has
 * crashed, only the two servers with the longest logs can win an election.
 */
const SERVERS = fleet('s', 5);
const [FIRST] = SERVERS as [string];
/**
 * The ranges of the one-way network latency and of the disk write time, in µs. They were fitted to
 * the paper's curves: about a dozen combinations matched the 150-300 ms curve, and this one was
 * chosen because it also matches the others. So no simulated curve is an independent prediction.
 */
const ONE_WAY_US = [500, 3500] as const;
const WRITE_US = [450, 2000] as const;

/**
 * The heartbeats of one term. `by` contains the servers that received one, and `atMs` is the time
 * at which the third server received its first.
 */
interface Heard {
  readonly by: Set<string>;
  atMs?: number;
}

/**
 * Returns the reference Raft with the paper's timeouts and a fixed log that is never replicated.
 */
function raftFor(
  env: Env,
  entries: number,
  [from, to]: readonly [number, number],
  isCalm: boolean[],
  rules: typeof makeRaft.rules,
) {
  let writtenAt = 0;
  const logged = Array.from({ length: entries }, () => ({ term: 1, command: '' }));
  return raftOf({
    rules,
    ports: {
      ...raftPorts,
      storage: () => ({
        recover: () => ({
          ...{ currentTerm: 1, votedFor: undefined, entries: logged },
          ...{ snapshotIndex: 0, snapshotTerm: 0, snapshot: '' },
        }),
        persist(_changes, _whole, done) {
          const now = env.monotonic();
          writtenAt = Math.max(writtenAt, now) + env.random.between(...WRITE_US) / 1000;
          env.setTimer(writtenAt - now, done);
        },
      }),
      call(_env, peer, method, args, done) {
        if (method !== 'AppendEntries') return raftPorts.call(env, peer, method, args, done);
        peer.request(method, { ...(args as AppendEntriesArgs), entries: [] }, () => {});
      },
      electionTimeoutMs() {
        if (isCalm[0] === true) return env.id === FIRST ? 50 : 1_000_000;
        return env.random.between(from * 1000, to * 1000) / 1000;
      },
      // Sleep until the election deadline with µs precision. Limit each sleep to the minimum
      // election timeout, because a timer reset during the sleep can move the deadline earlier.
      napMs: (leftMs) => Math.max(0.001, Math.min(leftMs, from)),
      heartbeatMs: from / 2,
    },
  });
}

const NO_PERSISTER = {} as Persister;

/** Measures how long a cluster has no leader after a crash. Each run is one trial of Figure 16. */
export const leaderless: Scenario = defineScenario({
  name: 'raft/leaderless',
  lab: 3,
  description:
    "measures the time from a leader's crash to the next leader's heartbeats, as in Figure 16",
  params: z.object({
    from: z.int().min(2).default(150).describe('minimum election timeout, in ms'),
    to: z.int().min(2).default(300).describe('maximum election timeout, in ms'),
    limitMs: settableMs(1, 600_000, 'maximum time to wait for a new leader'),
  }),
  layers: { makeRaft },
  referenceOnlyReason:
    'the scenario replaces the timers and the storage of the reference implementation',
  maxSimMs: 3_600_000,
  plan: () => ({ profile: 'steady', network: { latencyUs: ONE_WAY_US } }),
  setup(t) {
    const { from, to } = t.params;
    const heard = new Map<number, Heard>();
    const isCalm = [true];
    const { rules } = t.declaredLayers().makeRaft;
    t.addNodes(
      SERVERS,
      (env) => {
        const me = SERVERS.indexOf(env.id);
        const peers = SERVERS.map((id) => env.peer(id));
        const make = raftFor(env, SERVERS.length - me, [from, to], isCalm, rules);
        const { handlers } = make(env, peers, me, NO_PERSISTER, () => {});
        const { AppendEntries } = handlers;
        env.serve({
          ...handlers,
          AppendEntries(args: AppendEntriesArgs) {
            isCalm[0] = false;
            const { term } = args;
            const one = heard.get(term) ?? { by: new Set() };
            heard.set(term, one);
            // The cluster has recovered once all followers have received a heartbeat. The followers
            // are all servers except the crashed leader and the new leader.
            if (one.by.add(env.id).size === SERVERS.length - 2) one.atMs ??= t.now();
            return AppendEntries!(args as never);
          },
        });
      },
      { isSynchronous: true },
    );
    return heard;
  },
  async run(t, heard) {
    const { from, limitMs } = t.params;
    // Wait for several heartbeats, then crash the leader at a random point between two of them.
    const random = t.world.streams.stream('crash');
    await t.sleep(5 * from + random.below(from * 500) / 1000);
    const old = Math.max(...heard.keys());
    const crashedMs = t.now();
    t.inject({ id: 'crash', kind: 'crash', node: FIRST, atMs: crashedMs });
    const ledAgainMs = (): number | undefined =>
      [...heard].find(([term, { atMs }]) => term > old && atMs !== undefined)?.[1].atMs;
    const untilMs = crashedMs + limitMs;
    while (ledAgainMs() === undefined && t.now() < untilMs) await t.sleep(from);
    t.count('ms', Math.min(limitMs, (ledAgainMs() ?? untilMs) - crashedMs));
  },
});

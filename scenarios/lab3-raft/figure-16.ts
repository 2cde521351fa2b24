import { z } from 'zod';
import type { Figure, FigureCurve } from '../../harness/define/figure.ts';
import { fleet } from '../../harness/define/fleet.ts';
import { settableMs } from '../../harness/define/phases.ts';
import { defineScenario, type Scenario } from '../../harness/define/scenario.ts';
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
  onlyOurs: 'the scenario replaces the timers and the storage of the reference implementation',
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

/**
 * The allowed relative deviation from the paper for the narrowest election timeout ranges. It is
 * larger than the default, because these curves depend more on the paper's hardware.
 */
const TOLERANCE: Readonly<Record<string, FigureCurve['tolerance']>> = {
  '150-151': [0.5, 1],
  '150-155': 0.25,
};

const NOISE =
  'with almost no randomness in the timeout, timing noise ends a series of split votes, and the ' +
  "noise of the paper's machines is unknown";

/**
 * The percentiles that are plotted for each curve. For each election timeout range, `PAPER` lists
 * the paper's time without a leader at these percentiles, in ms.
 */
const SHARES = [1, 5, 10, 20, 30, 40, 50, 60, 70, 80, 90, 95, 99];
const PAPER: Readonly<Record<string, readonly number[]>> = {
  '150-151': [
    113.9, 287.1, 434.4, 689.2, 849.1, 1020.6, 1198.6, 1475.2, 1779.0, 2237.8, 3132.3, 4006.9,
    6012.6,
  ],
  '150-155': [
    93.1, 106.4, 119.2, 143.1, 243.8, 266.9, 287.3, 308.1, 419.5, 453.0, 609.4, 763.7, 1242.2,
  ],
  '150-175': [
    89.5, 101.9, 106.8, 116.0, 124.4, 133.1, 141.1, 150.2, 159.7, 172.6, 291.2, 313.5, 466.8,
  ],
  '150-200': [
    94.1, 104.3, 110.5, 119.7, 129.1, 138.1, 146.5, 153.9, 162.2, 172.4, 193.5, 296.2, 352.0,
  ],
  '150-300': [
    103.3, 114.8, 124.7, 138.2, 148.5, 159.7, 171.3, 184.8, 199.6, 216.8, 244.3, 265.2, 414.6,
  ],
  '12-24': [16.7, 18.5, 19.7, 22.9, 25.8, 27.9, 30.0, 32.8, 39.1, 44.6, 53.0, 66.8, 86.9],
  '25-50': [25.3, 28.9, 30.6, 33.8, 36.8, 39.7, 43.0, 46.3, 50.4, 55.2, 73.7, 83.2, 118.9],
  '50-100': [39.1, 44.1, 47.5, 54.0, 58.5, 62.1, 66.7, 70.9, 76.6, 83.9, 95.8, 119.8, 168.9],
  '100-200': [
    68.9, 77.7, 85.2, 95.5, 104.7, 110.9, 120.2, 128.9, 139.7, 152.3, 165.5, 182.5, 277.1,
  ],
};

/**
 * Reproduces Figure 16 of the Raft paper. The network latency and the disk write time were fitted
 * to that figure; see {@link ONE_WAY_US}.
 */
export const figure16: Figure = {
  name: '16',
  title: 'Time without a leader after a crash, by election timeout range',
  takeaway:
    'A few milliseconds of randomness in the election timeout are enough to avoid repeated ' +
    'split votes, and a shorter timeout then replaces a leader sooner.',
  source: 'Ongaro and Ousterhout 2014, Figure 16 (values extracted from the vector graphics)',
  kind: 'calibrated',
  calibratedOn: 'all curves: the network latency and the disk write time were fitted to them',
  brokenBy: 'R11',
  scenario: leaderless.name,
  measure: 'ms',
  axes: { x: '% of the trials', y: 'time without a leader (ms)' },
  runs: 1000,
  panels: [
    {
      title: 'More randomness',
      curves: [150, 151, 155, 175, 200, 300].map((to) => `150-${to} ms`),
    },
    {
      title: 'Shorter timeouts',
      curves: [12, 25, 50, 100, 150].map((from) => `${from}-${2 * from} ms`),
    },
  ],
  curves: [
    // With a fixed timeout, only timing noise ends a series of split votes, and the noise of the
    // paper's machines is unknown. This curve therefore has a wide tolerance, whose lower end is a
    // median of 10 s.
    {
      name: '150-150 ms',
      set: { from: 150, to: 150, limitMs: 60_000 },
      tolerance: [0.757, 0.5],
      mismatch: NOISE,
      judged: [50],
      runs: 100,
      points: [
        [10, 19_968.9],
        [30, 31_993],
        [50, 41_103.9],
      ],
    },
    ...Object.entries(PAPER).map(([name, times]): FigureCurve => {
      const [from, to] = name.split('-').map(Number) as [number, number];
      return {
        name: `${name} ms`,
        set: { from, to },
        tolerance: TOLERANCE[name] ?? 0.1,
        mismatch: name === '150-151' ? NOISE : undefined,
        judged: [50, 90],
        points: SHARES.map((share, i) => [share, times[i]!]),
      };
    }),
  ],
};

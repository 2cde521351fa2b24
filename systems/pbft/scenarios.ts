/** The PBFT scenarios, other than the fault-injection scenarios that every system gets. */
import {
  type ClientLoad,
  type ClientPlan,
  type DrawStream,
  drawTextClients,
  healToLan,
  type SystemParams,
  type SystemScenario,
} from '../../framework/authoring/index.ts';
import type { FaultAction } from '../../sim/index.ts';
import { type GroupParams, type PbftObserver, replicasOf } from './cluster.ts';
import type { PbftEvent } from './contract.ts';
import { type Lie, LIES } from './liar.ts';
import type { PbftLayers } from './reference.ts';
import { withOptionalFaults } from '../parts/optional-faults.ts';

type Params = SystemParams<GroupParams, ClientLoad>;
export type PbftScenario = SystemScenario<Params, PbftLayers, PbftObserver, PbftEvent>;

/**
 * Fills in the defaults that PBFT's scenarios share. After the period of injected faults, the
 * network becomes fast and reliable, but the Byzantine replicas keep misbehaving.
 */
function pbft(scenario: PbftScenario): PbftScenario {
  return { run: healToLan, ...scenario };
}

/**
 * Randomly picks `count` replicas to be Byzantine, and gives each a random subset of the behaviours
 * in `lies`. Each behaviour is stored like a client operation, so that minimizing a failing run can
 * remove the behaviours that the failure does not need.
 */
export function drawLiars(
  stream: DrawStream,
  { f }: GroupParams,
  lies: readonly Lie[] = LIES,
  count: number = f,
): ClientPlan[] {
  const random = stream('liars');
  return random
    .shuffle(replicasOf(f))
    .slice(0, count)
    .map((id) => {
      const chosen = random.shuffle(lies).slice(random.below(lies.length));
      return { id, settings: {}, intents: chosen.map((op) => ({ op })) };
    });
}

const chaos: PbftScenario = {
  name: 'pbft/chaos',
  description: 'f replicas are Byzantine, while other replicas crash and the network fails',
  run: healToLan,
};

const quiet = pbft({
  name: 'pbft/quiet',
  description: 'one client sends one request, without any faults or Byzantine replicas',
  defaults: { clients: 1, operations: 1, keys: 1 },
  plan: () => ({ profile: 'steady' }),
});

/**
 * Forces repeated view changes. A request needs five message delays, and this scenario's network is
 * so slow that they add up to more than the 15 ms view-change timeout.
 */
const viewChanges = pbft({
  name: 'pbft/view-changes',
  description:
    'views time out before any request executes, and a Byzantine replica falsifies its ' +
    'view-change messages',
  defaults: { timeoutMs: 15 },
  plan: (stream, params) => ({
    profile: stream('network').pick(['madsim', 'vopr']),
    clients: [
      ...drawTextClients(stream, params),
      ...drawLiars(stream, params, ['stale', 'two-faced']),
    ],
  }),
});

/**
 * The Byzantine replica r1 repeatedly becomes primary just after another replica has missed a
 * committed request.
 */
const lyingSuccessor = pbft(
  withOptionalFaults({
    name: 'pbft/lying-successor',
    description:
      'one primary after another is cut off, and the Byzantine replica r1 lies about which ' +
      'requests have prepared',
    defaults: { timeoutMs: 40 },
    plan(stream, params) {
      const random = stream('faults');
      const honest = replicasOf(params.f).filter((id) => id !== 'r1');
      return {
        profile: 'lan',
        clients: [
          ...drawTextClients(stream, params),
          { id: 'r1', settings: {}, intents: [{ op: 'stale' }] },
        ],
        faults: Array.from({ length: 16 }, (_, i): FaultAction[] => {
          const atMs = 100 * (i + 1) + random.below(50);
          const [from, to] = [honest[i % honest.length]!, honest[(i + 2) % honest.length]!];
          return [
            { id: `deaf${i}`, kind: 'cut', atMs: atMs - 20, untilMs: atMs + 40, to },
            { id: `mute${i}`, kind: 'cut', atMs, untilMs: atMs + 90, from },
          ];
        }).flat(),
      };
    },
  }),
);

/** Each replica in turn receives nothing for a while, and then needs a state transfer. */
const behind = pbft({
  name: 'pbft/behind',
  description:
    'replicas that were cut off catch up, while a Byzantine replica offers them forged snapshots',
  plan: (stream, params) => ({
    profile: 'lan',
    clients: [...drawTextClients(stream, params), ...drawLiars(stream, params, ['stale'])],
    faults: replicasOf(params.f).map((to, i): FaultAction => {
      const atMs = 50 + 300 * i;
      return { id: `deaf ${to}`, kind: 'cut', atMs, untilMs: atMs + 250, to };
    }),
  }),
});

/**
 * Maps each crash point (a named place in the replica's code) to a limit N. A replica crashes the
 * nth time that it reaches the point, where n is random and at most N.
 */
const POINTS = {
  'replica:before-save': 40,
  'replica:before-view': 3,
  'replica:after-prepared': 40,
  'replica:before-commit': 40,
  'primary:before-new-view': 1,
};

const crashPoints = pbft(
  withOptionalFaults({
    name: 'pbft/crash-points',
    description: 'replicas crash at the named crash points, and recover from their disks',
    // Exclude this scenario from grading. A user's implementation is not required to call
    // `env.point`, and without those calls the scenario would not reach its minimum number of
    // crashes.
    isGraded: false,
    atLeast: { operations: 75, crashes: 5 },
    plan(stream, params) {
      const liars = drawLiars(stream, params, LIES);
      const crashes = Object.entries(POINTS).flatMap(([point, last]) =>
        replicasOf(params.f).map((node): FaultAction => {
          const random = stream(`${point} of ${node}`);
          const nth = random.between(1, last);
          const downMs = random.between(1, 300);
          return { id: `${node} ${point}`, kind: 'crash-point', node, point, nth, atMs: 0, downMs };
        }),
      );
      // A replica that loses its disk counts as faulty. To stay within f faults, wipe only the
      // disks of replicas that are already Byzantine.
      const node = liars.map(({ id }) => id);
      const wipe = {
        id: 'wiped',
        kind: 'crash',
        node,
        atMs: 500,
        untilMs: 510,
        wipe: true,
      } as const;
      return {
        profile: 'madsim',
        clients: [...drawTextClients(stream, params), ...liars],
        faults: [...crashes, wipe],
      };
    },
  }),
);

const twoFaced = pbft({
  name: 'pbft/two-faced',
  description:
    'the first primary assigns one sequence number to two requests, and the backups replace it',
  plan: (stream, params) => ({
    profile: 'steady',
    clients: [
      ...drawTextClients(stream, params),
      { id: 'r0', settings: {}, intents: [{ op: 'two-faced' }] },
    ],
  }),
});

/**
 * One backup receives the pre-prepares in time, but receives either the prepares or the commits
 * only after its view-change timer has expired.
 */
const lateVotes = pbft({
  name: 'pbft/late-votes',
  description: "a backup's prepares or commits arrive after it has started a view change",
  // Avoid checkpoints, because a stable checkpoint would discard the log entries that the late
  // votes refer to. Use few operations, because each new request restarts the backup's view-change
  // timer, which must expire.
  defaults: { checkpointEvery: 1000, operations: 3 },
  plan(stream, { f, timeoutMs }) {
    const random = stream('faults');
    const to = random.pick(replicasOf(f).slice(1));
    const types = [random.pick(['prepare', 'commit'])];
    const atMs = random.between(0, 20);
    return {
      faults: [{ id: 'late', kind: 'clog', to, types, atMs, untilMs: atMs + 3 * timeoutMs }],
    };
  },
});

const shortTimeout = pbft({
  name: 'pbft/short-timeout',
  description:
    'every message takes longer than the initial view-change timeout, so the timeout must grow',
  defaults: { timeoutMs: 15, clients: 1, operations: 2, keys: 1, convergeMs: 10_000 },
  plan: () => ({ network: { latencyUs: [20_000, 20_000] } }),
  run: (_, cluster) => cluster.healAndFinish(0),
});

const conspiracy = pbft({
  name: 'pbft/one-liar-too-many',
  description: 'f + 1 replicas are Byzantine, so two requests get the same sequence number',
  expect: 'violation',
  atLeast: {},
  plan: (stream, params) => ({
    profile: 'lan',
    clients: [
      ...drawTextClients(stream, params),
      ...drawLiars(stream, params, ['two-faced'], params.f + 1),
    ],
  }),
});

/**
 * With a short timeout and frequent checkpoints, the derived lies also reach view changes and state
 * transfers, which are rare in the standard scenario.
 */
const derivedViewChanges: PbftScenario = {
  name: 'pbft/derived-view-changes',
  basedOn: 'pbft/derived-lies',
  description: 'lies are derived from the messages of frequent view changes and checkpoints',
  defaults: { timeoutMs: 8, repeatMs: 10, checkpointEvery: 2, operations: 8, chaosMs: 600 },
};

export const scenarios: readonly PbftScenario[] = [
  chaos,
  derivedViewChanges,
  quiet,
  viewChanges,
  lyingSuccessor,
  behind,
  crashPoints,
  twoFaced,
  lateVotes,
  shortTimeout,
  conspiracy,
];

/** ZooKeeper's own scenarios, which add to those that `defineSystem` generates for every system. */
import { z } from 'zod';
import {
  type ChaosPlan,
  type ClientLoad,
  type ClientPlan,
  drawClients,
  drawTextClients,
  drawTexts,
  type DrawStream,
  fleet,
  planChaos,
  stringWorkload,
  type SystemParams,
  type SystemScenario,
  type Tester,
} from '../../framework/authoring/index.ts';
import type { FaultAction } from '../../sim/index.ts';
import { crashPoints } from './contract.ts';
import type { ZooKeeperObserver } from './invariants.ts';
import { LockingClient, LOSER } from './lock-workload.ts';
import type { ZooKeeperLayers } from './reference.ts';
import type { AppliedEvent } from './replica.ts';
import { addIdleReader, addLockQueue, addMissingNodeWatcher } from './scripts.ts';
import { connect, type EnsembleParams } from './session-checker.ts';
import { configurationWorkload, textClient, treeWorkload } from './workloads.ts';
import { withOptionalFaults } from '../parts/optional-faults.ts';

type Params = SystemParams<EnsembleParams, ClientLoad>;
export type ZooKeeperScenario = SystemScenario<
  Params,
  ZooKeeperLayers,
  ZooKeeperObserver,
  AppliedEvent
>;

/**
 * The network profiles of the random-fault scenarios, and the faults aimed at the current leader.
 */
export const chaosSettings: Pick<ChaosPlan, 'profiles' | 'aimed'> = {
  profiles: ['lan', 'madsim'],
  aimed: [
    {
      name: 'leader',
      node: { select: 'leader' },
      kinds: ['crash', 'pause', 'off'],
      counts: [0, 1, 2],
      lastingMs: [1, 600],
    },
  ],
};

/**
 * Lets the followers lag behind the leader. Otherwise a follower is stale only for the time of one
 * message. The delay must stay below the timeout of an RPC.
 */
export const laggingFollowers: FaultAction = {
  id: 'lagging followers',
  kind: 'delay',
  types: ['AppendEntries'],
  extraMs: [0, 40],
  atMs: 0,
};

/** Generates a plan of random faults for the given clients, and adds `faults` to it. */
function planChaosWith(
  stream: DrawStream,
  params: Params,
  clients: readonly ClientPlan[],
  faults: readonly FaultAction[],
): ReturnType<typeof planChaos> {
  const servers = fleet('s', params.servers);
  return planChaos(stream, params, { ...chaosSettings, clients, servers, faults });
}

/** Removes the parameter `locks` from a scenario that replaces the clients of `zookeeper/chaos`. */
const withOwnClients = { params: {} };

const readsWithoutSync: ZooKeeperScenario['clientSide'] = {
  workload: stringWorkload(),
  client: (env, context) => textClient(env, connect(env, context), false),
};

const lockingClients: ZooKeeperScenario['clientSide'] = {
  workload: stringWorkload(),
  client: (env, context) => new LockingClient(env, context),
};

/**
 * Returns a fault that crashes `LOSER`, a client that takes the lock and never releases it. Other
 * clients can then get the lock only after the crashed client's session has expired.
 */
function crashLoser(atMs: number): FaultAction {
  return { id: 'lost client', kind: 'crash', node: LOSER, atMs };
}

/** Returns a time by which an idle client's session would have expired without its pings. */
const idleUntilMs = ({ sessionMs }: Params): number => 2000 + 3 * sessionMs;

const trees: ZooKeeperScenario = {
  name: 'zookeeper/trees',
  basedOn: 'zookeeper/chaos',
  ...withOwnClients,
  description: 'clients create, watch and delete random znodes, while leaders are deposed',
  defaults: { operations: 60 },
  clientSide: { workload: treeWorkload, client: connect },
  plan(stream, params) {
    // Depose leaders repeatedly, to test that a re-elected leader does not expire sessions based on
    // the times that it recorded in an earlier term.
    const deposals = [900, 1900, 2900].map((atMs): FaultAction => {
      const between = [{ select: 'leader' }] as const;
      return { id: `deposed ${atMs}`, kind: 'cut', between, atMs, untilMs: atMs + 400 };
    });
    return planChaosWith(stream, params, treeWorkload.drawClients(stream, params), deposals);
  },
};

/**
 * Plans the group membership of §2.4. A member with an ephemeral znode is cut off until its
 * session expires, which must trigger the watch of a client that keeps listing the group.
 */
function planGroupMembership({ sessionMs }: Params): { clients: ClientPlan[]; fault: FaultAction } {
  // The member joins after the first election.
  const atMs = 2000;
  const untilMs = atMs + 3 * sessionMs;
  const join = [
    { op: 'exists', key: '/group', thinkMs: atMs / 2 },
    { op: 'create', key: '/group', thinkMs: 0 },
    { op: 'create ephemeral', key: '/group/member', thinkMs: 0 },
  ];
  const list = { op: 'getChildren', key: '/group', thinkMs: Math.ceil(untilMs / 10) };
  return {
    clients: [
      { id: 'member', settings: {}, intents: join },
      { id: 'watcher', settings: {}, intents: Array.from({ length: 11 }, () => list) },
    ],
    fault: { id: 'away member', kind: 'cut', between: ['member'], atMs, untilMs },
  };
}

const expiredSession: ZooKeeperScenario = {
  name: 'zookeeper/expired-session',
  description: 'clients are paused or cut off until their sessions expire, and then continue',
  defaults: { clients: 3, thinkMs: 150 },
  atLeast: { 'expired sessions': 1 },
  clientSide: { workload: treeWorkload, client: connect },
  plan(stream, params) {
    const { clients, sessionMs, warmUpMs } = params;
    const random = stream('faults');
    const faults = fleet('c', clients).map((node): FaultAction => {
      const atMs = warmUpMs + random.below(sessionMs);
      const untilMs = atMs + random.between(sessionMs, 3 * sessionMs);
      const away = { id: `away ${node}`, atMs, untilMs };
      return random.pick<FaultAction>([
        { ...away, kind: 'pause', node },
        { ...away, kind: 'cut', between: [node] },
        { ...away, kind: 'clog', from: node },
      ]);
    });
    const group = planGroupMembership(params);
    return {
      clients: [...treeWorkload.drawClients(stream, params), ...group.clients],
      faults: [...faults, group.fault],
    };
  },
};

const locks: ZooKeeperScenario = {
  name: 'zookeeper/locks',
  basedOn: 'zookeeper/chaos',
  ...withOwnClients,
  description: 'clients update an external store under a lock, with a fencing token',
  defaults: { operations: 10 },
  layers: { lockedStore: 'fenced' },
  isGraded: true,
  clientSide: lockingClients,
  plan(stream, params) {
    // Pause c0 for two session timeouts, so that its session expires while it holds the lock or
    // waits for it.
    const atMs = stream('pause').between(600, 1200);
    const untilMs = atMs + 2 * params.sessionMs;
    const pause = { id: 'long pause', kind: 'pause', node: 'c0', atMs, untilMs } as const;
    // Crash servers between applying a write and replying, so that a client does not know whether
    // it has joined the lock's queue.
    const crashes = [700, 1000].map((fromMs): FaultAction => {
      const where = { node: fleet('s', params.servers), point: 'server:applied-before-reply' };
      return {
        id: `unanswered ${fromMs}`,
        kind: 'crash-point',
        ...where,
        atMs: fromMs,
        downMs: 100,
      };
    });
    const faults = [pause, crashLoser(1700), ...crashes];
    return planChaosWith(stream, params, drawTextClients(stream, params), faults);
  },
};

const configuration: ZooKeeperScenario = withOptionalFaults({
  name: 'zookeeper/configuration',
  description:
    'leaders crash while a client updates a multi-znode configuration with pipelined writes',
  // A server with a clogged link to the leader must keep its clients, to forward late writes.
  defaults: { dropsIsolated: false },
  atLeast: { crashes: 3 },
  clientSide: { workload: configurationWorkload, client: connect },
  plan(stream, params) {
    const servers = fleet('s', params.servers);
    const faults = [300, 1300, 2300].map((fromMs): FaultAction => {
      const atMs = fromMs + stream(`crash ${fromMs}`).between(0, 300);
      const node = { select: 'leader' };
      return { id: `leader at ${fromMs}`, kind: 'crash', node, atMs, untilMs: atMs + 200 };
    });
    // Delay the writes that servers forward to the leader, so that some arrive after their client
    // has switched to another server.
    for (const from of servers) {
      const atMs = stream(`late from ${from}`).between(500, 3000);
      const to = servers.filter((other) => other !== from);
      const untilMs = atMs + params.sessionMs;
      faults.push({ id: `late from ${from}`, kind: 'clog', from, to, atMs, untilMs });
    }
    for (const point of crashPoints) {
      const nth = stream(point).between(1, 300);
      faults.push({
        id: point,
        kind: 'crash-point',
        node: servers,
        point,
        nth,
        atMs: 0,
        downMs: 100,
      });
    }
    // A read is quicker than a write, so the readers need more operations to outlast the writer.
    const clients = configurationWorkload.drawClients(stream, params).map((client, i) => {
      const { intents } = client;
      return i === 0 ? client : { ...client, intents: [...intents, ...intents] };
    });
    return { faults, clients };
  },
});

const cutOff: ZooKeeperScenario = {
  name: 'zookeeper/cut-off',
  description: 'one server is partitioned and falls behind, and crashes make clients switch to it',
  atLeast: { crashes: 2 },
  clientSide: readsWithoutSync,
  checks: [],
  plan(stream, params) {
    const [alone, ...others] = fleet('s', params.servers).toReversed();
    // Start the partition at 1000 ms, when a leader has been elected and all clients have sessions.
    const cut = { kind: 'cut', atMs: 1000, untilMs: 5000 } as const;
    const faults = others.flatMap((other, i): FaultAction[] => {
      const atMs = 1300 + 900 * i;
      return [
        { ...cut, id: `to ${other}`, from: alone!, to: other },
        { ...cut, id: `from ${other}`, from: other, to: alone! },
        { id: `crash ${other}`, kind: 'crash', node: other, atMs, untilMs: atMs + 50 },
      ];
    });
    const operations = 2 * params.operations;
    return { clients: drawTextClients(stream, { ...params, operations }), faults };
  },
};

const quiet: ZooKeeperScenario = {
  name: 'zookeeper/quiet',
  description: 'one client appends and reads without sync, and nothing fails',
  defaults: { clients: 1, keys: 1, operations: 30, thinkMs: 150, chaosMs: 4000 },
  clientSide: readsWithoutSync,
  checks: [],
  plan: () => ({ profile: 'steady' }),
  run: (_, cluster) => cluster.healAndFinish(),
};

const watches: ZooKeeperScenario = {
  name: 'zookeeper/watches',
  description: 'a client watches znodes that do not exist yet, and others queue for a lock',
  checks: [],
  plan: () => ({ clients: [] }),
  async run(t, { observer }) {
    addMissingNodeWatcher({ t, observer });
    addLockQueue({ t, observer });
    await expectScriptsDone(t);
  },
};

const localReads: ZooKeeperScenario = {
  name: 'zookeeper/local-reads',
  description:
    'an idle client keeps its session, and can read while no two servers can communicate',
  checks: [],
  plan(_, params) {
    const groups = fleet('s', params.servers).map((server) => [server]);
    const atMs = idleUntilMs(params);
    return { clients: [], faults: [{ id: 'apart', kind: 'partition', groups, atMs }] };
  },
  async run(t, { observer }) {
    addIdleReader({ t, observer }, idleUntilMs(t.params));
    await expectScriptsDone(t, idleUntilMs(t.params));
  },
};

/** Asserts that all scripted clients have finished within `idleMs + convergeMs` ms. */
async function expectScriptsDone(
  t: Tester<Params, ZooKeeperLayers>,
  idleMs: number = 0,
): Promise<void> {
  const ms = idleMs + t.params.convergeMs;
  await t.expectDone('all clients finish after the faults have ended', ms, t.clientsDone(), () => {
    return `a client is still waiting for a reply or a watch event after ${ms} ms`;
  });
}

const plainReads: ZooKeeperScenario = {
  name: 'zookeeper/plain-reads',
  description: 'reads without sync are not linearizable, because followers lag',
  expect: 'violation',
  // Use many clients. Each picks a server at random, and a stale read occurs only if a reader's
  // server lags behind another client's server.
  defaults: { clients: 24, keys: 1, operations: 20, thinkMs: 200 },
  clientSide: readsWithoutSync,
  plan: (stream, params) => ({
    // A quarter of the clients write. A reader that also wrote would wait for its server to catch
    // up, and would then miss the stale state.
    clients: drawClients(stream, params.clients, (random, i) =>
      drawTexts(random, [i % 4 === 0 ? 'append' : 'get'], params),
    ),
    faults: [laggingFollowers],
  }),
};

const pausedHolder: ZooKeeperScenario = withOptionalFaults({
  name: 'zookeeper/paused-holder',
  description:
    'without fencing, a lock holder that pauses until its session expires overwrites newer data',
  expect: 'violation',
  layers: { lockedStore: 'unfenced' },
  clientSide: lockingClients,
  plan(stream, params) {
    // Schedule many pauses, because each one takes effect only if a client holds the lock at that
    // moment.
    const pauses = Array.from({ length: 50 }, (_, i): FaultAction => {
      const atMs = 600 + 53 * i;
      const untilMs = atMs + 2 * params.sessionMs;
      return { id: `pause at ${atMs}`, kind: 'pause', node: { select: 'holder' }, atMs, untilMs };
    });
    const work = { ...params, keys: 1, thinkMs: 1, operations: 30 };
    return { clients: drawTextClients(stream, work), faults: [...pauses, crashLoser(1)] };
  },
});

export const scenarios: readonly ZooKeeperScenario[] = [
  {
    name: 'zookeeper/chaos',
    atLeast: { 'under faults': 2 },
    params: {
      locks: z
        .boolean()
        .default(false)
        .describe(
          'let the clients use an external store under a lock, with a fencing token; faults can ' +
            'then name the role holder',
        ),
    },
  },
  quiet,
  trees,
  expiredSession,
  locks,
  configuration,
  cutOff,
  watches,
  localReads,
  plainReads,
  pausedHolder,
];

/** The recipes of §2.3 and §2.4, by the start of their standard scenarios' names. */
export const variants: Readonly<Record<string, Omit<ZooKeeperScenario, 'name'>>> = {
  'zookeeper/locks-': {
    ...withOwnClients,
    layers: { lockedStore: 'fenced', hasLostHolder: false },
    clientSide: lockingClients,
    defaults: { operations: 6 },
  },
  'zookeeper/configuration-': {
    ...withOwnClients,
    clientSide: { workload: configurationWorkload, client: connect },
    // The writer also pauses within its operations, so its pauses alone can outlast the faults.
    defaults: { operations: 6, convergeMs: 120_000 },
  },
};

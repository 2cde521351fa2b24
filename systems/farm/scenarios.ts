/** The FaRM-specific scenarios. `defineSystem` adds the standard ones. */
import {
  type ClientLoad,
  crashAtEach,
  drawBankClients,
  type DrawStream,
  fleet,
  type Intent,
  repeatingClient,
  seen,
  type SystemParams,
  type SystemScenario,
  tellCrashes,
  Traffic,
  transfer,
} from '../../framework/authoring/index.ts';
import { oneRunIn } from '../../framework/definitions/judge/probes.ts';
import type { FaultAction } from '../../sim/index.ts';
import { type ClusterParams, connectToSurvivor, layoutOf, outagesOf } from './cluster.ts';
import {
  expectAllReturned,
  expectCommitOrder,
  expectOnlyLocked,
  expectStored,
  recordCommits,
} from './commit-order.ts';
import {
  coordinatorCrashPoints,
  type FarmEvent,
  type LockReply,
  primary,
  type WriteRecord,
} from './contract.ts';
import { initialReplicasOf, type Layout } from './manager.ts';
import { expectRecovered, type FarmObserver } from './observer.ts';
import type { FarmLayers } from './reference.ts';
import { SLOW_CPU } from './server.ts';
import { withOptionalFaults } from '../parts/optional-faults.ts';

type Params = SystemParams<ClusterParams, ClientLoad>;
type FarmScenario = SystemScenario<Params, FarmLayers, FarmObserver, FarmEvent>;
type Plan = ReturnType<NonNullable<FarmScenario['plan']>>;

/** The crash points of a machine: those of its coordinator, and those of its regions. */
export const crashPoints: readonly string[] = [
  ...coordinatorCrashPoints,
  'primary:applied',
  'primary:opened',
];

/**
 * Reads all accounts, and then asserts that the cluster has recovered. Unlike `farm/chaos`,
 * scenarios that use this function fail if a region has lost all of its replicas.
 */
const run: NonNullable<FarmScenario['run']> = async (t, cluster) => {
  await cluster.audit();
  await expectRecovered(t, cluster.observer);
};

/**
 * The record types that scenarios delay, so that failures interrupt more commits and recoveries.
 */
const SLOW = ['COMMIT-BACKUP', 'COMMIT-PRIMARY', 'TRUNCATE', 'RECOVERY-VOTE', 'COMMIT-RECOVERY'];

/**
 * Faults that make CPUs process log records long after the network card acknowledged them. Each
 * fault takes effect in one run out of four, so the four together affect about two runs in three.
 */
const slowCpus: readonly FaultAction[] = fleet('late', 4).map((id) => ({
  ...{ id, kind: 'buggify', atMs: 0, untilMs: 1000, points: [SLOW_CPU] },
}));

/**
 * Returns the machines to crash: those that `choose` takes from the replicas of each region, but
 * never the last replica of any region.
 */
function victimsOf(
  layout: Layout,
  regions: readonly string[],
  choose: (replicas: readonly string[]) => readonly string[],
): string[] {
  const victims = new Set<string>();
  const isLastReplica = (machine: string): boolean =>
    regions.some((region) => {
      const left = initialReplicasOf(layout, region).filter((other) => !victims.has(other));
      return left.length === 1 && left[0] === machine;
    });
  for (const region of regions) {
    const candidates = choose(initialReplicasOf(layout, region));
    for (const machine of candidates) if (!isLastReplica(machine)) victims.add(machine);
  }
  return [...victims];
}

/**
 * Returns a fault plan in which up to `params.backups` replicas of each region crash, while some
 * types of log record are delayed.
 */
function planFailures(stream: DrawStream, params: Params): Plan {
  const random = stream('failures');
  const delays = SLOW.filter(() => random.chance(1, 2)).map((type): FaultAction => {
    const extraMs: [number, number] = [0, random.pick([50, 500])];
    return { id: type, kind: 'delay', atMs: 0, untilMs: 1500, types: [type], extraMs };
  });
  // Delay the manager's replies, so that machines learn of a new configuration at different times.
  // The delay is at most half a lease, so that no machine loses its lease.
  const extraMs: [number, number] = [0, params.leaseMs / 2];
  delays.push({ id: 'news', kind: 'delay', atMs: 0, types: ['ask.reply'], extraMs });
  // Delay REPLICATE-TX-STATE, so that a primary may crash during recovery before its backups have
  // received its state.
  if (params.backups > 1 && stream('states').chance(1, 2)) {
    const times = { atMs: 0, untilMs: 1500, extraMs: [100, 300] } as const;
    delays.push({ id: 'states', kind: 'delay', ...times, types: ['REPLICATE-TX-STATE'] });
  }
  const layout = layoutOf(params);
  const victims = victimsOf(layout, random.shuffle(layout.regions), (replicas) =>
    random.shuffle(replicas).slice(0, params.backups),
  );
  let nextMs = random.between(50, 400);
  const crashes = victims.map((node): FaultAction => {
    const crash = { id: `crash ${node}`, atMs: nextMs, node };
    const [point, isAtPoint] = [random.pick(crashPoints), random.chance(1, 2)];
    // Choose when the next crash happens: together with the previous crash, before the manager
    // detects that crash, during the recovery, or after the recovery.
    nextMs += random.pick([0, 20, 150, 300]);
    if (!isAtPoint) return { ...crash, kind: 'crash' };
    return { ...crash, kind: 'crash-point', point, downMs: 600 };
  });
  const clients = drawBankClients(stream, { ...params, thinkMs: 5 });
  return { clients, faults: [...delays, ...slowCpus, ...crashes] };
}

/**
 * Plans a run in which replicas crash while slow links delay a commit's records, so that only some
 * of the surviving replicas have those records.
 */
function planHalfKnown(stream: DrawStream, params: Params): Plan {
  const random = stream('failures');
  const layout = layoutOf(params);
  const { machines, regions } = layout;
  // With a delay of 400 ms, records arrive after the manager has detected the crashes.
  const ms = random.pick([40, 80, 400]);
  const slowTypes = random.pick([2, SLOW.length]);
  const times = { atMs: 0, untilMs: 400, extraMs: [ms / 2, ms] } as const;
  const delays = machines.flatMap((from) => {
    const receivers = random.shuffle(machines).slice(0, 3);
    return receivers.map((to): FaultAction => {
      const types = random.shuffle(SLOW).slice(0, slowTypes);
      return { id: `${from}-${to}`, kind: 'delay', ...times, from, to, types };
    });
  });
  const atMs = random.between(40, 120);
  const victims = victimsOf(layout, regions, (replicas) =>
    random.shuffle(replicas).slice(0, random.between(1, params.backups)),
  );
  const crashes = victims.map((node): FaultAction => {
    return { id: node, kind: 'crash', atMs: atMs + random.between(0, 10), node };
  });
  return { faults: [...delays, ...slowCpus, ...crashes] };
}

/**
 * Plans a crash of the primaries while TRUNCATE is delayed on its way to the first region. Recovery
 * then finds committed transactions that one region has truncated, and another has only backed up.
 */
function planHalfTruncated(params: Params): Plan {
  const layout = layoutOf(params);
  const to = initialReplicasOf(layout, 'r0');
  const times = { atMs: 0, untilMs: 400, extraMs: [400, 400] } as const;
  const node = victimsOf(layout, layout.regions, primary);
  return {
    faults: [
      { id: 'TRUNCATE', kind: 'delay', ...times, to, types: ['TRUNCATE'] },
      { id: 'primaries', kind: 'crash', atMs: 100, node },
    ],
  };
}

/**
 * Plans a partition that isolates the primary of `k0` together with an application that keeps
 * reading that key. The other applications continue to write the key.
 */
function planCutOff(stream: DrawStream, params: Params, driftPpm = 0): Plan {
  const layout = layoutOf(params);
  const cutOff = initialReplicasOf(layout, layout.regionOf('k0'))[0]!;
  const random = stream('cut');
  // The reading application pauses once for 700 ms. By the time it resumes, the other machines have
  // switched to a new configuration.
  const pauseAt = driftPpm === 0 ? random.below(120) : Infinity;
  const reads = Array.from({ length: 300 }, (_, i) => {
    return { op: 'read', steps: [{ key: 'k0' }], thinkMs: i === pauseAt ? 700 : 5 };
  });
  const clients = drawBankClients(stream, { ...params, keys: 2 }).map((client, i) =>
    layout.machines[i] === cutOff ? { ...client, intents: reads } : client,
  );
  const inside = [cutOff, clients[layout.machines.indexOf(cutOff)]!.id];
  const all = [...layout.managers, ...layout.machines, ...clients.map(({ id }) => id)];
  const groups = [inside, all.filter((id) => !inside.includes(id))];
  const faults: FaultAction[] = [
    { id: 'cut', kind: 'partition', atMs: 100, groups, untilMs: random.between(1500, 2500) },
  ];
  if (driftPpm !== 0) faults.push({ id: 'slow', kind: 'clock', atMs: 0, node: cutOff, driftPpm });
  return { profile: 'steady', clients, faults };
}

/**
 * Plans the loss of f machines, each at its own time, so that one loss can interrupt the recovery
 * from another.
 */
function planOutage(stream: DrawStream, params: Params, turn = 0): Plan {
  const random = stream('outage');
  const outages = outagesOf(params);
  const isCrash = Math.floor(turn / outages.length) % 2 === 0;
  const faults = outages[turn % outages.length]!.nodes.map((node): FaultAction => {
    const fault = { id: `outage of ${node}`, atMs: random.between(50, 400) };
    return isCrash ? { ...fault, kind: 'crash', node } : { ...fault, kind: 'cut', between: [node] };
  });
  return { faults };
}

/**
 * Plans a crash of all machines while their CPUs lag behind the logs. The machines restart at
 * different times, and the power may fail again while they recover.
 */
function planPowerFailure(stream: DrawStream, params: Params): Plan {
  const random = stream('power');
  const spreadMs = random.pick([0, 10, 2 * params.leaseMs]);
  let atMs = random.between(50, 300);
  const crashes = fleet('failure ', random.between(1, 2)).flatMap((failure) => {
    const backMs = atMs + random.pick([10, 500]);
    const all = fleet('s', params.machines).map((node): FaultAction => {
      const untilMs = backMs + random.between(0, spreadMs);
      return { id: `${failure} of ${node}`, kind: 'crash', node, atMs, untilMs };
    });
    atMs = backMs + spreadMs + random.between(1, 50);
    return all;
  });
  return { faults: [...slowCpus, ...crashes] };
}

/** Moves all writes of a planned transaction to the account `k0`. */
function withWritesToFirstAccount(intent: Intent): Intent {
  const steps = intent['steps'] as { key: string }[];
  return { ...intent, steps: steps.map((step) => ('add' in step ? { ...step, key: 'k0' } : step)) };
}

export const scenarios: readonly FarmScenario[] = [
  // The minimum counts allow for applications that abandon a transaction when their machine fails.
  { name: 'farm/chaos', atLeast: { operations: 80, commits: 80, aborts: 10, recoveries: 1 } },
  { name: 'farm/lasting-faults', atLeast: { operations: 80 } },
  // In these standard scenarios, four applications attempt 30 transactions each. Only 100 must
  // finish, because an application abandons a transaction when its machine fails.
  ...['crash-at-point', 'isolate-role', 'late-duplicates', 'near-timeouts', 'delay-then-cut'].map(
    (kind) => ({
      name: `farm/${kind}`,
      defaults: { operations: 30 },
      atLeast: { operations: 100 },
    }),
  ),
  // Rejoining is not the coordinator's job.
  { name: 'farm/replace-servers', isGraded: false, atLeast: { operations: 80, recoveries: 5 } },
  // With one region, the reader's machine is the primary of everything that it reads.
  { name: 'farm/deposed-server', defaults: { regions: 1, keys: 2, leaseMs: 400 } },
  {
    name: 'farm/quiet',
    description: 'applications transfer money without any faults',
    plan: () => ({ profile: 'steady' }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  // An application abandons its transactions while its machine is lost, so it always finishes. The
  // final audit takes place during the outage, and `expectRecovered` requires it to succeed.
  { name: 'farm/outage', atLeast: { operations: 60 }, plan: planOutage },
  {
    name: 'farm/commit-order',
    description: 'records take different times to arrive, and no step of a commit may come early',
    defaults: { operations: 8, keys: 6 },
    plan: () => ({
      faults: [{ id: 'slow', kind: 'delay', atMs: 0, types: SLOW, extraMs: [0, 8] }],
    }),
    async run(t, cluster) {
      const { observer } = cluster;
      const traffic = recordCommits(t);
      await run(t, cluster);
      expectStored(t, observer);
      // After a change of configuration, recovery commits transactions with records of its own.
      if (observer.membership!.view.epoch > 1) t.count('not checked: the configuration changed');
      else expectCommitOrder(t, observer.layout, traffic);
    },
  },
  {
    name: 'farm/readers',
    description: 'transactions write one account, and must read the others without locking them',
    defaults: { operations: 5 },
    plan: (stream, params) => ({
      clients: drawBankClients(stream, params).map((client) => ({
        ...client,
        intents: client.intents.map(withWritesToFirstAccount),
      })),
    }),
    async run(t, cluster) {
      const traffic = recordCommits(t);
      await cluster.audit();
      expectOnlyLocked(t, traffic, 'k0');
      // An application also abandons its transaction if its machine is removed.
      if (cluster.observer.membership!.view.epoch === 1) expectAllReturned(t);
    },
  },
  {
    name: 'farm/same-version',
    description:
      'two transactions read one object, and the second locks it after the first commits',
    isGraded: false,
    once: true,
    plan: () => ({
      profile: 'steady',
      clients: fleet('c', 2).map((id) =>
        repeatingClient(id, { op: 'write', steps: [{ key: 'k0', add: 1 }], thinkMs: 0 }),
      ),
      faults: [
        { id: 'late', kind: 'delay', atMs: 0, from: 's1', types: ['LOCK'], extraMs: [10, 10] },
      ],
    }),
    async run(t, cluster) {
      const traffic = new Traffic(t);
      await run(t, cluster);
      const contentsOf = <Content>(type: string): Content[] =>
        traffic.messages({ type }).map(({ value }) => (value as { content: Content }).content);
      for (const { tx, isLocked } of contentsOf<LockReply>('LOCK-REPLY')) {
        const { writes } = contentsOf<WriteRecord>('LOCK').find((record) => record.tx === tx)!;
        const reply = isLocked ? 'locked' : 'rejected';
        t.row({
          attempt: tx,
          'version in its LOCK': `${writes[0]!.version}`,
          "primary's reply": reply,
        });
      }
    },
  },
  withOptionalFaults({
    name: 'farm/failures',
    description: 'each region loses one replica, while some records are delayed',
    defaults: { machines: 6, backups: 1, clients: 6, keys: 8, operations: 18 },
    atLeast: { operations: 90, recoveries: 2, crashes: 2 },
    probes: [{ name: 'a crash point was reached', within: oneRunIn(2), seen: seen.crashPoint }],
    plan: planFailures,
    run,
  }),
  {
    name: 'farm/one-by-one',
    basedOn: 'farm/failures',
    description: 'each region loses two replicas, sometimes during an earlier recovery',
    defaults: { machines: 9, backups: 2, clients: 9, operations: 12 },
  },
  withOptionalFaults({
    name: 'farm/half-known',
    description: 'replicas crash while a commit has reached only some replicas of a region',
    defaults: { machines: 6, regions: 2, clients: 6, keys: 8, operations: 4, thinkMs: 0 },
    atLeast: { operations: 20, recoveries: 1, crashes: 2 },
    plan: (stream, params, turn = 0) =>
      turn % 4 === 0 ? planHalfTruncated(params) : planHalfKnown(stream, params),
    run,
  }),
  withOptionalFaults({
    name: 'farm/power-failure',
    description: 'all machines crash at once, and recover from their non-volatile memory',
    isGraded: false, // Keeping the regions and logs is not the coordinator's job.
    defaults: { memory: 'non-volatile', backups: 1, clients: 8, keys: 10, operations: 10 },
    atLeast: { operations: 50, crashes: 5 },
    plan: planPowerFailure,
    run(t, cluster) {
      if (t.params.memory === 'volatile')
        t.refuse(
          'memory: this scenario needs non-volatile, because its crashes would erase every ' +
            'region. To see that, run "farm --crash all@2s..3s"',
        );
      return run(t, cluster);
    },
  }),
  {
    name: 'farm/cut-off',
    isGraded: false, // `farm/deposed-server` covers it.
    description:
      'a primary and its application are cut off, and the application must not read stale data',
    defaults: { leaseMs: 400 },
    plan: (stream, params) => planCutOff(stream, params),
    run,
  },
  {
    name: 'farm/crash-points',
    description: 'a machine crashes at each step of a commit, and a table shows the outcomes',
    // Crashed machines stay away, so that each row shows the recovery from one crash.
    defaults: { machines: 13, regions: 2, backups: 3, rejoins: false },
    plan(_, params) {
      const faults = crashAtEach(fleet('s', params.machines), crashPoints);
      // A primary reaches `primary:opened` only during a recovery, so crash s8 to trigger one.
      const failure = { id: 'failure', kind: 'crash', node: 's8' } as const;
      const atMs = faults.at(-1)!.atMs;
      return { profile: 'steady', clients: [], faults: [...faults, { ...failure, atMs }] };
    },
    async run(t, cluster) {
      const { observer } = cluster;
      const state = () => observer.state();
      await tellCrashes(t, transfer('k0', 'k1'), (env) => connectToSurvivor(env, observer), state);
      await run(t, cluster);
    },
  },
  {
    name: 'farm/slow-clock',
    description:
      "a cut-off primary's clock runs at half speed, so it serves reads after its lease expires",
    expect: 'violation',
    // Use a long lease, so that the other machines have time to write before the lease expires on
    // the cut-off machine's slow clock.
    defaults: { leaseMs: 800 },
    plan: (stream, params) => planCutOff(stream, params, -500_000),
    run,
  },
  {
    name: 'farm/lost-region',
    description: 'all replicas of a region crash at once, which is more than FaRM tolerates',
    expect: 'violation',
    defaults: { operations: 10 },
    plan(_, params) {
      const node = initialReplicasOf(layoutOf(params), 'r0');
      return { faults: [{ id: 'all', kind: 'crash', atMs: 200, node }] };
    },
    run,
  },
];

/** The Grove-specific scenarios. `defineSystem` adds the standard ones. */
import {
  type ClientPlan,
  deposeServers,
  type DrawStream,
  drawClients,
  drawTextClients,
  drawTexts,
  fleet,
  type SystemScenario,
} from '../../framework/authoring/index.ts';
import type { FaultAction } from '../../sim/index.ts';
import { firstMember, lastMember } from '../parts/group-client.ts';
import { crashPoints, type ReplicaEvent } from './contract.ts';
import type { GroveObserver } from './invariants.ts';
import { reconfigure } from './reconfigure.ts';
import type { GroveLayers } from './reference.ts';
import { groupOf, type GroveParams, groveWorkload, serversOf } from './workload.ts';
import { withOptionalFaults } from '../parts/optional-faults.ts';

export type GroveScenario<P = GroveParams> = SystemScenario<
  P,
  GroveLayers,
  GroveObserver,
  ReplicaEvent
>;

/** An administrator that replaces the configuration at 300 ms. */
const ADMINISTRATOR: ClientPlan = {
  id: 'a0',
  settings: {},
  intents: [{ op: 'reconfigure', thinkMs: 300 }],
};

const changes: GroveScenario = withOptionalFaults({
  name: 'grove/changes',
  description: 'epochs change so often that messages and disk writes complete in a later epoch',
  defaults: {
    servers: 2,
    spares: 2,
    leaseMs: 20,
    clockMs: 1,
    silenceMs: 40,
    thinkMs: 10,
    operations: 60,
  },
  atLeast: { crashes: 5 },
  plan(stream, params) {
    const nodes = serversOf(params);
    const random = stream('crashes');
    const crashes = Array.from({ length: 16 }, (_, i): FaultAction => {
      const [id, atMs, downMs] = [`crash${i}`, random.between(50, 2000), random.between(1, 20)];
      const point = random.pick(crashPoints);
      const node = random.pick([...nodes, 'config']);
      if (i % 2 === 0) return { id, kind: 'crash-point', node: nodes, point, atMs, downMs };
      return { id, kind: 'crash', node, atMs, untilMs: atMs + downMs };
    });
    const slowDisks = nodes.map((node): FaultAction => {
      return { id: `slow ${node}`, kind: 'disk-slow', atMs: 0, node, extraMs: [0, 10] };
    });
    return {
      disk: 'lossy',
      // Include a read-only client. It keeps using the old servers after a reconfiguration, because
      // only a failed write would make it look up the new servers.
      clients: groveWorkload.drawClients(stream, params, { hasReader: true }),
      faults: [
        { id: 'twice', kind: 'duplicate', atMs: 0, ppm: 500_000, laterMs: [1, 200] },
        ...slowDisks,
        ...crashes,
      ],
    };
  },
});

/**
 * Plans a run in which a partition isolates the last replica together with a reading client. An
 * administrator then installs a configuration without that replica.
 */
function planCutOff(stream: DrawStream, params: GroveParams, clockErrorMs: number) {
  const clients = drawClients(stream, params.clients, (random, i) => {
    if (i === 0) return drawTexts(random, ['get'], { keys: 1, operations: 500, thinkMs: 5 });
    // Delay the first append until after the partition has started. If the cut-off replica held an
    // uncommitted write, its reads would wait for that write instead of returning.
    const [first, ...others] = drawTexts(random, ['append'], { ...params, keys: 1 });
    return [{ ...first!, thinkMs: 400 }, ...others];
  });
  const [reader, ...writers] = [...clients, ADMINISTRATOR].map(({ id }) => id);
  const [replica, ...others] = fleet('s', params.servers).toReversed();
  const groups = [
    [replica!, reader!],
    [...others, 'config', 'watch', ...writers],
  ];
  const faults: FaultAction[] = [
    // The configuration service must remember the leases that it granted before this crash.
    { id: 'config', kind: 'crash', node: 'config', atMs: 290, untilMs: 292 },
    { id: 'cut', kind: 'partition', atMs: 300, groups },
  ];
  if (clockErrorMs !== 0) {
    faults.push({ id: 'clock', kind: 'clock', atMs: 0, node: replica!, offsetMs: clockErrorMs });
  }
  return { profile: 'steady', clients: [...clients, ADMINISTRATOR], faults };
}

const cutOff: GroveScenario = {
  name: 'grove/cut-off',
  description: "a cut-off replica must stop serving its client's reads before a new epoch starts",
  // With a large clock error, there is a long period in which a node cannot tell whether a lease
  // has expired. Whole operations fit into that period, which exposes incorrect lease checks.
  defaults: { clockMs: 100, silenceMs: 5000, spares: 0 },
  layers: { asked: lastMember },
  isGraded: true,
  plan: (stream, params) => planCutOff(stream, params, 0),
  run: (_, cluster) => cluster.healAndFinish(2000),
};

/** An administrator replaces each victim. The reader uses the primary, unlike in {@link cutOff}. */
const deposedServer: GroveScenario = {
  name: 'grove/deposed-server',
  // Whole operations fit into the time in which a node cannot tell whether a lease has expired.
  defaults: { keys: 1, clockMs: 150, administrators: 0 },
  layers: { asked: firstMember },
  isGraded: true,
  async run(t, cluster) {
    let count = 0;
    await deposeServers(t, {
      alliesOf: () => [],
      startChange({ victim }) {
        const others = serversOf(t.params).filter((id) => id !== victim);
        t.addClient(`admin${count++}`, async (env) => {
          await reconfigure(env, groupOf(t.params), env.random.shuffle(others));
        });
      },
    });
    await cluster.healAndFinish();
  },
};

export const scenarios: readonly GroveScenario[] = [
  // A failed replica stalls all writes, so more clients mean more operations under faults.
  { name: 'grove/chaos', defaults: { clients: 6 } },
  {
    name: 'grove/quiet',
    description: 'clients read and append without any faults',
    defaults: { administrators: 0 },
    plan: () => ({ profile: 'steady' }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  deposedServer,
  changes,
  cutOff,
  {
    name: 'grove/sealed',
    description: 'a sealed backup restarts, and then receives operations from its old primary',
    defaults: { servers: 2, spares: 6, silenceMs: 5000 },
    atLeast: { crashes: 1 },
    plan: (stream, params) => ({
      clients: [...drawTextClients(stream, params), ADMINISTRATOR],
      faults: [
        { id: 'cut', kind: 'cut', atMs: 290, untilMs: 330, between: ['s0', 's1'] },
        { id: 'crash', kind: 'crash', atMs: 320, untilMs: 325, node: 's1' },
      ],
    }),
  },
  {
    name: 'grove/broken-clock',
    basedOn: cutOff.name,
    description:
      "a cut-off replica's clock lags by more than its error bound, so it returns stale data",
    expect: 'violation',
    plan: (stream, params) => planCutOff(stream, params, -1000),
  },
];

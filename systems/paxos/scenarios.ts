/** The Paxos scenarios, other than the fault-injection scenarios that every system gets. */
import {
  type ClientLoad,
  drawClients,
  drawTextClients,
  fleet,
  healToLan,
  type SystemParams,
  type SystemScenario,
} from '../../framework/authoring/index.ts';
import { DEAF_OUTAGE } from '../../framework/authoring/system/outages.ts';
import type { FaultAction } from '../../sim/index.ts';
import { crashPoints } from './contract.ts';
import {
  choiceInvariants,
  type PaxosObserver,
  promiseInvariants,
  type ServerEvent,
} from './invariants.ts';
import { drawLeaderFaults } from './leader-faults.ts';
import { FILLED_GAP } from './leader.ts';
import { type PaxosLayers, paxosLayers } from './reference.ts';
import { BEFORE_DONE } from './store.ts';
import { connectProposer, proposalWorkload, propose, readAtEveryServer } from './workload.ts';
import { drawAttempts, runAttempts } from './handovers.ts';
import { withOptionalFaults } from '../parts/optional-faults.ts';

type PaxosParams = SystemParams<
  {
    readonly servers: number;
    readonly waitMs: number;
    readonly stableLeader: boolean;
  },
  ClientLoad
>;
type PaxosScenario = SystemScenario<PaxosParams, PaxosLayers, PaxosObserver, ServerEvent>;

/** The named places in the Paxos and key/value store code at which a server can be crashed. */
export const serverCrashPoints: readonly string[] = [...crashPoints, BEFORE_DONE];

/** The fields of a scenario in which clients propose single values, without the store. */
const singleValues = {
  layers: { service: 'values' },
  isGraded: true,
  clientSide: {
    workload: proposalWorkload,
    client: (env, { observer }) => connectProposer(env, observer.servers),
  },
  invariants: [...choiceInvariants, ...promiseInvariants],
  run: healToLan,
} satisfies Partial<PaxosScenario>;

/** How long a peer may take to forget an instance that no server needs any more, in ms. */
const FORGET_MS = 2000;

/** The number of instances in one run of `paxos/handovers`. */
const HANDOVER_INSTANCES = 12;

export const scenarios: readonly PaxosScenario[] = [
  { name: 'paxos/chaos', run: healToLan },
  {
    ...singleValues,
    name: 'paxos/handovers',
    allow: ['no-result'],
    description: 'proposers reach only some acceptors, and crash one after the other in mid-round',
    atLeast: { crashes: 3 * HANDOVER_INSTANCES },
    plan: () => ({ profile: 'steady', disk: 'lossy', clients: [] }),
    async run(t, cluster) {
      for (let seq = 0; seq < HANDOVER_INSTANCES; seq++) {
        await runAttempts(t, cluster, seq, drawAttempts(t, cluster.observer.servers));
      }
    },
  },
  {
    ...singleValues,
    name: 'paxos/second-proposer',
    allow: ['no-result'],
    description: 's0 crashes after s0 and s2 have accepted its value, and then s1 proposes another',
    isGraded: false,
    plan: () => ({ profile: 'steady', clients: [] }),
    async run(t, cluster) {
      const value = await runAttempts(t, cluster, 0, [
        { proposer: 's0', unreachable: [], missesAccept: ['s1'], messages: 4 },
        { proposer: 's1', unreachable: ['s0'], missesAccept: [], messages: 6 },
      ]);
      t.row({ instance: '0', chosen: String(value) });
    },
  },
  {
    ...singleValues,
    name: 'paxos/values',
    basedOn: 'paxos/chaos',
    description:
      'clients propose different values under random faults, and must all learn the same value ' +
      'for each instance',
  },
  {
    ...singleValues,
    name: 'paxos/quiet',
    description: 'one client proposes one value at s0, without any faults',
    defaults: { clients: 1, operations: 1 },
    plan(stream, { clients, operations }) {
      const intents = Array.from({ length: operations }, (_, seq) => {
        return { ...propose(seq), server: 's0' };
      });
      return { profile: 'steady', clients: drawClients(stream, clients, () => intents) };
    },
  },
  {
    ...singleValues,
    name: 'paxos/rivals',
    description: 'four servers propose at once, on a network so slow that their rounds overlap',
    // An even number of servers also tests that half of them are not a majority.
    defaults: { servers: 4 },
    plan: (stream, params) => ({
      profile: 'vopr',
      clients: proposalWorkload.drawClients(stream, { ...params, thinkMs: 0 }),
    }),
  },
  withOptionalFaults({
    name: 'paxos/crash-points',
    description: 'every server crashes at every named crash point, and restarts quickly',
    atLeast: { crashes: 3 },
    plan(stream, params) {
      const faults = serverCrashPoints.flatMap((point) =>
        fleet('s', params.servers).map((node): FaultAction => {
          const random = stream(`${point} of ${node}`);
          const nth = random.between(1, 40);
          const downMs = random.between(1, 30);
          return { id: `${node} ${point}`, kind: 'crash-point', node, point, nth, atMs: 0, downMs };
        }),
      );
      const clients = drawTextClients(stream, { ...params, thinkMs: 10 });
      return { profile: 'madsim', clients, faults };
    },
    run: healToLan,
  }),
  {
    name: 'paxos/late',
    description: 'many messages arrive a second time, long after their round has ended',
    plan: (stream, params) => ({
      clients: drawTextClients(stream, { ...params, thinkMs: 10 }),
      faults: [{ id: 'twice', kind: 'duplicate', atMs: 0, ppm: 300_000, laterMs: [1, 300] }],
    }),
    run: healToLan,
  },
  withOptionalFaults({
    name: 'paxos/new-leaders',
    description: 'stable leaders crash, stop hearing, or compete on a slow and lossy network',
    defaults: { stableLeader: true, clients: 6, chaosMs: 15_000 },
    // The contract has no leader, so a sweep of a solution skips this scenario.
    layers: { makePaxosPeer: paxosLayers.makePaxosPeer },
    atLeast: { crashes: 1 },
    probes: [{ name: FILLED_GAP, within: 20 }],
    plan: (stream, params, turn = 0) => ({
      profile: 'lan',
      clients: drawTextClients(stream, { ...params, thinkMs: 10 }),
      faults: drawLeaderFaults(stream, params, turn),
    }),
    run: (t, cluster) =>
      t.plan.faults.some(({ id }) => id === DEAF_OUTAGE)
        ? cluster.finishDuringOutage()
        : healToLan(t, cluster),
  }),
  {
    name: 'paxos/forgetting',
    description: 'peers must discard an instance once every server has called done() for it',
    defaults: { operations: 5 },
    async run(t, cluster) {
      await cluster.healAndFinish(0);
      // A server tells the others which instances it is done with only by piggybacking on its Paxos
      // messages. Read at every server again, so that each one sends such messages.
      await readAtEveryServer(t, cluster.observer, 'second reader');
      await t.sleep(FORGET_MS);
      const { peers, multiPeers } = cluster.observer;
      for (const [id, peer] of [...peers, ...multiPeers]) {
        const status = await t.enter(id, () => peer.status(0).is);
        t.expectInTime(
          'old instances are forgotten',
          (status ?? 'forgotten') === 'forgotten',
          () => {
            return `all servers are done with instance 0, but on ${id} it is still "${status}"`;
          },
        );
      }
    },
  },
  withOptionalFaults({
    ...singleValues,
    name: 'paxos/wipe',
    description:
      'acceptors lose their disks one after the other, so two different values are chosen for ' +
      'one instance',
    expect: 'violation',
    isGraded: false,
    invariants: choiceInvariants,
    plan(stream, params) {
      const clients = drawClients(stream, params.clients, (random) =>
        Array.from({ length: 10 }, () => propose(0, random.between(0, params.thinkMs))),
      );
      const faults = [100, 300, 500].flatMap((fromMs) =>
        fleet('s', params.servers).map((node, i): FaultAction => {
          const atMs = fromMs + 2 * i;
          const id = `wipe ${node} at ${atMs}`;
          return { id, kind: 'crash', wipe: true, node, atMs, untilMs: atMs + 1 };
        }),
      );
      return { clients, faults };
    },
  }),
];

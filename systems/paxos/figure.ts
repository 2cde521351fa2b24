import { z } from 'zod';
import {
  defineScenario,
  type Figure,
  fleet,
  runsReference,
  type Scenario,
  settableMs,
} from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import { compareProposalNumbers, type PaxosPeer } from './contract.ts';
import type { PaxosRules } from './paxos.ts';
import { PaxosObserver } from './invariants.ts';
import { paxosLayers } from './reference.ts';
import { MAX_OPERATIONS } from '../../framework/definitions/define/experiment-support.ts';

/** Every timeout starts a higher round, and no round trip is measured. */
const withoutRetransmission: Partial<PaxosRules> = {
  abandonsRound: () => true,
  prepareRequest: (n) => ({ n }),
  promises: (n, { promised }) => compareProposalNumbers(n, promised) > 0,
};

/** A scenario that measures the requests and rounds needed to agree on a value without faults. */
export const agreement: Scenario = defineScenario({
  name: 'paxos/agreement',
  description: 'counts the requests and rounds until all servers know a value',
  params: z.object({
    servers: z.int().min(2).max(9).default(3).describe('number of servers'),
    proposers: z.int().min(1).max(9).default(1).describe('number of servers that propose at once'),
    instances: z
      .int()
      .min(1)
      .max(MAX_OPERATIONS)
      .default(20)
      .describe('number of Paxos instances to run, one after the other'),
    waitMs: settableMs(1, 40, 'mean delay before a proposer first retries with a higher number'),
  }),
  layers: paxosLayers,
  sizes: ['servers'],
  // With this latency, the two phases of a round take about 20 ms.
  plan: () => ({ profile: 'steady', network: { latencyUs: [4000, 6000] } }),
  setup(t) {
    const observer = new PaxosObserver(t, fleet('s', t.params.servers));
    const { servers, peers } = observer;
    const startPeer = (env: Env): PaxosPeer => {
      const { makePaxosPeer, rules: own } = t.layers(env);
      // The figures study the paper's rounds, and a retry delay that does not adapt to the network.
      const rules = { ...own, ...withoutRetransmission, sharesDecision: false };
      const source = { node: env.id, incarnation: env.incarnation };
      const settings = { servers, waitMs: t.params.waitMs, onLearned: () => {} };
      return makePaxosPeer(env, { ...settings, report: (e) => observer.onEvent(e, source) }, rules);
    };
    const isSynchronous = runsReference(t, paxosLayers);
    t.addNodes(servers, (env) => void peers.set(env.id, startPeer(env)), { isSynchronous });
    return observer;
  },
  async run(t, { servers, peers }) {
    const { instances, proposers } = t.params;
    for (let seq = 0; seq < instances; seq++) {
      for (const server of servers.slice(0, proposers)) {
        await t.enter(server, () => peers.get(server)!.start(seq, server));
      }
      while (servers.some((server) => peers.get(server)!.status(seq).is !== 'decided')) {
        await t.sleep(5);
      }
    }
    const sent = (type: string): number => t.world.network.counters.byType.get(type) ?? 0;
    t.count('calls', (sent('prepare') + sent('accept') + sent('decided')) / instances);
    // Each round starts with one prepare request to every other server.
    t.count('rounds', sent('prepare') / (servers.length - 1) / instances);
  },
});

/**
 * The number of requests per agreement. As in the 6.824 Paxos lab, replies and the requests that a
 * server sends to itself are not counted.
 */
export const calls: Figure = {
  name: 'calls',
  title: 'Requests per agreement',
  takeaway:
    'Without competition, an agreement costs three requests per other server, so its cost grows ' +
    'linearly with the cluster.',
  source:
    'a single proposer sends prepare, accept and decided to each other server; the limit of 45 ' +
    'requests for three proposers is from TestRPCCount in the 2015 Paxos lab of MIT 6.824',
  kind: 'formula',
  brokenBy: 'PX7',
  scenario: agreement.name,
  measure: 'calls',
  axes: { x: 'servers', y: 'requests' },
  vary: 'servers',
  runs: 5,
  curves: [
    {
      name: 'one proposer: 3 (N - 1)',
      set: { proposers: 1, waitMs: 100 },
      tolerance: 0,
      points: [3, 5, 7, 9].map((servers) => [servers, 3 * (servers - 1)] as const),
    },
    { name: 'three proposers: limit', set: { proposers: 3 }, tolerance: [1, 0], points: [[3, 45]] },
  ],
};

/**
 * Shows that a proposer's random retry delay (§2.4) must be longer than a round, or competing
 * proposers keep preempting each other. The paper has no such figure.
 */
export const duel: Figure = {
  name: 'duel',
  title: 'Rounds that two proposers need until one of them succeeds',
  takeaway:
    'Two proposers that retry quickly keep interrupting each other, and a longer random delay ' +
    'lets one of them finish.',
  source:
    'a lower bound of two rounds, because each of the two proposers starts at least one; the ' +
    'paper has no such figure',
  kind: 'bound',
  brokenBy: 'PX7',
  scenario: agreement.name,
  measure: 'rounds',
  axes: { x: 'mean retry delay, ms', y: 'rounds' },
  vary: 'waitMs',
  runs: 10,
  curves: [
    {
      name: 'two proposers',
      set: { proposers: 2 },
      tolerance: 0,
      // Compare only the delays of 80 and 160 ms with the bound. The losing proposer needs 30 ms to
      // learn the chosen value, and with a shorter delay it may start another round before then.
      judged: [80, 160],
      points: [2, 5, 10, 20, 40, 80, 160].map((waitMs) => [waitMs, 2] as const),
    },
  ],
};

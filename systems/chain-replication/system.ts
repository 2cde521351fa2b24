import { z } from 'zod';
import {
  anyOf,
  drawCrashes,
  fleet,
  lastingKinds,
  minorityOf,
  type Pack,
  roles,
  settableMs,
  stringWorkload,
  textsAreLinearizable,
} from '../../framework/authoring/index.ts';
import { maxRenewalMs, boundedDrift } from '../parts/lease.ts';
import { raftDelayLimit } from '../parts/service.ts';
import { GroupClient } from '../parts/group-client.ts';
import { membershipProblem } from '../parts/membership.ts';
import { bugs } from './bugs.ts';
import { crashPoints } from './contract.ts';
import { figure4, throughput } from './figure.ts';
import { ChainObserver, invariants } from './invariants.ts';
import { cutOffTail } from './lesson.ts';
import { chainLayers, craqLayers } from './reference.ts';
import { scenarios } from './scenarios.ts';
import { views } from './view.ts';
import { failureDuringJoin, route, routeHint } from './route.ts';
import { defineCourseSystem } from '../parts/course-system.ts';

/** Servers retransmit an update after this many ms. */
const RETRANSMIT_MS = 100;

export const chainReplication: Pack = defineCourseSystem({
  name: 'chain-replication',
  prefix: 'chain',
  file: 'systems/chain-replication/system.ts',
  ungradedTests: { 'craq/chaos': { seeds: 15 } },
  isBuiltIn: true,
  title: 'Chain replication and CRAQ',
  topic: 'Replication and consensus',
  summary:
    'Replicas form a chain in which writes enter at the head and reads are served by the ' +
    'tail, so that a read sees only what every replica has.',
  params: {
    servers: z.int().min(1).max(20).default(3).describe('number of servers in the chain'),
    masters: z
      .int()
      .min(1)
      .max(7)
      .default(1)
      .describe('number of master nodes; if there are several, they replicate with Raft'),
    leaseMs: settableMs(4, 300, 'how long a server may reply without hearing from the master'),
  },
  sizes: ['servers', 'masters'],
  layers: chainLayers,
  contract: { makeChainServer: ['adopt'] },
  loadFollowsFaults: true,
  workload: stringWorkload(),
  observer({ world, params: { masters, servers, leaseMs } }) {
    const group = {
      masters: fleet('m', masters),
      leaseMs,
      repeatMs: RETRANSMIT_MS,
      checksQuorum: true,
    };
    return new ChainObserver(world, group, fleet('s', servers), { addsMasters: false });
  },
  invariants,
  roles: {
    master: {
      nodes: ({ masters }) => fleet('m', masters),
      start: (env, { observer }) => observer.serve(env),
      isSynchronous: true,
      restricts: { ask: ({ from, content }) => membershipProblem(from, content) },
    },
    server: {
      nodes: ({ servers }) => fleet('s', servers),
      start: (env, { observer, layers, report }) =>
        observer.join(env, (member) => layers.makeChainServer(member, { report }, layers.rules)),
      crashes: 'one-at-a-time',
      crashPoints,
      isSynchronous: true,
    },
  },
  client: (env, { observer, layers }) =>
    new GroupClient(env, observer.group).texts(layers.queried, 'query', 'update'),
  variants: { 'craq/': { layers: craqLayers } },
  clientsRestart: true,
  cluster: {
    assumes: boundedDrift,
    size: 'servers',
    servers: ({ servers }) => fleet('s', servers),
    canLose: (_, { observer }, nodes) => observer.survivors().some((id) => !nodes.includes(id)),
    spares: ({ servers, masters }) => [
      { nodes: fleet('s', servers), count: servers - 1 },
      minorityOf(fleet('m', masters)),
    ],
    delayLimits: ({ leaseMs, masters }) => ({
      // Replicated masters need a second round trip to grant a lease.
      leaseMs: maxRenewalMs(leaseMs) / Math.min(masters, 2),
      ...raftDelayLimit(masters),
    }),
  },
  timeouts: ({ leaseMs }) => ({ lease: leaseMs, retransmit: RETRANSMIT_MS }),
  selectors: {
    head: (_, { observer }) => observer.expendable(0),
    middle: (_, { observer }) => observer.expendable(1),
    tail: (_, { observer }) => observer.expendable(-1),
  },
  // Random faults may crash several servers. That is survivable, because the `head`, `middle` and
  // `tail` selectors never pick the last server that still has the data.
  chaos: (stream, params) => ({
    disks: ['perfect'],
    servers: fleet('s', params.servers),
    others: fleet('m', params.masters),
    kinds: { ...lastingKinds, clock: 1 },
    faults: drawCrashes(stream, params, fleet('s', params.servers), crashPoints, 1),
    aimed: [
      { name: 'crash', node: roles('head', 'middle', 'tail'), counts: [0, 1, 2, 4] },
      { name: 'master', node: { oneOf: fleet('m', params.masters) }, counts: [0, 0, 1, 2] },
    ],
  }),
  unrecoverable: (_, { observer }) => (observer.isStateLost() ? 'every copy was lost' : undefined),
  async afterHealing(t, { observer }) {
    const { servers, leaseMs } = t.params;
    const missing = (): number => servers - observer.survivors().length;
    const allJoin = async (): Promise<void> => {
      while (missing() > 0) await t.sleep(leaseMs);
    };
    await t.expectDone(
      'all servers rejoin the chain after the faults end',
      10 * leaseMs,
      allJoin(),
      () => {
        return `${missing()} of ${servers} servers have not rejoined after ${10 * leaseMs} ms`;
      },
    );
  },
  tolerates: ({ servers }) => [
    ...anyOf(fleet('s', servers), Math.min(1, servers - 1)),
    ...(servers > 2 ? anyOf(fleet('s', servers), servers - 1) : []),
  ],
  scenarios: [...scenarios, route, failureDuringJoin],
  measurements: [throughput],
  bugs,
  hints: [
    {
      checks: [textsAreLinearizable.name],
      scenarios: ['chain/one-left'],
      isEssential: true,
      guarantee:
        'all servers apply the same updates in the same order, so any one can continue alone',
      source: 'Chain Replication §3',
      tests: [],
      questions: [
        'Does the head number the updates, and does each server apply them without gaps?',
        'After a server has failed, which updates must its predecessor send again?',
      ],
    },
    routeHint,
    {
      checks: ['all servers rejoin the chain after the faults end'],
      guarantee: 'a restarted server rejoins the chain',
      source: 'Chain replication §3.1',
      tests: [],
      questions: [
        'When does `isReady` become true on a server that is joining the chain?',
        'Does a joining server retry if its request for the state, or the reply, is lost?',
      ],
    },
    {
      checks: invariants.map(({ name }) => name),
      guarantee:
        "a server has all of its successor's updates, and keeps any further ones in its list " +
        'of forwarded updates (Sent in the paper)',
      source: 'Chain replication §3',
      tests: [],
      questions: [
        'What does a server do with an update that arrives early, twice or from an old epoch?',
        'Does a server keep each forwarded update until it knows that the tail has the update?',
      ],
    },
  ],
  figures: [figure4],
  lessons: [cutOffTail],
  views,
});

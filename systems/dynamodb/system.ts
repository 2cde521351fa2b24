import { z } from 'zod';
import {
  anyMinority,
  anyOf,
  FIRST_BALANCE,
  inEachGroup,
  minorityOf,
  type Pack,
} from '../../framework/authoring/index.ts';
import { raftDelayLimit } from '../parts/service.ts';
import { serveTokens } from './admission.ts';
import { decisionProblem } from './ledger.ts';
import { bugs } from './bugs.ts';
import { TableClient } from './client.ts';
import { GAC, TableObserver, tableOf } from './cluster.ts';
import { crashPoints, STALLED_MS } from './contract.ts';
import { admission, hotPartition, steps, stepsInARow } from './figure.ts';
import { hints } from './hints.ts';
import { ledgerDecides, serialOrder, timestampsGrow } from './invariants.ts';
import { oldRequest } from './lesson.ts';
import { tableLayers } from './reference.ts';
import { scenarios } from './scenarios.ts';
import { views } from './view.ts';
import { tableWorkload } from './workload.ts';
import { defineCourseSystem } from '../parts/course-system.ts';

/**
 * After a coordinator with a fast clock has written an item, the item rejects the transactions of
 * the others until their clocks catch up. Safety does not depend on clocks.
 */
const MAX_CLOCK_ERROR_MS = 10_000;
const CLOCKS_AGREE = `timestamps are wrong by at most ${MAX_CLOCK_ERROR_MS / 1000} s`;

export const dynamodb: Pack = defineCourseSystem({
  name: 'dynamodb',
  file: 'systems/dynamodb/system.ts',
  isBuiltIn: true,
  title: 'DynamoDB',
  topic: 'Transactions',
  summary:
    'A store in which no request waits gains transactions, by giving each a timestamp and ' +
    'rejecting those that arrive out of order.',
  params: {
    partitions: z.int().min(1).max(20).default(3).describe('number of partitions'),
    coordinators: z.int().min(1).max(20).default(3).describe('number of coordinators'),
    replicas: z
      .int()
      .min(1)
      .max(7)
      .default(1)
      .describe('replicas of each partition and of the ledger; with more than one, they run Raft'),
    capacity: z
      .int()
      .min(0)
      .max(100_000)
      .default(0)
      .describe('requests per second that the table admits; 0 turns admission control off'),
  },
  // Allow extra time for clients to finish, because a transaction takes about a second on the
  // slowest simulated networks.
  defaults: { convergeMs: 120_000 },
  sizes: ['partitions', 'coordinators', 'replicas'],
  layers: tableLayers,
  contract: {
    makeDynamoPartition: ['doOp', 'snapshot', 'restore', 'pending'],
    makeDynamoCoordinator: [],
  },
  parts: { 'timestamp-order': { hasTimestampOrder: [] } },
  loadFollowsFaults: true,
  workload: tableWorkload,
  observer: (t) => new TableObserver(t, tableOf(t.params)),
  checks: [serialOrder],
  invariants: [ledgerDecides, timestampsGrow],
  roles: {
    coordinator: {
      nodes: (params) => tableOf(params).coordinators,
      start(env, { observer: { table }, layers, report }) {
        layers.makeDynamoCoordinator(env, { table, report }, layers.coordinator);
      },
      crashPoints,
      isSynchronous: true,
    },
    ledger: {
      nodes: (params) => tableOf(params).ledger,
      start: (env, { observer, report }) => observer.startLedger(env, report),
      isSynchronous: true,
      restricts: { ask: ({ content }) => decisionProblem(content) },
    },
    partition: {
      nodes: (params) => tableOf(params).partitions.flat(),
      start: (env, { observer, layers, report }) => observer.startPartition(env, layers, report),
      isSynchronous: true,
    },
    admission: {
      nodes: ({ capacity }) => (capacity === 0 ? [] : [GAC]),
      start: (env, { params }) => serveTokens(env, params.capacity),
      isSynchronous: true,
    },
  },
  client(env, { observer, params, layers, report }) {
    const client = new TableClient(env, observer.table, FIRST_BALANCE, {
      tokens: params.capacity === 0 ? undefined : layers.makeRouterTokens(env, GAC),
      onAdmitted: () => report({ type: 'admitted' }),
      clients: params.clients,
    });
    return observer.transactWith(env, client);
  },
  clientsRestart: true,
  cluster: {
    size: 'replicas',
    groups(params) {
      const { ledger, partitions } = tableOf(params);
      return { ledger, ...Object.fromEntries(partitions.map((nodes, i) => [`p${i}`, nodes])) };
    },
    roles: { leader: (_, { observer }) => observer.leaders() },
    spares(params) {
      const { coordinators, ledger, partitions } = tableOf(params);
      return [
        { nodes: coordinators, count: coordinators.length - 1 },
        ...[ledger, ...partitions].map(minorityOf),
      ];
    },
    assumes: (_, { errorMs }) => ({ [CLOCKS_AGREE]: errorMs <= MAX_CLOCK_ERROR_MS }),
    protects: { [CLOCKS_AGREE]: { progress: true } },
    delayLimits: ({ replicas }) => raftDelayLimit(replicas),
  },
  experiment: { counters: ['commits', 'cancels'] },
  timeouts: (params) => ({ retransmit: tableOf(params).repeatMs, recovery: STALLED_MS }),
  tolerates(params) {
    const { coordinators, ledger, partitions } = tableOf(params);
    const replicas = [ledger, ...partitions].map((nodes) => anyMinority(nodes));
    return inEachGroup([anyOf(coordinators, coordinators.length - 1), ...replicas]);
  },
  async afterHealing(t, { observer }) {
    const pending = observer.pendingKeys().join(' ');
    t.expectInTime('no item is pending after the last transaction', pending === '', () => ({
      message: `these items are still pending after the last transaction: ${pending}`,
      kind: pending,
    }));
    await t.sleep(3 * STALLED_MS);
    const open = observer.openTransactions().join(' ');
    t.expectInTime('every transaction in the ledger is eventually completed', open === '', () => ({
      message: `these transactions were never completed in the ledger: ${open}`,
      kind: open,
    }));
  },
  count(t, { observer }) {
    const outcomes = [...observer.outcomes.values()];
    const commits = outcomes.filter((outcome) => outcome === 'COMMITTING').length;
    t.count('commits', commits);
    t.count('cancels', outcomes.length - commits);
  },
  scenarios,
  measurements: [steps, hotPartition],
  // Both interpret a partition's `summary`. The partition's replies are checked directly.
  advice: [serialOrder.name, timestampsGrow.name],
  bugs,
  hints,
  figures: [stepsInARow, admission],
  lessons: [oldRequest],
  views,
});

/** Chardonnay's scenarios, in addition to the standard ones that `defineSystem` generates. */
import {
  type ClientPlan,
  drawBankClients,
  seen,
  transactionsText,
  transfer,
} from '../../framework/authoring/index.ts';
import { oneRunIn } from '../../framework/definitions/judge/probes.ts';
import type { FaultAction } from '../../sim/index.ts';
import { type ChardonnayScenario, layoutOf, replicasOf } from './cluster.ts';
import { clientCrashPoints, rangeCrashPoints } from './contract.ts';
import { mechanismScenarios } from './mechanism.ts';
import { LOCKS_RELEASED_CHECK, NO_DEADLOCK_CHECK } from './observer.ts';
import { prepareAtOldHolder, REELECTED_COUNTER, transactAtFormerHolder } from './old-holder.ts';
import { withOptionalFaults } from '../parts/optional-faults.ts';

/** A transfer between two accounts in different ranges. */
const TRANSFER = transfer('k0', 'k1');

/** Returns a dummy read that makes a client wait `thinkMs` before its next operation. */
const waitFor = (thinkMs: number) => ({ op: 'read', steps: [{ key: 'k2' }], thinkMs });

const POINTS = [...rangeCrashPoints, ...clientCrashPoints];
/** The time between two crashes in `chardonnay/crash-points`. */
const CRASH_PERIOD_MS = 2000;

export const scenarios: readonly ChardonnayScenario[] = [
  {
    name: 'chardonnay/chaos',
    // The lock timeout `giveUpMs` is shorter than a lease. A transaction that waits for one range's
    // failover therefore loses its locks at the other ranges, which exercises aborts.
    defaults: { clients: 6, keys: 4, operations: 10, giveUpMs: 100 },
    atLeast: { commits: 30, aborts: 2, snapshots: 50, crashes: 3 },
    probes: [{ name: 'a message was lost', within: oneRunIn(2), seen: seen.lost }],
  },
  { name: 'chardonnay/outage', defaults: { hasObserver: false } },
  {
    name: 'chardonnay/quiet',
    description: 'clients transfer money without any faults',
    defaults: { replicas: 1, hasObserver: false },
    plan: () => ({ profile: 'steady' }),
    run: (_, cluster) => cluster.healAndFinish(),
  },
  {
    name: 'chardonnay/contention',
    description: 'eight clients compete for the accounts, while another node reads snapshots',
    defaults: { replicas: 1 },
    atLeast: { snapshots: 35 },
    plan: (stream, params) => ({
      clients: drawBankClients(stream, { ...params, clients: 8, thinkMs: 0 }),
    }),
    run: (t) =>
      t.expectDone(NO_DEADLOCK_CHECK, 5000, t.clientsDone(), () => ({
        message: 'the clients did not finish in 5000 ms without faults, which suggests deadlocks',
        kind: 'transactions wait for each other until locks are dropped',
      })),
  },
  ...mechanismScenarios,
  {
    name: 'chardonnay/stalled',
    description: 'the epoch service is down for so long that transactions lose their locks',
    defaults: { replicas: 1, clients: 8, keys: 3, thinkMs: 20 },
    atLeast: { aborts: 2, commits: 30 },
    plan(stream) {
      const random = stream('outages');
      let untilMs = 100;
      const faults = [0, 1, 2].map((i): FaultAction => {
        const atMs = untilMs + random.between(20, 100);
        untilMs = atMs + random.between(1100, 1900);
        return { id: `outage${i}`, kind: 'crash', node: 'epochs', atMs, untilMs };
      });
      return { faults };
    },
  },
  {
    name: 'chardonnay/impatient',
    description: "lock requests are so slow that a transaction's earlier locks time out",
    // This scenario is not graded, because its faults target the reference implementation's message
    // types, which a user's implementation need not have.
    isGraded: false,
    defaults: { replicas: 1, clients: 8, keys: 4, thinkMs: 5, giveUpMs: 50 },
    atLeast: { aborts: 20, commits: 50 },
    plan: () => ({
      faults: [
        { id: 'late', kind: 'delay', atMs: 0, types: ['lock', 'lock.reply'], extraMs: [0, 30] },
        // Delay a tenth of the lock requests for so long that another transaction can lock and
        // update both keys in the meantime.
        { id: 'later', kind: 'delay', atMs: 0, types: ['lock'], extraMs: [60, 120], ppm: 100_000 },
      ],
    }),
  },
  withOptionalFaults({
    name: 'chardonnay/unheard',
    description:
      'range leaders cannot reach their followers, but keep their leases and still receive ' +
      'requests',
    defaults: { clients: 6, keys: 4, operations: 25, thinkMs: 40, giveUpMs: 100 },
    atLeast: { aborts: 5, commits: 80 },
    plan(stream, params) {
      const random = stream('outages');
      const copies = { kind: 'duplicate', atMs: 0, laterMs: [0, 300], ppm: 100_000 } as const;
      let untilMs = 600;
      const cuts = ['r0', 'r1', 'r0', 'r1'].map((range): FaultAction => {
        const atMs = untilMs + random.between(20, 300);
        untilMs = atMs + random.between(300, 900);
        const [from, to] = [{ select: `leader of ${range}` }, layoutOf(params).ranges[range]!];
        return { id: `${range} at ${atMs}`, kind: 'cut', atMs, untilMs, from, to };
      });
      const types = ['lock', 'prepare', 'decision'];
      return { faults: [{ id: 'twice', ...copies, types }, ...cuts] };
    },
  }),
  // The lease outlasts an election, so a successor has to wait for it.
  {
    name: 'chardonnay/deposed-server',
    defaults: { ranges: 1, keys: 2, epochMs: 100, leaseEpochs: 20 },
  },
  {
    name: 'chardonnay/cut-off',
    isGraded: false, // `chardonnay/deposed-server` covers it.
    description:
      'a partition isolates a range leader with one client, and the leader must not serve ' +
      'stale snapshots',
    // Use long epochs and a long lease. A buggy successor that takes over too early then has time
    // to commit writes in an epoch for which the old leader still serves snapshots.
    defaults: { epochMs: 100, leaseEpochs: 20 },
    plan(stream, params) {
      const read = { op: 'read', steps: [{ key: 'k0' }], thinkMs: 5 };
      const [first, ...writers] = drawBankClients(stream, { ...params, keys: 2, thinkMs: 300 });
      const reader = { ...first!, intents: Array.from({ length: 60 }, () => read) };
      const others = [...layoutOf(params).ranges['r0']!, ...writers.map(({ id }) => id)];
      const between = [{ select: 'leader of r0' }, others] as const;
      // Vary the start of the partition. In some runs it then falls just after a lease renewal,
      // before the followers know that the renewal has committed.
      const atMs = stream('cut').between(1000, 1600);
      return {
        profile: 'steady',
        clients: [reader, ...writers],
        faults: [{ id: 'cut', kind: 'cut', atMs, untilMs: atMs + 3000, between }],
      };
    },
  },
  {
    name: 'chardonnay/old-holder',
    description:
      'a former lease holder becomes the Raft leader again before it learns that it has lost ' +
      'the lease',
    // This scenario is not graded, because it delays the reference implementation's `prepare`
    // messages, which a user's implementation need not have.
    isGraded: false,
    defaults: { ranges: 1, leaseEpochs: 200, giveUpMs: 10_000, keys: 2 },
    atLeast: { [REELECTED_COUNTER]: 1 },
    plan: () => ({ profile: 'steady', clients: [] }),
    run: (t, cluster) => prepareAtOldHolder(t, cluster, 'clog'),
  },
  {
    name: 'chardonnay/old-vote',
    basedOn: 'chardonnay/old-holder',
    description:
      'a replica that has lost its lease logs a prepare record, and its vote reaches the client',
    run: (t, cluster) => prepareAtOldHolder(t, cluster, 'cut'),
  },
  {
    name: 'chardonnay/former-holder',
    basedOn: 'chardonnay/old-holder',
    description:
      'a former lease holder becomes the Raft leader again, and must not commit until its ' +
      "successor's lease expires",
    isGraded: true,
    run: transactAtFormerHolder,
  },
  {
    name: 'chardonnay/crash-points',
    description:
      'crashes a client or a range at each step of the commit protocol, and prints a table of ' +
      'the outcomes',
    defaults: { replicas: 1 },
    plan(_, params) {
      const startMs = (i: number): number => CRASH_PERIOD_MS * i + 300;
      const clients = POINTS.map((_point, i): ClientPlan => {
        const intents = [waitFor(startMs(i)), { ...TRANSFER, thinkMs: 0 }];
        return { id: `c${i}`, settings: {}, intents };
      });
      const faults = POINTS.map((point, i): FaultAction => {
        // Keep a crashed client down until the scenario ends, because after a restart it would
        // repeat its transfer and distort the later rows of the table.
        const isClient = clientCrashPoints.includes(point);
        const [node, downMs] = isClient ? [`c${i}`, 10_000] : [replicasOf(params), 300];
        return { id: point, kind: 'crash-point', node, point, atMs: startMs(i), downMs };
      });
      return { profile: 'steady', clients, faults };
    },
    async run(t, cluster) {
      for (const point of POINTS) {
        const { outcomes } = cluster.observer.state();
        await t.sleep(700);
        const soon = cluster.observer.state();
        await t.sleep(CRASH_PERIOD_MS - 700);
        const later = cluster.observer.state();
        t.row({
          'a node crashes': `at ${point}`,
          'soon afterwards': transactionsText(soon, outcomes.length),
          'a second later': transactionsText(later, outcomes.length),
        });
        const keys = later.blocked.join(', ');
        t.expectInTime(LOCKS_RELEASED_CHECK, keys === '', () => ({
          message: `these keys are still locked 1700 ms after a crash at ${point}: ${keys}`,
          kind: `${keys} locked`,
        }));
      }
      await cluster.audit();
    },
  },
  {
    name: 'chardonnay/snapshot',
    description: 'a node reads snapshots while only one range knows that a transfer has committed',
    isGraded: false,
    defaults: { replicas: 1 },
    plan() {
      const transfers = Array.from({ length: 3 }, () => ({ ...TRANSFER, thinkMs: 50 }));
      const delay = { kind: 'delay', atMs: 0, types: ['decision'], extraMs: [40, 40] } as const;
      return {
        profile: 'steady',
        clients: [{ id: 'c0', settings: {}, intents: [waitFor(100), ...transfers] }],
        faults: [{ id: 'late', ...delay, to: 'r1-0' }],
      };
    },
  },
  {
    name: 'chardonnay/old-snapshots',
    description: 'clients read snapshots of the previous epoch, which are consistent but stale',
    expect: 'violation',
    defaults: { readsSnapshots: true, thinkMs: 0 },
  },
];

/**
 * Scenarios that test from outside whether the parts of the protocol are there: timestamps at the
 * partitions, the ledger with its recovery, and reads that write nothing.
 */
import {
  accounts,
  awaitCrash,
  drawInterruption,
  fleet,
  repeatingClient,
  Traffic,
  transfer,
} from '../../framework/authoring/index.ts';
import { tableOf, type TableScenario } from './cluster.ts';
import { STALLED_MS } from './contract.ts';
import { probePartition } from './partition-probe.ts';

export const LEDGER_CHECK = 'a write transaction that has returned is committed in the ledger';
export const RECOVERY_CHECK = 'a stalled transaction is finished without its client';
export const WRITELESS_CHECK = 'read transactions send only gets to the partitions';

const partition: TableScenario = {
  name: 'dynamodb/partition',
  allow: ['no-result'],
  description: 'one partition gets random requests, including old and repeated ones',
  checks: [],
  plan: () => ({ clients: [] }),
  run: (t) => probePartition(t, false),
};

const checkedItems: TableScenario = {
  name: 'dynamodb/checked-items',
  basedOn: partition.name,
  description: 'a partition must reject a write that is older than a committed check of its item',
  part: 'timestamp-order',
  run: (t) => probePartition(t, true),
};

/** The time in which the other coordinators must find a stalled transaction, and finish it. */
const RECOVERY_MS = 4 * STALLED_MS;

const abandoned: TableScenario = {
  name: 'dynamodb/abandoned',
  description: 'a coordinator crashes at any step, and its client can reach no other coordinator',
  atLeast: { crashes: 1 },
  plan(stream, params, turn) {
    const random = stream('interruption');
    const [victim, ...others] = random.shuffle(tableOf(params).coordinators);
    const clients = [repeatingClient('c0', { ...transfer('k1', 'k2'), thinkMs: 0 }, 10)];
    if (others.length === 0) return { clients };
    return {
      clients,
      faults: [
        { id: 'alone', kind: 'cut', atMs: 0, between: ['c0', others] },
        drawInterruption(random, victim!, { turn, downMs: 2 * RECOVERY_MS }),
      ],
    };
  },
  async run(t, cluster) {
    const { observer } = cluster;
    if (await awaitCrash(t)) {
      await t.sleep(RECOVERY_MS);
      const left = [...observer.openTransactions(), ...observer.pendingKeys()].join(', ');
      t.expectInTime(RECOVERY_CHECK, left === '', () => ({
        message:
          `${RECOVERY_MS} ms after a coordinator crashed, these transactions are still open, or ` +
          `these items still pending: ${left}`,
        kind: 'a transaction is still stalled',
      }));
    }
    await cluster.healAndFinish(t.now());
  },
};

const latePrepares: TableScenario = {
  name: 'dynamodb/late-prepares',
  description: 'a copy of each prepare arrives just after its cancel, and marks the items again',
  atLeast: { cancels: 1 },
  plan(stream) {
    const laterMs = [2, stream('copies').between(3, 10)] as const;
    // The transfers start together and cross, so each one is often prepared at only one partition.
    const transfers = [transfer('k0', 'k1'), transfer('k1', 'k2'), transfer('k2', 'k0')];
    return {
      clients: transfers.map((one, i) => repeatingClient(`c${i}`, { ...one, thinkMs: 0 }, 2)),
      faults: [
        { id: 'copies', kind: 'duplicate', atMs: 0, ppm: 1_000_000, types: ['prepare'], laterMs },
      ],
    };
  },
  run: (_, cluster) => cluster.healAndFinish(500),
};

const ledger: TableScenario = {
  name: 'dynamodb/ledger',
  description: 'clients transfer money without faults, and the ledger must record every commit',
  invariants: [],
  plan: (stream, { clients, keys }) => ({
    clients: fleet('c', clients).map((id) => {
      const [from, to] = stream(`client/${id}`).shuffle(accounts(keys));
      return repeatingClient(id, { ...transfer(from!, to!), thinkMs: 5 }, 3);
    }),
  }),
  async run(t, { observer }) {
    await t.clientsDone();
    const commits = [...observer.outcomes.values()].filter((state) => state === 'COMMITTING');
    const returned = t.history.lines.length;
    t.expect(LEDGER_CHECK, commits.length >= returned, () => ({
      message: `${returned} transfers have returned, but the ledger has ${commits.length} commits`,
      kind: 'the ledger lacks a commit',
    }));
  },
};

const readers: TableScenario = {
  name: 'dynamodb/readers',
  description: 'many clients read the same items at once, which must neither write nor reject any',
  plan(_, { clients, keys }) {
    const audit = { op: 'audit', steps: accounts(keys).map((key) => ({ key })), thinkMs: 0 };
    return { clients: fleet('c', clients).map((id) => repeatingClient(id, audit, 5)) };
  },
  async run(t, { observer }) {
    const traffic = new Traffic(t, { type: ['prepare', 'commit', 'cancel', 'write'] });
    await t.clientsDone();
    const [first] = traffic.messages({ to: observer.table.partitions.flat() });
    t.expect(WRITELESS_CHECK, first === undefined, () => ({
      message: `${first!.from} sent "${first!.type}" to ${first!.to}, but the clients only read`,
      kind: 'a read transaction writes',
    }));
  },
};

export const tornReads: TableScenario = {
  name: 'dynamodb/torn-reads',
  description: 'the gets of a read reach their partitions between any two steps of a transfer',
  defaults: { keys: 3 },
  plan(stream, { keys }) {
    const audit = { op: 'audit', steps: accounts(keys).map((key) => ({ key })), thinkMs: 0 };
    const random = stream('transfers');
    const intents = fleet('', 10).map(() => {
      const [from, to = from] = random.shuffle(accounts(keys));
      return { ...transfer(from!, to!), thinkMs: random.between(50, 150) };
    });
    const slow = { kind: 'delay', atMs: 0, ppm: 400_000, extraMs: [10, 80] } as const;
    return {
      profile: 'steady',
      clients: [
        { id: 'c0', settings: {}, intents },
        ...['c1', 'c2'].map((id) => repeatingClient(id, audit, 12)),
      ],
      faults: ['get', 'commit'].map((type) => ({ id: `slow ${type}`, ...slow, types: [type] })),
    };
  },
  async run(t, cluster) {
    await t.inTime(t.params.convergeMs, t.clientsDone());
    await cluster.healAndFinish(t.now());
  },
};

export const mechanismScenarios: readonly TableScenario[] = [
  partition,
  checkedItems,
  ledger,
  abandoned,
  latePrepares,
  readers,
  tornReads,
];

/** The scenario of the part `smart-storage`, which measures what crosses the network (§3, §4.3). */
import {
  expectBoundedGrowth,
  fleet,
  type Hint,
  type Step,
  Traffic,
} from '../../framework/authoring/index.ts';
import { INITIAL_BALANCE, pageOf, type RedoRecord, type Volume } from './contract.ts';
import { makeClient, REPLICAS, volumeOf, WRITERS } from './reference.ts';
import type { AuroraScenario } from './scenarios.ts';

const REDO_CHECK = 'only redo records cross the network';
const PAGES_CHECK = 'the storage nodes and the replica can build the current pages';
const RECOVERY_CHECK = 'recovery reads only the end of the log';
export const SINGLE_READ_CHECK = 'a page is read from a node that is known to be complete';

const ACCOUNTS = fleet('k', 320);
/** The number of accounts that one transaction creates. */
const BATCH = 16;
const DEPOSITS = 10;

export type AuroraTester = Parameters<NonNullable<AuroraScenario['run']>>[0];

/** Runs transactions from a new client, and returns the results of the last one. */
export async function transact(
  t: AuroraTester,
  id: string,
  transactions: readonly (readonly Step[])[],
  readers: readonly string[] = WRITERS,
): Promise<readonly number[]> {
  let values: readonly number[] = [];
  t.addClient(id, async (env) => {
    const client = makeClient(env, readers);
    for (const steps of transactions) values = await client(steps);
  });
  await t.expectDone('the run finishes', t.params.convergeMs, t.clientsDone(), () => {
    return `the client "${id}" could not finish its transactions`;
  });
  return values;
}

/** Asks a storage node for a page, as of the last record that was sent to it. */
async function storedPage(
  t: AuroraTester,
  traffic: Traffic,
  node: string,
  { page }: ReturnType<typeof pageOf>,
): Promise<Record<string, unknown> | undefined> {
  const at = traffic
    .messages({ type: 'store', to: node })
    .flatMap(({ value }) => (value as { records?: RedoRecord[] }).records ?? [])
    .reduce((highest, { lsn }) => Math.max(highest, lsn), 0);
  const reply = await t.call(node, 'page', { page, at });
  return (reply as { value?: Record<string, unknown> } | undefined)?.value;
}

function laggingNodes(t: AuroraTester, { groups }: Volume): string[] {
  return groups.flat().filter((node) => t.plan.faults.some(({ id }) => id === `${node} lags`));
}

const deposit = (key: string): Step => ({ key, add: 1 });
const READ = [ACCOUNTS.slice(0, 4).map((key) => ({ key }))];

/**
 * Measures deposits and a recovery on a small and on a large volume. Returns the balance of k0 that
 * the last writer read. Only the large volume has a second deposit into k0.
 * @param node a storage node that does not lag
 */
async function expectBoundedTraffic(
  t: AuroraTester,
  traffic: Traffic,
  node: string,
): Promise<number | undefined> {
  let [loaded, balances] = [0, [] as readonly number[]];
  await expectBoundedGrowth(t, REDO_CHECK, {
    size: 'the number of accounts',
    sizes: [2 * BATCH, ACCOUNTS.length],
    // An account adds about 3 bytes to an average page, and 100 bytes to each copy of the log.
    costs: {
      commit: { name: 'the bytes per deposit and storage node', kind: REDO_CHECK, maxSlope: 1 },
      recovery: {
        name: 'the bytes of the recovery',
        check: RECOVERY_CHECK,
        kind: RECOVERY_CHECK,
        maxSlope: 40,
      },
    },
    async measure(accounts) {
      const [prefix, first] = loaded === 0 ? ['early ', DEPOSITS] : ['', 0];
      const batches = [];
      for (; loaded < accounts; loaded += BATCH)
        batches.push(ACCOUNTS.slice(loaded, loaded + BATCH).map(deposit));
      await transact(t, `${prefix}loader`, batches);

      await t.sleep(100);
      let sinceMs = t.now();
      const deposits = ACCOUNTS.slice(first, first + DEPOSITS).map((key) => [deposit(key)]);
      await transact(t, `${prefix}depositor`, deposits);
      const commit = traffic.bytes({ from: WRITERS, to: node, sinceMs }) / DEPOSITS;

      await t.sleep(100);
      sinceMs = t.now();
      t.restart(WRITERS);
      balances = await transact(t, `${prefix}reader`, READ);
      const lagging = laggingNodes(t, volumeOf(t.params.groups));
      const { length } = traffic.messages({ type: 'page', from: WRITERS, to: lagging, sinceMs });
      t.expectWithin(SINGLE_READ_CHECK, length === 0, () => ({
        subject: { node: lagging, request: 'page' },
        kind: SINGLE_READ_CHECK,
        message: `the new writer sent ${length} page reads to a node that lags`,
      }));
      return { commit, recovery: traffic.bytes({ type: ['fence.reply', 'store'], sinceMs }) };
    },
  });
  return balances[0];
}

export const smartStorage: AuroraScenario = {
  name: 'aurora/traffic',
  part: 'smart-storage',
  description: 'the volume grows, but the bytes of a commit and of a recovery must not',
  defaults: { groups: 1 },
  checks: [],
  plan: (stream, _, turn = 0) => ({
    profile: 'steady',
    clients: [],
    faults: [...new Set([`s${turn % 6}`, stream('lagging').pick(fleet('s', 6))])].map((to) => {
      return { id: `${to} lags`, kind: 'cut', to, types: ['store', 'fill'], atMs: 0 };
    }),
  }),
  async run(t) {
    const volume = volumeOf(t.params.groups);
    const lagging = laggingNodes(t, volume);
    const traffic = new Traffic(t);
    const place = pageOf('k0', volume);
    const node = volume.groups[place.group]!.find((id) => !lagging.includes(id))!;
    const fromWriter = await expectBoundedTraffic(t, traffic, node);

    await t.sleep(500);
    const balances = {
      'the new writer': fromWriter,
      'the read replica': (await transact(t, 'replica-reader', READ, REPLICAS))[0],
      [`page ${place.page} on ${node}`]: (await storedPage(t, traffic, node, place))?.['k0'],
    };
    for (const [holder, balance] of Object.entries(balances)) {
      t.expect(PAGES_CHECK, balance === INITIAL_BALANCE + 2, () => ({
        kind: 'wrong balance',
        message: `after two deposits of 1, ${holder} has ${JSON.stringify(balance)} for k0`,
      }));
    }
  },
};

export const smartStorageHints: readonly Hint[] = [
  {
    checks: [REDO_CHECK, PAGES_CHECK],
    guarantee: 'the writer sends only the changed rows, and the storage nodes build the pages',
    source: 'Aurora §3.2, §4.2.4',
    tests: [],
    questions: [
      'Does each record have a `row`, and the page and group that `pageOf` returns for that row?',
      'Does `logAfter` return the point at which the records of this writer start?',
    ],
  },
  {
    checks: [RECOVERY_CHECK, SINGLE_READ_CHECK],
    guarantee: 'a new writer rebuilds only its runtime state, and does not replay the log',
    source: 'Aurora §4.2.3, §4.3',
    tests: [],
    questions: [
      'Does each `store` carry the durable point, and does `fence` ask for a brief reply?',
      'Does the writer remember the SCL in the replies of each storage node?',
    ],
  },
];

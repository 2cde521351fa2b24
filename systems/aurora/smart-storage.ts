/** The scenario of the part `smart-storage`, which measures what crosses the network (§3, §4.3). */
import { fleet, type Hint, type Step, type Tester, Traffic } from '../../harness/index.ts';
import { INITIAL_BALANCE, pageOf, type RedoRecord, type Volume } from './contract.ts';
import { makeClient, REPLICAS, volumeOf, WRITERS } from './reference.ts';
import type { AuroraScenario } from './scenarios.ts';

const REDO_CHECK = 'only redo records cross the network';
const PAGES_CHECK = 'the storage nodes and the replica can build the current pages';
const RECOVERY_CHECK = 'recovery reads only the end of the log';
const SINGLE_READ_CHECK = 'a page is read from a node that is known to be complete';

const ACCOUNTS = fleet('k', 320);
const DEPOSITS = 10;
/** The handout's limits. A page of this scenario has over 800 bytes, and its log over 30,000. */
const MAX_BYTES = { perStore: 600, perRecovery: 15_000 };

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

function expectAtMost(
  t: Tester<unknown, unknown>,
  check: string,
  [name, amount, limit]: readonly [string, number, number],
): void {
  t.count(name, amount);
  t.expectWithin(check, amount <= limit, () => ({
    kind: check,
    message: `${name}: ${amount}, but the limit is ${limit}`,
  }));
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

export const smartStorage: AuroraScenario = {
  name: 'aurora/traffic',
  part: 'smart-storage',
  description: 'measures the bytes of a commit and of a recovery, on a volume with full pages',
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
    const deposit = (key: string): Step => ({ key, add: 1 });
    const rows = Array.from({ length: ACCOUNTS.length / 16 }, (_, i) => 16 * i);
    await transact(
      t,
      'loader',
      rows.map((i) => ACCOUNTS.slice(i, i + 16).map(deposit)),
    );

    await t.sleep(100);
    let sinceMs = t.now();
    await transact(
      t,
      'depositor',
      ACCOUNTS.slice(0, DEPOSITS).map((key) => [deposit(key)]),
    );
    const place = pageOf('k0', volume);
    const node = volume.groups[place.group]!.find((id) => !lagging.includes(id))!;
    const bytes = Math.round(traffic.bytes({ from: WRITERS, to: node, sinceMs }) / DEPOSITS);
    expectAtMost(t, REDO_CHECK, ['bytes per deposit and storage node', bytes, MAX_BYTES.perStore]);

    await t.sleep(100);
    sinceMs = t.now();
    t.restart(WRITERS);
    const read = [ACCOUNTS.slice(0, 4).map((key) => ({ key }))];
    const fromWriter = await transact(t, 'reader', read);
    const moved = traffic.bytes({ type: ['fence.reply', 'store'], sinceMs });
    expectAtMost(t, RECOVERY_CHECK, ['bytes of the recovery', moved, MAX_BYTES.perRecovery]);
    const misses = traffic.messages({ type: 'page', from: WRITERS, to: lagging, sinceMs }).length;
    expectAtMost(t, SINGLE_READ_CHECK, ['page reads sent to a node that lags', misses, 0]);

    await t.sleep(500);
    const balances = {
      'the new writer': fromWriter[0],
      'the read replica': (await transact(t, 'replica-reader', read, REPLICAS))[0],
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

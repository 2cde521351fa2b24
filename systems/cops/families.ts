/** Scenarios that draw a family of cases for one requirement of the handout. */
import {
  expectPrompt,
  fleet,
  type Intent,
  scriptedSessions,
  steadyRegions,
} from '../../framework/authoring/index.ts';
import type { FaultAction, Random } from '../../sim/index.ts';
import { type CopsConfig, serverOf } from './contract.ts';
import {
  type CopsParams,
  type CopsScenario,
  datacentersOf,
  get,
  LOCAL_MS,
  put,
  slowLink,
} from './scenarios.ts';
import { withOptionalFaults } from '../parts/optional-faults.ts';

export const OWN_KEYS_CHECK = 'a server serves its keys without the other servers';
export const INDEPENDENT_CHECK = 'a write waits only for its own dependencies';

/** The time in which a write whose dependencies have arrived must become visible, in ms. */
const VISIBLE_MS = 1000;

/** Returns `count` keys that the servers with the given index store. */
function keysOn(params: CopsParams, index: number, count: number, prefix: string = 'k'): string[] {
  const config = { datacenters: datacentersOf(params), datacenter: 0 } as unknown as CopsConfig;
  const keys = fleet(prefix, 10 * count * params.servers);
  return keys.filter((key) => serverOf(config, key) === `us${index}`).slice(0, count);
}

const snapshot = (keys: readonly string[], atMs: number): Intent => ({
  op: 'snapshot',
  keys,
  atMs,
});

/** The length of one episode of {@link drawEpisode}, in ms. */
const EPISODE_MS = 1600;

/**
 * Draws a causal graph on fresh keys: writers in the first two datacenters read, in random ways,
 * and overwrite each other's keys. One link into the last datacenter is slow, and a reader there
 * reads the keys in random order while the writes arrive.
 */
function drawEpisode(
  random: Random,
  params: CopsParams,
  episode: number,
  [reader, ...writers]: Intent[][],
): FaultAction {
  const { datacenters, servers, transactions } = params;
  const keys = fleet('', servers).flatMap((_, i) => keysOn(params, i, 2, `e${episode}k`));
  const fromMs = episode * EPISODE_MS;
  for (let step = 0; step < 7; step++) {
    const writer = random.pick(writers);
    const atMs = fromMs + 70 * step;
    const seen = random.shuffle(keys).slice(0, random.below(3));
    if (transactions && seen.length > 1 && random.chance(1, 2)) writer.push(snapshot(seen, atMs));
    else writer.push(...seen.map((key) => get(key, atMs)));
    writer.push(put(random.pick(keys), `v${episode}.${step}`, atMs));
  }
  for (const afterMs of [400, 800, 800])
    reader!.push(...random.shuffle(keys).map((key) => get(key, fromMs + afterMs)));
  const all = datacentersOf(params);
  const index = random.below(servers);
  const [from, to] = [all[random.below(datacenters - 1)]![index]!, all.at(-1)![index]!];
  return {
    ...slowLink(from, to, 1000),
    id: `slow ${episode}`,
    atMs: fromMs,
    untilMs: fromMs + 900,
  };
}

const slowLinks: CopsScenario = withOptionalFaults({
  name: 'cops/slow-links',
  description: 'random chains of dependencies reach a datacenter while one of its links is slow',
  defaults: { chaosMs: 6 * EPISODE_MS },
  plan(stream, params) {
    const random = stream('episodes');
    const last = params.datacenters - 1;
    const sessions = [last, 0, 0, last - 1, last - 1].map((site) => ({
      site,
      ops: [] as Intent[],
    }));
    const lists = sessions.map(({ ops }) => ops);
    const faults = fleet('', 6).map((_, episode) => drawEpisode(random, params, episode, lists));
    const clients = scriptedSessions(...sessions.map(({ site, ops }) => [site, ...ops] as const));
    return { ...steadyRegions, clients, faults };
  },
  run: (_, cluster) => cluster.healAndFinish(),
});

const slowTransactions: CopsScenario = {
  name: 'cops/slow-transactions',
  description: 'the gets of a transaction reach their servers at different times, between puts',
  defaults: { datacenters: 2, keys: 3, chaosMs: 2000 },
  plan(stream, { servers, keys: count }) {
    const random = stream('clients');
    const keys = fleet('k', count);
    const write = (site: number): readonly [number, ...Intent[]] => [
      site,
      ...fleet(`v${site}.`, site === 0 ? 60 : 15).flatMap((value, i) => [
        get(random.pick(keys), (site === 0 ? 25 : 100) * i),
        put(random.pick(keys), value),
      ]),
    ];
    const read = (): readonly [number, ...Intent[]] => [
      0,
      ...fleet('', 4).map((_, i) => snapshot(random.shuffle(keys).slice(0, 3), 300 * i)),
    ];
    const faults = ['c0', 'c1'].flatMap((client) =>
      fleet('us', servers).map((server) => slowLink(client, server, random.between(0, 270))),
    );
    return {
      ...steadyRegions,
      clients: scriptedSessions(read(), read(), write(0), write(1)),
      faults,
    };
  },
  run: (_, cluster) => cluster.healAndFinish(),
};

const oneServer: CopsScenario = {
  name: 'cops/one-server',
  description: 'only one server per datacenter is up, and clients use only its keys',
  plan(stream, params, turn = 0) {
    const random = stream('clients');
    const index = params.servers - 1 - (turn % params.servers);
    const keys = keysOn(params, index, 3);
    const sessions = datacentersOf(params).map((_, site) => {
      const ops = fleet(`v${site}.`, 5).flatMap((value, i) => [
        put(random.pick(keys), value, 100 * i),
        get(random.pick(keys)),
      ]);
      return [site, ...ops] as const;
    });
    const node = datacentersOf(params).flatMap((all) => all.filter((_, i) => i !== index));
    return {
      ...steadyRegions,
      clients: scriptedSessions(...sessions),
      faults: node.length === 0 ? [] : [{ id: 'down', kind: 'crash', node, atMs: 0 }],
    };
  },
  async run(t, cluster) {
    await t.inTime(t.params.chaosMs, t.clientsDone());
    expectPrompt(t, OWN_KEYS_CHECK, LOCAL_MS);
    await cluster.healAndFinish(t.now());
  },
};

const independentWrites: CopsScenario = {
  name: 'cops/independent-writes',
  part: 'independent-writes',
  description:
    'writes of c0 wait in Europe for a dependency that cannot arrive; later writes of c1 at the ' +
    'same server must become visible there',
  defaults: { datacenters: 2, chaosMs: 2000 },
  plan(stream, params, turn = 0) {
    const random = stream('clients');
    const [blocked, free] = [turn % params.servers, (turn + 1) % params.servers];
    const [held, ...others] = keysOn(params, free, 3);
    const keys = random.chance(1, 3) ? [held!, others[0]!] : others;
    const atMs = random.between(50, 400);
    const dependent = fleet('held', random.between(1, 3)).map((value) => put(held!, value));
    const cut = { from: `us${blocked}`, to: `eu${blocked}`, atMs: 0 };
    return {
      ...steadyRegions,
      clients: scriptedSessions(
        [0, put(keysOn(params, blocked, 1)[0]!, 'late', 10), ...dependent],
        [0, ...keys.map((key) => put(key, `free ${key}`, atMs))],
        [1, ...keys.map((key) => get(key, atMs + VISIBLE_MS + 50))],
      ),
      faults: blocked === free ? [] : [{ id: 'cut', kind: 'cut', ...cut }],
    };
  },
  async run(t, cluster) {
    await t.inTime(t.params.chaosMs, t.clientsDone());
    const { lines } = t.history;
    const keyOf = ({ input }: (typeof lines)[number]): string => (input as { key: string }).key;
    for (const write of lines.filter(({ client }) => client === 'c1')) {
      const read = lines.find((line) => line.client === 'c2' && keyOf(line) === keyOf(write));
      if (read === undefined || read.invokedUs < write.invokedUs + 1000 * VISIBLE_MS) continue;
      const { value } = (read.output ?? {}) as { value?: unknown };
      t.expectInTime(INDEPENDENT_CHECK, value === (write.input as { value: string }).value, () => ({
        kind: 'an independent write is hidden',
        message:
          `c1's put of ${keyOf(write)} was not visible in Europe after ${VISIBLE_MS} ms, ` +
          'although it does not depend on the writes that wait there',
      }));
    }
    await cluster.healAndFinish(t.now());
  },
};

export const families: readonly CopsScenario[] = [
  slowLinks,
  {
    name: 'cops/slow-links-plain',
    basedOn: slowLinks.name,
    description: 'the cases of cops/slow-links, with plain COPS',
    defaults: { transactions: false },
  },
  slowTransactions,
  oneServer,
  independentWrites,
];

/** Scenarios that follow the servers' messages, whatever their format is. */
import { fleet, type Hint, nthMessage, Traffic } from '../../framework/authoring/index.ts';
import type { ChainScenario } from './scenarios.ts';

const ALONG_THE_CHAIN = 'an update passes from each server to the next';
const TAIL_ALONE = 'the tail answers queries without the other servers';

/** The number of queries, and the time in ms for which the client is idle before them. */
const QUERIES = 100;
const IDLE_MS = 500;

/** Follows one update through the network, and then counts the messages that queries cause. */
export const route: ChainScenario = {
  name: 'chain/route',
  description: 'an update must pass from neighbour to neighbour, and a query may use only the tail',
  defaults: { servers: 4 },
  plan() {
    const queries = Array.from({ length: QUERIES }, () => ({ op: 'get', key: 'k0', thinkMs: 0 }));
    const intents = [{ op: 'append', key: 'k0', thinkMs: IDLE_MS }, ...queries];
    return { profile: 'steady', clients: [{ id: 'c0', settings: {}, intents }] };
  },
  async run(t, cluster) {
    const servers = fleet('s', t.params.servers);
    const traffic = new Traffic(t, { from: servers, to: servers });
    await cluster.healAndFinish(0);
    const [update, ...queries] = t.history.lines.filter(({ client }) => client === 'c0');
    // A shrunk plan may have lost the update or most of the queries.
    const { value } = (update?.input ?? {}) as { readonly value?: string };
    if (value === undefined || t.plan.faults.length > 0) return;
    const hops = traffic.messages({ containing: value.trim() });
    const distanceOf = ({ from, to }: (typeof hops)[number]): number =>
      servers.indexOf(to) - servers.indexOf(from);
    // An acknowledgement may quote the update, and may go straight back to any earlier server.
    const shortcut = hops.find((hop) => distanceOf(hop) > 1);
    const skipped = servers.slice(1).find((server) => !hops.some(({ to }) => to === server));
    t.expect(ALONG_THE_CHAIN, shortcut === undefined && skipped === undefined, () =>
      shortcut === undefined
        ? `no server sent the appended text to ${skipped}`
        : `${shortcut.from} sent the appended text to ${shortcut.to}, which is not its neighbour`,
    );
    if (queries.length < QUERIES) return;
    // Servers may send heartbeats, so compare with an idle period that is longer than the queries.
    const sinceMs = queries[0]!.invokedUs / 1000;
    const during = traffic.messages({ sinceMs }).length;
    const idle = traffic.messages({ sinceMs: sinceMs - IDLE_MS / 2 }).length - during;
    t.expect(TAIL_ALONE, during - idle < QUERIES / 2, () => ({
      kind: 'queries cause messages between servers',
      message: `${QUERIES} queries caused about ${during - idle} messages between the servers`,
    }));
  },
};

/**
 * Restarts one server, and makes a second one fail at a drawn step of the first one's return.
 * Consecutive seeds go through all pairs of servers.
 */
export const failureDuringJoin: ChainScenario = {
  name: 'chain/failure-during-join',
  description: "a second server crashes or is cut off at any step of a restarted server's return",
  atLeast: { crashes: 1 },
  plan(stream, { servers }, turn = 0) {
    const atMs = stream('restart').between(50, 200);
    const node = `s${turn % servers}`;
    return { faults: [{ id: 'restart', kind: 'crash', node, atMs, untilMs: atMs + 10 }] };
  },
  async run(t, cluster) {
    const servers = fleet('s', t.params.servers);
    const random = t.world.streams.stream('second failure');
    const [restart] = t.plan.faults;
    // With two servers, the second failure would destroy the last copy.
    if (restart?.kind === 'crash' && servers.length > 2) {
      const returning = servers.find((server) => server === restart.node) ?? servers[0]!;
      const others = servers.filter((server) => server !== returning);
      await t.sleep(restart.untilMs ?? 0);
      const step = nthMessage(t, { from: others, to: returning }, random.between(1, 12));
      await t.inTime(10 * t.params.leaseMs, step);
      const node = random.pick(others);
      t.inject(
        random.chance(1, 2)
          ? { id: 'second', kind: 'crash', node }
          : { id: 'second', kind: 'cut', between: [node] },
      );
      await t.sleep(random.between(1, 3 * t.params.leaseMs));
    }
    await cluster.healAndFinish(t.now());
  },
};

export const routeHint: Hint = {
  checks: [ALONG_THE_CHAIN, TAIL_ALONE],
  isEssential: true,
  guarantee: 'updates pass through every server in order, and the tail alone answers queries',
  source: 'Chain replication §3',
  tests: [],
  questions: [
    'Does each server forward an update only to its successor?',
    'Why does the tail need no other server to know the latest committed value?',
  ],
};

/** Tests what a server owes its clients after it has missed a part of the log. */
import { fleet, type Hint } from '../../framework/authoring/index.ts';
import { ensureNode } from './recipes.ts';
import type { ZooKeeperScenario } from './scenarios.ts';
import { connect } from './session-checker.ts';

const WATCH_TRIGGERS = 'a watch triggers after its server has caught up';

/** The time at which the server is cut off, in ms. A leader has been elected long before. */
const CUT_MS = 2000;
/** The time that the server gets to catch up, in ms. */
const CATCH_UP_MS = 3000;
/** The size of each of the writes that make the other servers take a snapshot. */
const BULK_BYTES = 4000;

/**
 * A client sets a watch, and its server is then cut off from the others. After a short cut, the
 * server gets a snapshot that hides the watched change. After a long cut, it learns from the log
 * that the client's session has expired. Either way it must close the connection, which triggers
 * the watch. Consecutive seeds go through all servers and both cases.
 */
export const absentServer: ZooKeeperScenario = {
  name: 'zookeeper/absent-server',
  description: 'a server misses a watched change behind a snapshot, or the end of a session',
  // Keep the watcher connected during the cut, so that only the server under test can notify it.
  defaults: { dropsIsolated: false },
  checks: [],
  plan(_, { servers, sessionMs }, turn = 0) {
    const absent = `s${turn % servers}`;
    const others = fleet('s', servers).filter((server) => server !== absent);
    const isLong = Math.floor(turn / servers) % 2 === 1;
    const untilMs = CUT_MS + Math.ceil(isLong ? 4 * sessionMs : sessionMs / 2);
    const between = [absent, others] as const;
    return { clients: [], faults: [{ id: 'away', kind: 'cut', between, atMs: CUT_MS, untilMs }] };
  },
  async run(t, { observer }) {
    const [cut] = t.plan.faults;
    const absent = cut?.kind === 'cut' ? cut.between?.[0] : undefined;
    // A shrunk plan may have lost the cut, and two servers have no majority without each other.
    if (typeof absent !== 'string' || cut?.untilMs === undefined || t.params.servers < 3) return;
    const others = fleet('s', t.params.servers).filter((server) => server !== absent);
    const expires = cut.untilMs - cut.atMs >= 4 * t.params.sessionMs;
    let isTriggered = false;
    t.addClient('watcher', async (env) => {
      await env.sleep(CUT_MS / 2);
      const zk = connect(env, { t, observer }, [absent]);
      await zk.request({ op: 'exists', path: '/flag', watch: true }, () => (isTriggered = true));
    });
    t.addClient('writer', async (env) => {
      const zk = connect(env, { t, observer }, others);
      await env.sleep(cut.atMs + 1);
      if (expires) return;
      await ensureNode(zk, '/flag');
      for (let i = 0; i < 10; i++) {
        await zk.request({ op: 'setData', path: '/', data: 'x'.repeat(BULK_BYTES), version: -1 });
      }
    });
    await t.expectDone('the run finishes', t.params.convergeMs, t.clientsDone(), () => {
      return 'a client is still waiting for a reply, although a majority is connected';
    });
    await t.sleep(Math.max(0, cut.untilMs - t.world.now()) + CATCH_UP_MS);
    t.expectInTime(WATCH_TRIGGERS, isTriggered, () =>
      expires
        ? `the session of the watcher has expired, but ${absent} has not closed its connection`
        : `/flag was created while ${absent} was away, but the watcher has not been notified`,
    );
  },
};

export const absentServerHint: Hint = {
  checks: [WATCH_TRIGGERS],
  guarantee: 'a client is never left waiting for a watch that can no longer trigger',
  source: 'the handout, requirements 6 and 7',
  tests: [],
  questions: [
    'What do you do with the open connections in onRestored()?',
    "What do you do when an expire entry ends the session of one of this server's connections?",
  ],
};

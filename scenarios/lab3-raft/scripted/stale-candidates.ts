import type { Decisions } from '../../../framework/definitions/define/plan.ts';
import type { DrawStream } from '../../../framework/definitions/define/scenario.ts';
import type { ScriptedTest } from '../scripted.ts';

const SERVERS = 5;

/** Time at which the two stale servers are reconnected and two others crash, in ms. */
const TURN_MS = 8000;

/**
 * Clock drift that makes the servers with stale logs run 50% fast, which is the maximum. It
 * shortens their election timeouts to two thirds.
 */
const DRIFT_PPM = 500_000;

/** Number of commands that the stale servers miss. */
const COMMANDS = 5;

/**
 * Checks that a denied vote request does not reset the election timer (Figure 2, followers). Two of
 * the three running servers have stale logs and fast clocks, so they keep starting elections that
 * they cannot win. If their requests reset the timer of the third server, it never becomes a
 * candidate, and no leader is elected.
 */
export const staleCandidates: ScriptedTest = {
  name: 'raft/stale-candidates',
  description:
    'servers that cannot win keep requesting votes; a server that can win is still elected',
  servers: SERVERS,
  atLeast: { leaders: 2, crashes: 2, agreements: 6 },
  plan: (stream) => ({ profile: 'lab-reliable-long-delays', faults: drawFaults(stream) }),
  async script(official, _cluster, t) {
    for (let i = 0; i < COMMANDS; i++) await official.agree(3);
    await t.sleep(Math.max(0, TURN_MS - t.now()));
    await official.checkOneLeader();
    await official.agree(3);
  },
};

function drawFaults(stream: DrawStream): Decisions['faults'] {
  const ids = stream('roles').shuffle(Array.from({ length: SERVERS }, (_, i) => `s${i}`));
  const stale = ids.slice(0, 2);
  const gone = ids.slice(2, 4);
  return [
    { id: 'behind', kind: 'cut', atMs: 0, untilMs: TURN_MS, between: [stale, ids] },
    { id: 'fast', kind: 'clock', atMs: TURN_MS, node: stale, driftPpm: DRIFT_PPM },
    { id: 'gone', kind: 'crash', atMs: TURN_MS, node: gone },
  ];
}

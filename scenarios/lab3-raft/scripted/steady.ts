import type { Cluster } from '../cluster.ts';
import type { ScriptedTest } from '../scripted.ts';

/** Length of the period in which no commands are submitted, in ms. */
const QUIET_MS = 20_000;
/** Length of the window in which RPCs are counted, in ms. */
const SPAN_MS = 5000;
const COMMANDS = 20;
const POLL_MS = 1;
const SPAN_S = SPAN_MS / 1000;
/** Timeout for one command to commit, in ms. It allows for a leader that waits for a heartbeat. */
const TIMEOUT_MS = 2000;

/**
 * Checks that the leader, the heartbeat rate and the commit latency stay stable over time. A
 * permanently dead server must neither slow down the others nor attract more and more RPCs.
 */
export const steady: ScriptedTest = {
  name: 'raft/steady',
  description:
    'the cluster is idle, then one server fails permanently; the others continue as before',
  servers: 5,
  atLeast: { commands: 3 * COMMANDS },
  async script(official, cluster, t) {
    const { counters } = t.world.network;
    const leader = await official.checkOneLeader();
    const { term } = (await cluster.state(leader))!;
    const callsMade = async (): Promise<number> => {
      const before = counters.calls;
      await t.sleep(SPAN_MS);
      return counters.calls - before;
    };
    const agreed = async (): Promise<number> => {
      const startedAt = t.now();
      const index = (await cluster.start(leader, official.command()))?.index ?? Infinity;
      const isApplied = (): boolean => cluster.server(leader)!.service.lastApplied >= index;
      while (!isApplied() && t.now() < startedAt + TIMEOUT_MS) await t.sleep(POLL_MS);
      if (isApplied()) t.count('commands');
      return t.now() - startedAt;
    };
    /** Measures the median commit latency, in ms. */
    const pace = async (): Promise<number> => {
      const times: number[] = [];
      for (let i = 0; i < COMMANDS; i++) times.push(await agreed());
      return times.toSorted((a, b) => a - b)[COMMANDS / 2]!;
    };

    await official.agree();
    const atFirst = await pace();
    const calls = await callsMade();
    const expectPace = async (phaseInKind: string, phase: string): Promise<void> => {
      const state = await cluster.state(leader);
      const isLeading = state?.isLeader === true && state.term === term;
      t.expect('the leader and the term do not change while nothing fails', isLeading, () => ({
        kind: `s${leader} led term ${term}; it is in ${state?.term} by now`,
        subject: { node: `s${leader}`, term: term + 1 },
        message:
          `s${leader} was the leader of term ${term}, but lost leadership although it never ` +
          `crashed or lost its majority; it is now in term ${state?.term}`,
      }));
      const now = await pace();
      t.expectWithin('commands do not get slower over time', now <= 3 * atFirst + 20, () => {
        const [first, later] = [atFirst, now].map(Math.round);
        return {
          subject: { node: `s${leader}`, field: 'commitIndex' },
          kind: `a command took ${first} ms at first, and ${later} ms ${phaseInKind}`,
          message: `committing a command took ${first} ms at the start, but ${later} ms ${phase}`,
        };
      });
    };

    await t.sleep(QUIET_MS);
    const callsLater = await callsMade();
    t.expectWithin('the heartbeat rate does not drop over time', 2 * callsLater >= calls, () => ({
      subject: { node: `s${leader}` },
      kind: `${calls} calls in ${SPAN_S} s at first, and ${callsLater} after a quiet time`,
      message:
        `the idle cluster sent ${calls} RPCs in ${SPAN_S} s at the start, but only ` +
        `${callsLater} after a long idle period`,
    }));
    await expectPace('after a quiet time', 'after a long idle period');

    cluster.crash((leader + 1) % cluster.size);
    const callsToDead = await callsMade();
    await t.sleep(QUIET_MS);
    const callsToDeadLater = await callsMade();
    expectBoundedRate(t, [leader, (leader + 1) % cluster.size], callsToDead, callsToDeadLater);
    await expectPace('with a server that is down', 'after a follower crashed');
  },
};

/** @param servers the leader and the crashed server */
function expectBoundedRate(
  t: Cluster['t'],
  servers: readonly number[],
  callsToDead: number,
  callsToDeadLater: number,
): void {
  const isBounded = callsToDeadLater <= 2 * callsToDead;
  t.expectWithin('the rate of RPCs to a crashed server stays bounded', isBounded, () => ({
    subject: { node: servers.map((i) => `s${i}`) },
    kind: `${callsToDead} calls in ${SPAN_S} s after a crash, and ${callsToDeadLater} later`,
    message:
      `after a crash, the number of RPCs per ${SPAN_S} s grew from ${callsToDead} ` +
      `to ${callsToDeadLater}`,
  }));
}

import type { ServerState } from '../../raft/index.ts';
import { linksOf } from '../../sim/faults/message-rule.ts';
import { areSeparated } from '../../sim/faults/partition.ts';
import { targetsOf } from '../../sim/faults/target.ts';
import type { FaultAction } from '../../sim/index.ts';
import type { Session } from './session.ts';

const POLL_MS = 10;

/** A server that has not answered the tester for this long is paused, in ms. */
const PAUSED_MS = 100;

/** Resolves with a server's answer to the tester, or with undefined if the server is paused. */
export function unlessPaused<T>({ t }: Session, answer: Promise<T>): Promise<T | undefined> {
  return t.inTime(PAUSED_MS, answer).then((isInTime) => (isInTime ? answer : undefined));
}

/** Returns true if a fault keeps one server from completing any call to another. */
function stopsCalls(fault: FaultAction, from: string, to: string): boolean {
  if (from === to || 'flapMs' in fault || 'types' in fault) return false;
  if (fault.kind === 'partition') return areSeparated(fault.groups)(from, to);
  if (fault.kind === 'cut') return linksOf(fault)(from, to);
  // A loss also hits replies. If it applies to all links, no other leader can arise.
  if (fault.kind !== 'loss' || fault.ppm < 1_000_000 || targetsOf(fault).length === 0) return false;
  return linksOf(fault)(from, to) || linksOf(fault)(to, from);
}

/**
 * Waits for a leader that can commit, and returns its name. A server that was cut off still claims
 * to lead, so the leader must also reach a majority that is in its term.
 * @param stateOf resolves with undefined if the server is down
 */
export async function waitForLeader(
  session: Session,
  ids: readonly string[],
  stateOf: (server: number) => Promise<ServerState | undefined>,
): Promise<string> {
  const { t } = session;
  const isCut = (from: string, to: string): boolean =>
    t.world.activeFaults.some((fault) => stopsCalls(fault, from, to));
  // Even the first poll takes time, so that a test can call this in a loop.
  for (let pauseMs = 1; ; pauseMs = Math.min(pauseMs + POLL_MS, 10 * POLL_MS)) {
    await t.sleep(pauseMs);
    const states = await Promise.all(ids.map((_, i) => unlessPaused(session, stateOf(i))));
    const leader = ids.find((id, i) => {
      const own = states[i];
      if (own?.isLeader !== true) return false;
      const terms = states.flatMap((state, j) => (state && !isCut(id, ids[j]!) ? state.term : []));
      const followers = terms.filter((term) => term === own.term).length;
      return 2 * followers > ids.length && Math.max(...terms) === own.term;
    });
    if (leader !== undefined) return leader;
  }
}

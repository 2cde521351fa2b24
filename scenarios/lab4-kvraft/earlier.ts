/** The clerks' search for the leader in the plans of releases up to 0.12.0. */
import { needsRetry, type LeaderSearch } from '../../kvsrv/replicated/leader-search.ts';

/**
 * Returns a search that tries each server exactly once per round.
 * @param startsAt where a request starts: at the server that was last asked (lab 4), or at the one
 *   that last replied as the leader (lab 5)
 */
export function searchWithoutReturns(startsAt: 'asked' | 'replied'): LeaderSearch {
  return (_env, servers, rules, pause) => {
    let first = 0;
    return async (call, givesUp) => {
      const tried = new Set<number>();
      for (let sent = 1, failed = 0, asked = first; ; sent++) {
        if (startsAt === 'asked') first = asked;
        const reply = await call(asked);
        if (!needsRetry(reply)) {
          if (startsAt === 'replied') first = asked;
          return { reply: reply as never, sent, failed };
        }
        if (rules.mayHaveHappened(reply)) failed++;
        if (givesUp(sent)) return { reply: undefined, sent, failed };
        tried.add(asked);
        if (sent % servers === 0) {
          await pause(sent / servers);
          tried.clear();
        }
        asked = rules.nextServer(asked, servers, reply, tried);
      }
    };
  };
}

import type { Random } from '../../random/random.ts';
import type { Delay } from '../delay.ts';
import type { Pause } from '../pause.ts';
import type { Priorities } from '../priorities.ts';
import { drawIntensity } from './intensity.ts';
import type { Window } from './patterns.ts';

/**
 * Maximum number of times that link priorities change during a run. Bugs that need more changes are
 * rare (PCT, Burckhardt et al. 2010, §2).
 */
const MAX_CHANGE_POINTS = 5;

/** If the length of a run is unknown, all priority changes happen before this time, in ms. */
const EARLY_MS = 10_000;

/**
 * Generates a priority schedule that does not depend on node names, so it works for any run. At
 * each change point, all links get new random priorities.
 */
export function prioritySchedule(random: Random, id: string): Priorities[] {
  const windowMs = drawIntensity(random, 1, 50);
  const times = Array.from({ length: random.below(MAX_CHANGE_POINTS + 1) }, () => {
    return random.between(1, EARLY_MS);
  });
  const starts = [...new Set([0, ...times])].toSorted((a, b) => a - b);
  return starts.map((atMs, n): Priorities => {
    const until = starts[n + 1];
    const lasting = until === undefined ? { atMs } : { atMs, untilMs: until };
    return { id: `${id}.${n}`, kind: 'priorities', ...lasting, windowMs };
  });
}

/**
 * Generates a priority schedule (PCT, Burckhardt et al. 2010). Every link gets a random priority.
 * At a few random change points, either one link falls behind all others permanently, or one node
 * pauses briefly.
 *
 * Most ordering bugs need only a few messages in a specific order. With n links, k messages and d
 * required orderings, a run finds the bug with a probability of roughly 1/(n k^(d-1)) or more.
 */
export function drawPriorities(
  random: Random,
  id: string,
  nodes: readonly string[],
  { fromMs, untilMs }: Window,
): (Priorities | Delay | Pause)[] {
  const windowMs = drawIntensity(random, 1, 200);
  const whole = { atMs: fromMs, untilMs };
  const changes = Array.from({ length: random.below(MAX_CHANGE_POINTS + 1) }, (_, n) => {
    const atMs = random.between(fromMs, Math.max(fromMs, untilMs - 1));
    const [a, b] = random.shuffle(nodes) as [string, string | undefined];
    const change = `${id}.${n}`;
    if (random.chance(1, 2) || b === undefined) {
      const pause: Pause = {
        id: change,
        kind: 'pause',
        atMs,
        untilMs: Math.min(untilMs, atMs + windowMs),
        node: a,
      };
      return pause;
    }
    const behind = (n + 1) * windowMs;
    const delay: Delay = {
      id: change,
      kind: 'delay',
      atMs,
      untilMs,
      from: a,
      to: b,
      extraMs: [behind, behind],
    };
    return delay;
  });
  return [{ id, kind: 'priorities', ...whole, windowMs }, ...changes];
}

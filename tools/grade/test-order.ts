/** Orders graded tests so that a bug is found early. Sweeps, grades and the watch screen use it. */
import type { GradedTest } from './grading.ts';
import { RECORDED_EVENTS } from './recorded-events.ts';

/** The cost of a scenario that has no record, such as one of a user's pack. */
const DEFAULT_EVENTS = 3000;

/** Starting and checking a run takes about as long as this many events. */
const SETUP_EVENTS = 200;

/** Tests below this cost take no noticeable time, so their differences hardly matter. */
const CHEAP_EVENTS = 800;

/** A sweep runs each test of at most this many events once, before anything else. */
const QUICK_EVENTS = 1000;

/** The approximate number of runs in one seed of a search. */
const RUNS_PER_SEARCH = 115;

/** Returns the cost of one seed, in events. It never depends on the machine or the tested code. */
export function costOf({ scenario, faults }: Pick<GradedTest, 'scenario' | 'faults'>): number {
  const events = SETUP_EVENTS + (RECORDED_EVENTS[scenario] ?? DEFAULT_EVENTS);
  return faults === 'auto' ? RUNS_PER_SEARCH * events : events;
}

/**
 * Puts the cheapest tests first, whatever their part. Very cheap tests keep the course's order, so
 * that a student sees the most basic failure.
 */
export function cheapestFirst(tests: readonly GradedTest[]): GradedTest[] {
  const rankOf = (test: GradedTest): number => Math.max(CHEAP_EVENTS, costOf(test));
  return tests.toSorted((a, b) => rankOf(a) - rankOf(b) || byPart(a, b));
}

/** Sorts tests by part, and puts the cheapest tests of each part first. */
export function partByPart(tests: readonly GradedTest[]): GradedTest[] {
  return cheapestFirst(tests).toSorted(byPart);
}

/** Compares two tests by the order of their parts in the course. */
export function byPart(a: GradedTest, b: GradedTest): number {
  return Number(a.part > b.part) - Number(a.part < b.part);
}

/** One run of a test. `index` is the number of its earlier runs. */
export interface Turn {
  readonly test: GradedTest;
  readonly index: number;
}

/** Returns true for the first run of a quick test, with which a sweep opens. */
export function isOpening({ test, index }: Turn): boolean {
  return index === 0 && costOf(test) <= SETUP_EVENTS + QUICK_EVENTS;
}

/**
 * Yields endless rounds of runs, which cost `budget` events on average. A round saves what it does
 * not spend, so that a costly test eventually gets its turn. A test that costs four times as much
 * as another gets half as many seeds.
 * @param needsOneRun returns true for a test to which further seeds add nothing
 */
export function* roundsOfTurns(
  tests: readonly GradedTest[],
  budget: number,
  needsOneRun: (test: GradedTest) => boolean,
): Generator<Turn[], never, void> {
  const queue = partByPart(tests).map((test) => ({ test, cost: costOf(test), runs: 0 }));
  const rankOf = ({ test, cost, runs }: (typeof queue)[number]): number => {
    // A grade gives a test few seeds if its runs are alike, or slower than their events suggest.
    const seeds = 1 + runs / Math.min(1, test.weight);
    return seeds * seeds * (cost + CHEAP_EVENTS);
  };
  for (let credit = budget; ; credit += budget) {
    const round: Turn[] = [];
    while (queue.length > 0) {
      const next = queue.reduce((best, one) => (rankOf(one) < rankOf(best) ? one : best));
      if (next.cost > credit) break;
      credit -= next.cost;
      round.push({ test: next.test, index: next.runs++ });
      if (needsOneRun(next.test)) queue.splice(queue.indexOf(next), 1);
    }
    yield round;
  }
}

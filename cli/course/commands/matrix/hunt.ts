import type { SeedSearch } from '../../../../tools/grade/matrix/kill-matrix.ts';

/** The distance between the first seeds of consecutive seed ranges, so that they do not overlap. */
const RANGE_SEEDS = 100_000;

/** Limits of the search for a failing seed. */
export interface SearchLimits {
  /** Maximum number of seeds per range. */
  readonly most: number;
  readonly ranges: number;
}

/** Runs one scenario with one bug enabled. Every method resolves with undefined if interrupted. */
export interface BugTrial {
  /** Loads the code, so that loading is not counted in the time of the seeds. */
  ready(): Promise<true | undefined>;
  /** Runs a seed and returns the name of the failed check, or null if it passes. */
  killer(seed: string): Promise<string | null | undefined>;
  /** Returns true if the code without the bug passes this seed. */
  isClean(seed: string): Promise<boolean | undefined>;
}

/** The progress of the search for a failing seed in one range of seeds. */
interface RangeSearch {
  readonly range: number;
  seeds: number;
  wallMs: number;
  falseAlarms: number;
  check: string | null;
  isOver: boolean;
}

/** Searches each seed range for its first seed that catches the bug. Undefined if interrupted. */
export async function hunt(
  trial: BugTrial,
  { most, ranges }: SearchLimits,
): Promise<readonly SeedSearch[] | undefined> {
  const searches = Array.from({ length: ranges }, (_, range): RangeSearch => {
    return { range, seeds: 0, wallMs: 0, falseAlarms: 0, check: null, isOver: false };
  });
  for (let open = searches; open.length > 0; open = open.filter(({ isOver }) => !isOver)) {
    if ((await trial.ready()) === undefined) return undefined;
    for (const search of open) if (!(await runUntilFailure(trial, search, most))) return undefined;
    // Verify that the correct code passes each seed that failed with the bug. Do this only after
    // all ranges have been searched, so that the worker switches between the two versions less
    // often.
    for (const search of open) {
      if (search.check === null) continue;
      const isClean = await trial.isClean(seedOf(search));
      if (isClean === undefined) return undefined;
      if (isClean) continue;
      search.falseAlarms++;
      search.check = null;
      search.isOver = search.seeds >= most;
    }
  }
  return searches.map(({ seeds, wallMs, check, falseAlarms }) => {
    const isHit = check !== null;
    return { seeds: isHit ? seeds : undefined, wallMs, check: check ?? undefined, falseAlarms };
  });
}

/** Runs the seeds of a range until one fails. Returns false if interrupted. */
async function runUntilFailure(
  trial: BugTrial,
  search: RangeSearch,
  most: number,
): Promise<boolean> {
  const startedMs = performance.now();
  while (search.seeds < most && search.check === null) {
    search.seeds++;
    const check = await trial.killer(seedOf(search));
    if (check === undefined) return false;
    search.check = check;
  }
  search.wallMs += performance.now() - startedMs;
  search.isOver = true;
  return true;
}

function seedOf({ range, seeds }: RangeSearch): string {
  return String(range * RANGE_SEEDS + seeds);
}

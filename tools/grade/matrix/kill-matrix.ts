import type { CourseCatch } from '../../../framework/pack/pack.ts';
import { ExitCode } from '../../../framework/definitions/judge/exit-code.ts';
import { median } from '../../../framework/harness/sweep/summary.ts';
import { sum } from '../../../framework/common/sum.ts';
import { largestGroups } from '../../../framework/common/largest-groups.ts';

/** The result of searching one range of seeds for a seed that catches a bug. */
export interface SeedSearch {
  /**
   * Number of seeds up to the first failure, or undefined if no seed in the range caught the bug.
   */
  readonly seeds: number | undefined;
  /** Wall-clock time of the search, in ms. */
  readonly wallMs: number;
  /** Name of the check that caught the bug. */
  readonly check?: string | undefined;
  /** Number of seeds at which the correct code fails too. They do not count as catching the bug. */
  readonly falseAlarms: number;
}

/** The median and the worst value over several seed ranges. */
export interface Spread {
  readonly median: number;
  readonly worst: number;
}

/** A {@link Spread} of seed counts. Null means that more seeds are needed than were tried. */
export interface SeedSpread {
  readonly median: number | null;
  readonly worst: number | null;
}

/** Statistics on how quickly one scenario catches ("kills") one bug. */
export interface Kill {
  readonly scenario: string;
  /**
   * Whether checks could inspect the servers' state. Null if the scenario has no `view` parameter.
   */
  readonly view: boolean | null;
  readonly seeds: SeedSpread;
  /** Wall-clock time to the first failure, or to the end of a range without one. */
  readonly wallMs: Spread;
  /** The check that most often caught the bug, or null if none did. */
  readonly check: string | null;
  /** All checks that caught the bug in some range, the most frequent first. */
  readonly checks: readonly string[];
  readonly ranges: number;
  /** Number of ranges in which the bug was caught. */
  readonly found: number;
  readonly falseAlarms: number;
}

/**
 * One pass over a lab's official tests, with one seed each, up to the first that catches the bug.
 */
export interface OfficialPass {
  /** The test that caught the bug, or undefined if none did. */
  readonly test?: string | undefined;
  readonly check?: string | undefined;
  /** Number of tests that were run. */
  readonly tests: number;
  readonly wallMs: number;
  readonly falseAlarms: number;
}

/** Statistics on how well the official tests alone catch one bug. */
export interface OfficialKill {
  readonly killed: boolean;
  /** The test that most often caught the bug. */
  readonly test: string | null;
  readonly check: string | null;
  /** Median number of tests run until the bug was caught, over the passes that caught it. */
  readonly seeds: number | null;
  readonly passes: number;
  /** Number of passes that caught the bug. */
  readonly found: number;
  /** Median wall-clock time of the passes that caught the bug, or of all passes if none did. */
  readonly wallMs: number;
  readonly falseAlarms: number;
}

/** The results for one bug. `bugs matrix --json` prints it as one line. */
export interface MatrixRow {
  readonly format: 1;
  readonly specimen: string;
  readonly lab?: number | undefined;
  readonly title: string;
  readonly killed: boolean;
  readonly kills: readonly Kill[];
  readonly official?: OfficialKill | undefined;
  /** The result of the course's own Go test suite on this bug, if it was measured. */
  readonly course?: CourseCatch | undefined;
}

export function killOf(scenario: string, view: boolean | null, hunts: readonly SeedSearch[]): Kill {
  const seeds = hunts.map((hunt) => hunt.seeds ?? Infinity);
  const walls = hunts.map(({ wallMs }) => wallMs);
  const checks = byFrequency(hunts.map(({ check }) => check));
  return {
    scenario,
    view,
    seeds: { median: finite(median(seeds)), worst: finite(Math.max(...seeds)) },
    wallMs: { median: Math.round(median(walls)), worst: Math.round(Math.max(...walls)) },
    check: checks[0] ?? null,
    checks,
    ranges: hunts.length,
    found: hunts.filter((hunt) => hunt.seeds !== undefined).length,
    falseAlarms: sum(hunts, (hunt) => hunt.falseAlarms),
  };
}

export function officialKillOf(passes: readonly OfficialPass[]): OfficialKill {
  const found = passes.filter(({ test }) => test !== undefined);
  const counted = found.length === 0 ? passes : found;
  return {
    killed: found.length > 0,
    test: byFrequency(found.map(({ test }) => test))[0] ?? null,
    check: byFrequency(found.map(({ check }) => check))[0] ?? null,
    seeds: found.length === 0 ? null : median(found.map(({ tests }) => tests)),
    passes: passes.length,
    found: found.length,
    wallMs: Math.round(median(counted.map(({ wallMs }) => wallMs))),
    falseAlarms: sum(passes, (pass) => pass.falseAlarms),
  };
}

/** Returns true if any scenario or official test caught the bug. */
export function isKilled({ kills, official }: Pick<MatrixRow, 'kills' | 'official'>): boolean {
  return official?.killed === true || kills.some(({ found }) => found > 0);
}

/**
 * Returns the result of the scenario that finds the bug fastest: the one with the lowest median
 * number of seeds until a failure. Ties are broken by the worst case.
 */
export function soonest(kills: readonly Kill[]): Kill | undefined {
  const cost = ({ seeds }: Kill): readonly number[] => [
    seeds.median ?? Infinity,
    seeds.worst ?? Infinity,
  ];
  const found = kills.filter(({ found: ranges }) => ranges > 0);
  return found.toSorted((a, b) => {
    const [mine, others] = [cost(a), cost(b)];
    const at = mine[0] === others[0] ? 1 : 0;
    return mine[at] === others[at] ? 0 : mine[at]! - others[at]!;
  })[0];
}

/** The number of bugs caught out of a total. */
export interface Share {
  readonly killed: number;
  readonly of: number;
}

/** The summary of a matrix, which is the last line of `bugs matrix --json`. */
export interface MatrixSummary {
  readonly format: 1;
  readonly specimens: number;
  readonly killed: number;
  /** IDs of the bugs that were missed. */
  readonly alive: readonly string[];
  /** Seeds needed per caught bug, using the fastest scenario for each. */
  readonly seeds: SeedSpread;
  readonly wallMs: Spread;
  /** The share of bugs caught by black-box checks alone, among those tried that way. */
  readonly outside: Share;
  /** The share of bugs caught by the official tests alone. Unset if they were not tried. */
  readonly official?: Share | undefined;
  readonly falseAlarms: number;
  /** For each check, the number of bugs whose fastest scenario catches them with that check. */
  readonly checks: readonly { readonly check: string; readonly specimens: number }[];
  /** Total wall-clock time, in ms. */
  readonly elapsedMs: number;
  readonly isInterrupted: boolean;
  readonly exitCode: number;
}

export function summariseMatrix(
  rows: readonly MatrixRow[],
  elapsedMs: number,
  isInterrupted: boolean,
): MatrixSummary {
  const best = rows.flatMap(({ kills }) => soonest(kills) ?? []);
  const seeds = best.map((kill) => kill.seeds.median ?? Infinity);
  const walls = best.map((kill) => kill.wallMs.median);
  const alive = rows.filter(({ killed }) => !killed).map(({ specimen }) => specimen);
  const hidden = rows
    .map(({ kills }) => kills.filter(({ view }) => view === false))
    .filter((kills) => kills.length > 0);
  const judged = rows.flatMap(({ official }) => official ?? []);
  const isAllKilled = alive.length === 0 && rows.length > 0;
  return {
    format: 1,
    specimens: rows.length,
    killed: rows.length - alive.length,
    alive,
    // If no bug was caught, both values are null.
    seeds: {
      median: seeds.length === 0 ? null : finite(median(seeds)),
      worst: finite(Math.max(...(seeds.length === 0 ? [Infinity] : seeds))),
    },
    wallMs: { median: median(walls), worst: Math.max(0, ...walls) },
    outside: {
      killed: hidden.filter((kills) => soonest(kills) !== undefined).length,
      of: hidden.length,
    },
    official:
      judged.length === 0
        ? undefined
        : { killed: judged.filter(({ killed }) => killed).length, of: judged.length },
    falseAlarms: sum(rows, falseAlarmsOf),
    checks: countsOf(best.flatMap(({ check }) => check ?? [])),
    elapsedMs: Math.round(elapsedMs),
    isInterrupted,
    exitCode: isInterrupted
      ? ExitCode.interrupted
      : isAllKilled
        ? ExitCode.asExpected
        : ExitCode.violation,
  };
}

function falseAlarmsOf({ kills, official }: MatrixRow): number {
  return sum(kills, (kill) => kill.falseAlarms) + (official?.falseAlarms ?? 0);
}

function countsOf(checks: readonly string[]): MatrixSummary['checks'] {
  const count = (check: string): number => checks.filter((other) => other === check).length;
  return byFrequency(checks).map((check) => ({ check, specimens: count(check) }));
}

/** Returns the distinct names, the most frequent first. Ties keep their original order. */
export function byFrequency(names: readonly (string | undefined)[]): string[] {
  const known = names.filter((name) => name !== undefined);
  return largestGroups(known, (name) => name).map(([name]) => name!);
}

/** Converts Infinity to null, because JSON cannot represent it. */
function finite(value: number): number | null {
  return value === Infinity ? null : value;
}

import { isSameFailure } from '../../definitions/judge/failure-key.ts';
import { identityOf, isAsExpected, type RunResult } from '../../definitions/judge/result.ts';
import { wrap } from '../text/run.ts';
import { failureTitle } from '../failed-check.ts';
import { counted } from '../text/words.ts';
import { sweptSeed } from '../../definitions/define/run-seed.ts';

/** A seed whose result differs between two sweeps. */
export interface ChangedSeed {
  readonly seed: string;
  readonly before: RunResult;
  readonly after: RunResult;
}

/** The seed-by-seed comparison of two sweeps of one scenario. */
export interface SweepChanges {
  readonly scenario: string;
  /** Number of seeds with identical results. */
  readonly same: number;
  /** Seeds with a different verdict or failure. */
  readonly ends: readonly ChangedSeed[];
  /** Seeds with the same outcome but a different execution. */
  readonly ways: readonly ChangedSeed[];
  /** Number of seeds that only one of the sweeps has. */
  readonly only: { readonly before: number; readonly after: number };
}

/** Compares the results of two sweeps seed by seed. */
export function sweepChanges(
  scenario: string,
  before: Iterable<RunResult>,
  after: Iterable<RunResult>,
): SweepChanges {
  const old = new Map([...before].map((result) => [sweptSeed(result), result]));
  const [ends, ways]: [ChangedSeed[], ChangedSeed[]] = [[], []];
  let [same, onlyAfter] = [0, 0];
  for (const result of after) {
    const seed = sweptSeed(result);
    const was = old.get(seed);
    old.delete(seed);
    if (was === undefined) onlyAfter++;
    else if (identityOf(was) === identityOf(result)) same++;
    else
      (hasSameOutcome(was, result) ? ways : ends).push({
        seed,
        before: was,
        after: result,
      });
  }
  return { scenario, same, ends, ways, only: { before: old.size, after: onlyAfter } };
}

/** An edit between two sweeps can move the place of an error, so equal signatures count too. */
function hasSameOutcome(before: RunResult, after: RunResult): boolean {
  const isStoredAlike = before.verdict === after.verdict && before.signature === after.signature;
  return isStoredAlike || isSameFailure(before, after);
}

/** Maximum number of changed outcomes to print individually. */
const MAX_LISTED_SEEDS = 10;

/** Formats the comparison of two sweeps. */
export function sweepChangesText(changes: SweepChanges, width: number): string {
  const { scenario, same, ends, ways, only } = changes;
  const total = same + ends.length + ways.length;
  const lines = [`${scenario}  ${counted(total, 'seed')} compared, ${same} identical`];
  if (ends.length > 0) {
    lines.push(...listed(`${ends.length} with a different outcome`, ends, width));
    for (const { seed, before, after } of ends.slice(0, MAX_LISTED_SEEDS)) {
      lines.push(...wrap(`seed ${seed}: ${endingsText(before, after)}`, '    ', width));
    }
    if (ends.length > MAX_LISTED_SEEDS)
      lines.push(`    ... and ${ends.length - MAX_LISTED_SEEDS} more`);
  }
  if (ways.length > 0) {
    lines.push(
      ...listed(`${ways.length} with the same outcome but a different execution`, ways, width),
    );
  }
  if (only.before > 0) lines.push(`  ${seedsAre(only.before)} only in the first sweep`);
  if (only.after > 0) lines.push(`  ${seedsAre(only.after)} only in the second sweep`);
  const [first] = [...ends, ...ways];
  if (first !== undefined) lines.push(`  rerun    ${first.after.repro}`);
  return lines.join('\n');
}

function listed(what: string, changed: readonly ChangedSeed[], width: number): string[] {
  return wrap(`${what}: ${ranges(changed.map(({ seed }) => seed))}`, '  ', width);
}

/** Adds the messages if two different outcomes have the same verdict and check. */
function endingsText(before: RunResult, after: RunResult): string {
  const detail = before.reason === after.reason ? 'signature' : 'reason';
  const isAlike = ending(before) === ending(after);
  return [before, after]
    .map((result) => (isAlike ? `${ending(result)}: ${result[detail]}` : ending(result)))
    .join(' -> ');
}

function ending(result: RunResult): string {
  const { verdict, check } = result;
  return isAsExpected(result) || check === undefined
    ? verdict
    : `${verdict} (${failureTitle(result)})`;
}

/** Formats seeds with consecutive ones as ranges, such as `3, 5..9`. */
export function ranges(seeds: readonly string[]): string {
  const found: { first: string; last: string; next: string }[] = [];
  for (const seed of seeds) {
    const [, prefix = '', digits] = /^(.*?)(\d+)$/.exec(seed) ?? [];
    const next = digits === undefined ? '' : `${prefix}${Number(digits) + 1}`;
    const current = found.at(-1);
    if (current?.next === seed) Object.assign(current, { last: seed, next });
    else found.push({ first: seed, last: seed, next });
  }
  return found
    .map(({ first, last }) =>
      first === last ? first : `${first}..${last.replace(/^.*?(\d+)$/, '$1')}`,
    )
    .join(', ');
}

function seedsAre(count: number): string {
  return `${counted(count, 'seed')} ${count === 1 ? 'is' : 'are'}`;
}

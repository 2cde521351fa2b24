import type { SweepHeader } from '../../harness/files/sweep-file.ts';
import { runtimeDifferences } from '../../harness/define/code-runtime.ts';

/** In what two sweeps must agree for their results to be of one kind, and how it is called. */
const SAME: readonly (readonly [Exclude<keyof SweepHeader, 'runtime'>, string])[] = [
  ['scenario', 'scenario'],
  ['faultlab', 'version of Faultlab'],
  ['build', 'build of Faultlab'],
  ['code', 'code under test'],
  ['settings', 'settings'],
  ['whole', 'range of seeds'],
];

/** In words: in what a sweep differs from another one, of which it may be a part. */
export function differencesOfParts(one: SweepHeader, other: SweepHeader): string[] {
  const fields = SAME.filter(([field]) => one[field] !== other[field]).map(([field, name]) => {
    return `its ${name}: ${told(one, field)}, here ${told(other, field)}`;
  });
  const runtime = runtimeDifferences(one.runtime, other.runtime).map(
    ({ name, first, second }) => `its ${name}: ${first}, here ${second}`,
  );
  return [...fields, ...runtime];
}

/** The same, of sweeps that must be of the same seeds, too. */
export function differences(one: SweepHeader, other: SweepHeader): string[] {
  const seeds = one.seeds === other.seeds ? [] : [`its seeds: ${one.seeds}, here ${other.seeds}`];
  const found = differencesOfParts(one, other);
  return one.whole === other.whole ? [...found, ...seeds] : found;
}

/** A hash says nothing: the options do. */
function told(header: SweepHeader, field: (typeof SAME)[number][0]): string {
  if (field !== 'settings') return String(header[field] ?? 'none');
  const words = header.options.length === 0 ? 'none' : header.options.join(' ');
  return `${words} (${header.settings})`;
}

import type { SweepHeader } from '../../framework/definitions/files/sweep-file.ts';
import { runtimeDifferences } from '../../framework/definitions/define/code-runtime.ts';

/** The header fields that must match for two sweeps to be combined, with their display names. */
const SAME: readonly (readonly [Exclude<keyof SweepHeader, 'runtime' | 'otherTests'>, string])[] = [
  ['scenario', 'scenario'],
  ['faultlab', 'Faultlab version'],
  ['build', 'Faultlab build'],
  ['code', 'code under test'],
  ['settings', 'settings'],
  ['whole', 'seed range'],
];

/** Describes the differences that prevent two sweeps from being shards of the same sweep. */
export function differencesOfParts(one: SweepHeader, other: SweepHeader): string[] {
  const fields = SAME.filter(([field]) => one[field] !== other[field]).map(([field, name]) => {
    return `${name}: ${formatField(one, field)}, but now ${formatField(other, field)}`;
  });
  const runtime = runtimeDifferences(one.runtime, other.runtime).map(
    ({ name, first, second }) => `${name}: ${first}, but now ${second}`,
  );
  const [before, now] = [one, other].map(otherTestsOf);
  const tests =
    fields.length > 0 || before === now ? [] : [`other tests: ${before}, but now ${now}`];
  return [...fields, ...runtime, ...tests];
}

function otherTestsOf({ otherTests }: SweepHeader): string {
  if (otherTests === undefined) return 'none';
  const { planned, code } = otherTests;
  return code === undefined ? String(planned.length) : `${planned.length} of the code ${code}`;
}

/** Like {@link differencesOfParts}, but the two sweeps must also cover the same seeds. */
export function differences(one: SweepHeader, other: SweepHeader): string[] {
  const seeds = one.seeds === other.seeds ? [] : [`seeds: ${one.seeds}, but now ${other.seeds}`];
  const found = differencesOfParts(one, other);
  return one.whole === other.whole ? [...found, ...seeds] : found;
}

/** Formats a header field. For `settings`, it shows the options as well as their hash. */
function formatField(header: SweepHeader, field: (typeof SAME)[number][0]): string {
  if (field !== 'settings') return String(header[field] ?? 'none');
  const words = header.options.length === 0 ? 'none' : header.options.join(' ');
  return `${words} (${header.settings})`;
}

/** Compares the cost of a whole grade of the five example solutions with another version's. */
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { measureCommand } from './checker-command.ts';
import { BUGS, sourceOf } from './lab-bugs.ts';
import { withTempFolder } from './measure.ts';
import type { Table } from './table.ts';

/** @param baseline the folder of a built checkout */
export async function run(
  baseline: string,
  { count }: { readonly count: number },
): Promise<Table[]> {
  const args = ['grade', '.', '--count', String(count), '--jobs', '1'];
  const versions = [
    ['baseline', pathToFileURL(resolve(baseline, 'dist/cli/main.js')).href],
    ['this version', undefined],
  ] as const;
  const rows = [];
  for (const [version, command] of versions) {
    const { cpuS, peakMb } = await withTempFolder((folder) => {
      for (const [, name] of BUGS) writeFileSync(join(folder, `${name}.ts`), sourceOf(name));
      // A stricter check of 0.6.0 raises a false alarm, but the grade still runs every test.
      return measureCommand(args, folder, command === undefined ? [0] : [0, 1], command);
    });
    rows.push([version, cpuS, peakMb]);
  }
  const title = `"faultlab ${args.join(' ')}" on the examples of the five labs`;
  return [{ title, columns: ['version', 'CPU s', 'peak MB'], rows }];
}

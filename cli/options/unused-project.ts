import { existsSync } from 'node:fs';
import type { FixtureInfo } from '../../framework/harness/job/job.ts';
import { projectSolution } from '../../framework/loader/user-code/node-project.ts';
import { exportsBelow } from '../../framework/loader/user-code/node-source-folder.ts';
import { quoted } from '../../framework/report/shell-word.ts';
import type { FixtureOptions } from './fixture-options.ts';

/**
 * Returns a note if the reference implementation runs although the current project has code for the
 * scenario. `grade` finds that code without `--impl`, so users expect the same of other commands.
 */
export async function unusedProjectNotes(
  { layers = [] }: FixtureInfo,
  { impl, bug }: FixtureOptions,
): Promise<string[]> {
  const solution = (impl ?? bug) === undefined ? projectSolution() : undefined;
  if (solution === undefined || !existsSync(solution)) return [];
  if (!(await exportsBelow(solution)).some(({ name }) => layers.includes(name))) return [];
  return [`the reference implementation runs. To test your code, add --impl ${quoted(solution)}`];
}

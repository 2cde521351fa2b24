import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FileError } from '../harness/files/file-error.ts';
import { readText } from '../harness/files/node-read-text.ts';
import { parsePlan } from '../harness/files/plan-file.ts';
import type { Plan } from '../harness/define/plan.ts';
import type { RunResult } from '../harness/judge/result.ts';
import { prepareFolder, runFolder } from '../report/store/node-output-folder.ts';

/**
 * Saves the plan and result of a failed test run, so that it can be replayed. While a property
 * shrinks, each smaller plan overwrites the previous one.
 * @returns the path of the plan file
 * @throws FileError if it cannot be written
 */
export function keepPlan(plan: Plan, result: RunResult): string {
  const folder = runFolder(plan.scenario, `test-${plan.seed}`);
  const file = join(folder, 'plan.json');
  prepareFolder(folder);
  try {
    writeFileSync(join(folder, 'result.json'), `${JSON.stringify(result, undefined, 2)}\n`);
    writeFileSync(file, `${JSON.stringify(plan, undefined, 2)}\n`);
  } catch (error) {
    throw new FileError(file, `cannot be written: ${(error as Error).message}`);
  }
  return file;
}

/**
 * Reads a plan file, such as one that a failing test saved.
 * @throws FileError that names the file and the invalid field
 */
export function readPlan(file: string): Plan {
  return parsePlan(readText(file), file);
}

import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FileError } from '../harness/files/file-error.ts';
import { readText } from '../harness/files/node-read-text.ts';
import { parsePlanOrRegression } from '../harness/files/regression-file.ts';
import { FailureNumbers } from '../harness/judge/failure-key.ts';
import type { Plan } from '../harness/define/plan.ts';
import type { RunResult } from '../harness/judge/result.ts';
import { pointTo, prepareFolder, runFolder } from '../report/store/node-output-folder.ts';

/** The distinct failures that have been saved for each scenario and seed. */
const saved = new Map<string, FailureNumbers>();

/**
 * Saves the plan and result of a failed test run, so that it can be replayed. While a property
 * shrinks, each smaller plan overwrites the previous one with the same failure.
 * @returns the path of the plan file
 * @throws FileError if it cannot be written
 */
export function keepPlan(plan: Plan, result: RunResult): string {
  const first = runFolder(plan.scenario, `test-${plan.seed}`);
  if (!saved.has(first)) saved.set(first, new FailureNumbers());
  const index = saved.get(first)!.of(result);
  const folder = index === 0 ? first : `${first}-failure-${index + 1}`;
  const file = join(folder, 'plan.json');
  prepareFolder(folder);
  try {
    // An earlier replay may have left the trace of another plan.
    rmSync(join(folder, 'trace.ndjson'), { force: true });
    writeFileSync(join(folder, 'result.json'), `${JSON.stringify(result, undefined, 2)}\n`);
    writeFileSync(file, `${JSON.stringify(plan, undefined, 2)}\n`);
  } catch (error) {
    throw new FileError(file, `cannot be written: ${(error as Error).message}`);
  }
  pointTo(folder);
  return file;
}

/**
 * Reads a plan file that a failing test saved, or the plan of a regression.
 * @throws FileError that names the file and the invalid field
 */
export function readPlan(file: string): Plan {
  return parsePlanOrRegression(readText(file), file).plan;
}

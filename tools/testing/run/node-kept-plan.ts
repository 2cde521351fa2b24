import { rmSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { readText } from '../../../framework/common/node-read-text.ts';
import { parsePlanOrRegression } from '../../../framework/definitions/files/regression-file.ts';
import { FailureNumbers } from '../../../framework/definitions/judge/failure-key.ts';
import type { Plan } from '../../../framework/definitions/define/plan.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import type { Run } from '../../../framework/harness/run/run-plan.ts';
import {
  OUTPUT,
  planHash,
  pointTo,
  runFolder,
} from '../../../framework/report/store/node-output-folder.ts';
import { orFileError } from '../../../framework/report/store/node-file-errors.ts';
import { failureIn, freeFolder } from '../../../framework/report/store/node-saved-failures.ts';
import { runOrigin } from '../../../framework/report/store/node-run-origin.ts';
import { familyOf, isInFastCheck } from './failure-family.ts';
import type { VitestTask } from '../test-runner/node-vitest.ts';
import { planText } from '../../../framework/definitions/define/stored-values.ts';
import { writeFile } from '../../../framework/common/node-write-file.ts';

/**
 * Returns a short name that no other test has. Only Vitest says which test is running. Elsewhere,
 * the name stands for the run itself, or for all plans that one generated plan shrinks to.
 */
export function testName(task: VitestTask | undefined, run: Pick<Run, 'plan' | 'result'>): string {
  const own = familyOf(run)?.id ?? [run.plan, run.result.digest, run.result.reason];
  return planHash(task?.context === undefined ? [process.argv[1], own] : task.id).slice(0, 8);
}

/** The failures that one process has saved. */
export class KeptPlans {
  private readonly root: string;
  /** The distinct failures under each name. */
  private readonly saved = new Map<string, FailureNumbers>();
  /** For each of those failures, the folder of fast-check's latest candidate, if that is new. */
  private readonly drafts = new Map<string, string>();

  constructor(root: string = OUTPUT) {
    this.root = root;
  }

  /** See {@link keepPlan}. */
  keep(plan: Plan, result: RunResult, name: string, isCandidate: boolean): string {
    const { root, saved, drafts } = this;
    const first = resolve(runFolder(plan.scenario, `test-${name}`, root));
    const index = saved.getOrInsertComputed(first, () => new FailureNumbers()).of(result);
    const usual = index === 0 ? first : `${first}-failure-${index + 1}`;
    const draft = drafts.get(usual);
    if (draft !== undefined)
      orFileError(draft, () => rmSync(draft, { recursive: true, force: true }));
    const folder = relative('.', freeFolder(usual, result));
    if (isCandidate && failureIn(folder) === undefined) drafts.set(usual, resolve(folder));
    else drafts.delete(usual);
    const file = join(folder, 'plan.json');
    const stored = { ...result, ...runOrigin(plan) };
    writeFile(join(folder, 'result.json'), `${JSON.stringify(stored, undefined, 2)}\n`);
    writeFile(file, planText(plan));
    pointTo(folder, root);
    return file;
  }
}

const kept = new KeptPlans();

/**
 * Saves the plan and result of a failed test run, so that it can be replayed. While a property
 * shrinks, each smaller plan replaces the previous one with the same failure, which no report has
 * shown. All other failures stay.
 * @param name distinguishes the run's folder from those of other tests; see {@link testName}
 * @returns the path of the plan file
 * @throws FileError if it cannot be written
 */
export function keepPlan(plan: Plan, result: RunResult, name: string): string {
  const isCandidate = familyOf({ result }) !== undefined || isInFastCheck(new Error());
  return kept.keep(plan, result, name, isCandidate);
}

/**
 * Reads a plan file that a failing test saved, or the plan of a regression.
 * @throws FileError that names the file and the invalid field
 */
export function readPlan(file: string): Plan {
  return parsePlanOrRegression(readText(file), file).plan;
}

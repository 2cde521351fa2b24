import { existsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Plan } from '../../harness/define/plan.ts';
import {
  parsePlanOrRegression,
  type ExpectedFailure,
} from '../../harness/files/regression-file.ts';
import type { RunResult } from '../../harness/judge/result.ts';
import { worldChoices } from '../../harness/define/world-choices.ts';
import { parseJson } from '../../harness/files/json-file.ts';
import { planHash } from '../../report/store/node-output-folder.ts';
import type { Job } from '../../harness/run/job.ts';
import { isUsage, UsageError } from '../terminal/errors.ts';
import type { EachSeedOptions } from './seeds.ts';
import type { TargetOptions } from './target-options.ts';
import { readText } from '../../harness/files/node-read-text.ts';
import type { CodeRuntime } from '../../harness/define/code-runtime.ts';

/** Where the plan of a run comes from, as the user said it. */
export interface SubjectOptions extends TargetOptions, EachSeedOptions {}

/** What is to be run, and what is known of it. */
export interface Subject {
  readonly scenario: string;
  /** The choices to open it with: the code that the plan was run with, unless told otherwise. */
  readonly choices: TargetOptions;
  readonly isOtherCode: boolean;
  readonly job: Job;
  /** The file of the plan. */
  readonly file?: string | undefined;
  readonly recorded?: Recording | undefined;
  /** If it is a regression. */
  readonly expected?: ExpectedFailure | undefined;
}

type StoredResult = RunResult & { readonly planHash: string };

/** What was stored beside a plan: the digest it had, under which version and code. */
export interface Recording {
  readonly digest: string;
  readonly faultlab: string;
  readonly codeHash: string | undefined;
  readonly runtime?: CodeRuntime | undefined;
}

/**
 * A plan file, a regression, a folder of results, or a scenario with a seed.
 * @throws UsageError, FileError
 */
export function subject(what: string, options: SubjectOptions): Subject {
  const isOtherCode = options.impl !== undefined || options.specimen !== undefined;
  const isFolder = existsSync(what) && statSync(what).isDirectory();
  const planFile = join(what, 'plan.json');
  // A bare word such as `raft` is a scenario name, even if a folder happens to have that name.
  const file = isFolder && (existsSync(planFile) || !/^\w[\w-]*$/.test(what)) ? planFile : what;
  if (!/\.json$/i.test(file)) {
    // What begins like a path and is none was meant as one.
    if (/^(\.|\/|~)/.test(what) && !existsSync(what)) {
      throw new UsageError(`${what}: no such file or folder`);
    }
    const { seed = '1' } = options;
    if (seed === '') throw new UsageError('--seed: expected some text or a number');
    const job: Job = { from: { seed }, isTraced: true };
    return { scenario: what, choices: options, isOtherCode, job };
  }
  const unfit = [...worldChoices, 'set', 'input', 'faults', 'seeds', 'count', 'seed'] as const;
  const given = unfit.find((name) => options[name] !== undefined);
  if (given !== undefined) {
    throw new UsageError(`--${given} does not go with a plan: a plan holds all of that itself`);
  }
  const text = readText(file);
  const { plan, expected } = parsePlanOrRegression(text, file);
  const resultFile = join(dirname(file), 'result.json');
  const { scenarioFile, packs, impl, specimen } = plan.code ?? {};
  const code = { impl: impl && foundHere(impl), specimen };
  return {
    scenario: scenarioFile === undefined ? plan.scenario : foundHere(scenarioFile),
    choices: { pack: packs?.map(foundHere), ...options, ...(!isOtherCode && code) },
    isOtherCode,
    job: { from: { plan, file }, isTraced: true },
    file,
    // A regression says itself what it comes to.
    recorded:
      expected === undefined && existsSync(resultFile)
        ? recordingOf(resultFile, plan, planHash(JSON.parse(text)))
        : undefined,
    expected,
  };
}

/**
 * A file that a plan names by its whole path. On another machine, the project lies elsewhere: of
 * the ends of the path, the longest that is a file from here on.
 */
function foundHere(path: string): string {
  if (existsSync(path)) return path;
  const parts = path.split(/[/\\]/);
  const ends = parts.map((_, i) => parts.slice(i + 1).join('/')).slice(0, -1);
  return ends.find((end) => existsSync(end)) ?? path;
}

/** What does not fit the scenario is known only in the run; the file is what the user can mend. */
export function blaming(file: string | undefined): (error: unknown) => never {
  return (error) => {
    if (file !== undefined && error instanceof Error && isUsage(error)) {
      error.message = `${file}: ${error.message}`;
    }
    throw error;
  };
}

/** Nothing if the result beside a plan is not that of this plan, as it stands now. */
function recordingOf(resultFile: string, plan: Plan, hash: string): Recording | undefined {
  const result = (parseJson(readText(resultFile), resultFile) ?? {}) as Partial<StoredResult>;
  const { digest, planHash: hashThen = hash } = result;
  if (typeof digest !== 'string' || hashThen !== hash) return undefined;
  return {
    digest,
    faultlab: plan.faultlab,
    codeHash: plan.code?.hash,
    runtime: plan.code?.runtime,
  };
}

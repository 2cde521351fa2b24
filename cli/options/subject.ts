import { existsSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, sep } from 'node:path';
import type { Plan } from '../../framework/definitions/define/plan.ts';
import {
  parsePlanOrRegression,
  type ExpectedFailure,
} from '../../framework/definitions/files/regression-file.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import { worldChoices } from '../../framework/definitions/define/world-choices.ts';
import { kindOf, parseJson } from '../../framework/definitions/files/json-file.ts';
import {
  isShrunkPlan,
  OUTPUT,
  planHash,
  SHRUNK,
} from '../../framework/report/store/node-output-folder.ts';
import type { RunOrigin } from '../../framework/report/store/node-run-origin.ts';
import type { FailureIdentity } from '../../framework/definitions/judge/failure-key.ts';
import type { Job } from '../../framework/harness/job/job.ts';
import { UsageError } from '../../framework/common/usage-error.ts';
import type { EachSeedOptions } from './seeds.ts';
import { unpackSentFailure } from './sent-failure.ts';
import type { FixtureOptions } from './fixture-options.ts';
import { readText } from '../../framework/common/node-read-text.ts';
import type { CodeRuntime } from '../../framework/definitions/define/code-runtime.ts';
import {
  codeOfPlan,
  fromHere,
  rejectPlanOfCopy,
  savedPath,
  withFaultsPath,
} from '../../framework/loader/load/node-code-paths.ts';
import { optionName } from '../../framework/harness/experiment/fault-options.ts';
import { settingNames } from '../../framework/harness/experiment/settings.ts';

/** The options of a command that takes one run as its argument. */
export interface SubjectOptions extends FixtureOptions, EachSeedOptions {}

/** The run that a command's argument refers to, with anything that was saved about it. */
export interface Subject {
  readonly scenario: string;
  /**
   * The options for opening the scenario. For a saved plan, they select the code that the plan
   * names, unless the command line selects other code.
   */
  readonly choices: FixtureOptions;
  readonly isOtherCode: boolean;
  readonly job: Job;
  /** Path of the plan file, if the run comes from one. */
  readonly file?: string | undefined;
  readonly recorded?: Recording | undefined;
  /** The expected failure, if the file is a regression. */
  readonly expected?: ExpectedFailure | undefined;
}

type StoredResult = RunResult &
  RunOrigin &
  Pick<Recording, 'lastTracedEvent'> & { readonly planHash: string };

/** The digest of a saved run, and the version and code that produced it. */
export interface Recording {
  /** Empty if the run hung, or if only the result of the run before shrinking was saved. */
  readonly digest: string;
  readonly outcome: FailureIdentity & Partial<RunResult>;
  /** See {@link JobReport.lastEvent}. */
  readonly lastTracedEvent?: number | undefined;
  readonly build: RunOrigin['build'];
  readonly faultlab: string;
  readonly codeHash: string | undefined;
  readonly programsHash?: string | undefined;
  readonly runtime?: CodeRuntime | undefined;
}

/** The options that cannot be combined with a plan. */
export const FIXED_BY_PLAN: readonly (keyof SubjectOptions)[] = [
  ...worldChoices,
  ...settingNames,
  ...(['set', 'input', 'faults', 'timeout', 'seeds', 'count', 'seed'] as const),
];

/** Returns the plan file that a command's argument stands for. Undefined for a scenario. */
export function planFileOf(what: string): string | undefined {
  const isFolder = existsSync(what) && statSync(what).isDirectory();
  const planFile = join(what, 'plan.json');
  // A bare word such as `raft` is a scenario name, even if a folder happens to have that name.
  const file = isFolder && (existsSync(planFile) || !/^\w[\w-]*$/.test(what)) ? planFile : what;
  return /\.json$/i.test(file) ? file : undefined;
}

/**
 * Resolves a command's argument: a plan file, a regression, a sent failure, a saved run's folder,
 * or a scenario.
 * @throws UsageError, FileError
 */
export function subject(what: string, options: SubjectOptions): Subject {
  const replacesCode = (options.impl ?? options.bug ?? options.isReference) !== undefined;
  const isOtherCode = replacesCode || options.reference !== undefined;
  const file = planFileOf(what);
  if (file === undefined) {
    // An argument that starts like a path is a mistyped path, not a scenario name.
    if (/^(\.|\/|~)/.test(what) && !existsSync(what)) {
      throw new UsageError(`${what}: no such file or folder${savingAdvice(what)}`);
    }
    const { seed = '1' } = options;
    if (seed === '') throw new UsageError('--seed is empty; give a number or a string');
    const job: Job = { from: { seed, isTyped: true }, isTraced: true };
    return { scenario: what, choices: options, isOtherCode, job };
  }
  const given = FIXED_BY_PLAN.find((name) => options[name] !== undefined);
  if (given !== undefined) {
    throw new UsageError(
      `--${optionName(given)} cannot be used with a plan, because the plan already fixes ` +
        'the seed and all settings',
    );
  }
  if (file !== what) rejectCourseTest(what);
  const text = readText(file);
  if (kindOf(parseJson(text, file)) === 'failure')
    return subject(unpackSentFailure(text, file), options);
  const { plan, expected } = parsePlanOrRegression(text, file);
  const resultFile = join(dirname(file), 'result.json');
  const warn = (note: string): void => void process.stderr.write(`warning: ${note}\n`);
  const locate = (path: string): string => fromHere(savedPath(path, file));
  rejectPlanOfCopy(plan, file);
  // A regression holds its own expected failure, so ignore any result.json next to it.
  const hasResult = expected === undefined && existsSync(resultFile);
  const recorded = hasResult
    ? recordingOf(resultFile, plan, planHash(parseJson(text, file)), basename(file) === SHRUNK)
    : undefined;
  // The seed does not give a plan that was shrunk, or that the user has edited.
  const derivation = isShrunkPlan(file) ? 'shrunk' : hasResult && !recorded ? 'varied' : undefined;
  const labelled: Plan = derivation === undefined ? plan : { ...plan, derivation };
  const code = codeOfPlan(plan, file, isOtherCode, warn);
  const { scenarioFile, packs, invariants, impl, specimen: bug, isStrict } = code;
  return {
    scenario: scenarioFile ?? plan.scenario,
    choices: {
      pack: packs,
      invariants,
      strict: isStrict,
      ...options,
      ...(!replacesCode && {
        impl,
        bug,
        reference: options.reference ?? plan.code?.reference,
      }),
      planFile: file,
      scenarioName: plan.scenario,
    },
    isOtherCode,
    job: { from: { plan: withFaultsPath(labelled, locate), file }, isTraced: true },
    file,
    recorded,
    expected,
  };
}

/** Names the command that saves runs at a path. Returns '' for a path outside the output folder. */
function savingAdvice(path: string): string {
  const [root, folder] = relative('.', path).split(sep);
  if (root !== OUTPUT) return '';
  return folder === 'test' || folder === 'grade'
    ? `; "faultlab ${folder}" saves a run there when a test fails`
    : '; save a run first with "faultlab run"';
}

/** Reads the result next to a plan. Returns undefined if the plan has been edited since. */
function recordingOf(
  resultFile: string,
  plan: Plan,
  hash: string,
  isShrunk: boolean,
): Recording | undefined {
  const result = (parseJson(readText(resultFile), resultFile) ?? {}) as Partial<StoredResult>;
  const { digest, programsHash, planHash: hashThen = hash } = result;
  if (typeof digest !== 'string' || (hashThen !== hash && !isShrunk)) return undefined;
  return {
    digest: isShrunk ? '' : digest,
    outcome: result as RunResult,
    lastTracedEvent: result.lastTracedEvent,
    build: result.build,
    faultlab: plan.faultlab,
    codeHash: plan.code?.hash,
    programsHash,
    runtime: plan.code?.runtime,
  };
}

function rejectCourseTest(folder: string): void {
  if (existsSync(join(folder, 'plan.json')) || !existsSync(join(folder, 'output.txt'))) return;
  throw new UsageError(
    `${folder} is a run of one of the course's tests, which has no plan. Only runs of scenarios ` +
      'can be shrunk, compared or run from a plan. To find one, sweep the lab with --impl.',
  );
}

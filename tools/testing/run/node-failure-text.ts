import { stripVTControlCharacters } from 'node:util';
import { FileError } from '../../../framework/common/file-error.ts';
import { BODY_CHECKS } from '../../../framework/harness/job/shown-code.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import { replayLine } from '../../../framework/report/repro.ts';
import {
  checkLines,
  failureFoot,
  failureHead,
  runLine,
} from '../../../framework/report/text/run.ts';
import type { SweepSummary } from '../../../framework/harness/sweep/summary.ts';
import type { Run } from '../../../framework/harness/run/run-plan.ts';
import { familyOf } from './failure-family.ts';
import { explanationOfFile, hasShownCode } from './node-explanation.ts';
import { keepPlan, testName } from './node-kept-plan.ts';
import { isAbandoned } from './node-repeat.ts';
import { callingTask } from '../test-runner/node-vitest.ts';
import { stallTimelines } from './run-scenario.ts';
import type { ScenarioRun } from './scenario-run.ts';
import { sweepBlock } from '../../../framework/report/text/sweep.ts';

/** A run or its result, as the matchers accept it. */
export type Judged = RunResult | Run | ScenarioRun;

export function resultOf(judged: Judged): RunResult {
  return 'result' in judged ? judged.result : judged;
}

/** Options of {@link failureText}. */
interface FailureTextOptions {
  /** Shown if the command cannot explain the failure; see `timelineOf`. */
  readonly timeline?: readonly string[];
  /** True to leave out the command's explanation, which takes seconds. */
  readonly isUrgent?: boolean;
  /** The lines that list the calls of a test that drives its own cluster. */
  readonly calls?: readonly string[];
  /** The lines to print between the timeline and the commands. Default: none. */
  readonly appendix?: readonly string[];
  /** The name under which the plan is saved. Default: its seed and the running test's name. */
  readonly name?: string;
}

/**
 * Describes a failure and how to reproduce it. The plan is saved to a file, to which
 * `.faultlab/latest` then points. The text has no colours, because it may end up in a log.
 */
export function failureText(judged: Judged, options: FailureTextOptions = {}): string {
  const { isUrgent = false, calls } = options;
  const { timeline = stallTimelines.get(resultOf(judged)) ?? [] } = options;
  const { repro, file } = saved(judged, options.name);
  const isOfBody = resultOf(judged).check === BODY_CHECKS.passes;
  // The test runner prints the place at which the body has thrown.
  const result = { ...resultOf(judged), repro, ...(isOfBody && { stack: undefined }) };
  // While fast-check shrinks, every candidate fails with a message, and most are never shown.
  const isFinal = !('plan' in judged) || familyOf(judged) === undefined;
  const hasPlan = file !== undefined && 'plan' in judged;
  const isExplained = isFinal && !isUrgent && !isAbandoned(result);
  // The report of a cluster is built synchronously, so only the command can compute its timeline.
  const needsCommand = hasPlan && (calls !== undefined || hasShownCode(judged.plan));
  const explained = isExplained && needsCommand ? explanationOfFile(file) : [];
  // A single line only says why the command has no explanation.
  const body = explained.length > 1 ? explained : [...timeline, ...explained];
  const story = body.length > 1 ? undefined : result.story;
  // Users' tests match the message against the seed, the check's stored name, and then the reason.
  const [title, ...head] = failureHead({ ...result, story, digest: '' });
  const notes = result.digest === '' ? [] : [`digest ${result.digest}`];
  const check = checkLines(result);
  // A headline must not say "the test passes" about a test that has failed.
  const name = check.length === 0 || isOfBody ? '' : `  [${result.check}]`;
  const reason = isOfBody ? new Set([...check, ...head]) : head;
  const parts = [calls ?? [], body, options.appendix ?? []].filter((part) => part.length > 0);
  const middle = parts.length === 0 ? [] : ['', ...parts.flatMap((part) => [...part, ''])];
  // The last event of a stall, or of the test's own code, has no line in the timeline.
  const isOnNode = (result.place?.node ?? 'tester') !== 'tester' || result.story !== undefined;
  const hasLine = body.length > 1 && result.class !== 'liveness' && isOnNode;
  const event = hasLine ? result.event : undefined;
  const foot = failureFoot(result, file, undefined, { notes, event, isPart: body.length > 1 });
  const lines = [title + name, ...reason, ...middle, ...foot];
  return plain(lines.join('\n'));
}

/** Summarizes a run that passed. */
export function passText(judged: Judged): string {
  return plain(runLine(resultOf(judged)));
}

/** Describes a sweep that proves nothing, because it missed a probe or had too little activity. */
export function sweepText(summary: SweepSummary): string {
  return plain(sweepBlock(summary, undefined, undefined, true));
}

/** Saves the plan, and returns how to run it again. `file` is set if the command can replay it. */
function saved(judged: Judged, name?: string): { readonly repro: string; readonly file?: string } {
  const { repro } = resultOf(judged);
  if (!('plan' in judged)) {
    return { repro: repro || '(not available: the result does not include its plan)' };
  }
  try {
    const file = keepPlan(
      judged.plan,
      judged.result,
      name ?? `${judged.plan.seed}-${testName(callingTask(), judged)}`,
    );
    const isKnown = !('isKnownToCommand' in judged) || judged.isKnownToCommand;
    // The command needs no `--impl` or `--bug`, because the plan records which code it was run
    // with.
    if (isKnown) return { repro: repro || replayLine(file, {}), file };
    if (judged.plan.invariant !== undefined && judged.plan.code?.invariants === undefined)
      return { repro: 'this test. For a command, export the invariant from a file without tests' };
    return { repro: repro || `runScenario(scenario, readPlan('${file.replaceAll('\\', '/')}'))` };
  } catch (error) {
    // Do not throw, because a full disk must not hide the test's real failure.
    if (!(error instanceof FileError)) throw error;
    return { repro: repro || `(could not save the plan: ${error.message})` };
  }
}

/** Removes colours. */
export function plain(text: string): string {
  return stripVTControlCharacters(text);
}

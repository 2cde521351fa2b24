import {
  checkOperations,
  linearizationInfo,
  type Annotation,
  type AnyModel,
  type CheckResult,
  type HistoryLineMetadata,
  type MinimalHistory,
  type Operation,
} from '../../porcupine-ts/index.ts';
import type { Verdict } from '../../harness/judge/verdict.ts';
import { historyPage, type OperationNote } from './history-page.ts';

/** A history together with the result of checking it. */
export interface Judged {
  readonly file: string;
  readonly model: AnyModel;
  readonly history: readonly Operation<unknown, unknown>[];
  readonly result: CheckResult<unknown, unknown>;
  readonly verdict: Verdict;
  /** The smallest set of contradicting operations. Set if and only if there is a violation. */
  readonly minimal: MinimalHistory<unknown, unknown> | undefined;
}

/** A checked history with the extra data that its page needs. */
export interface PicturedHistory extends Judged {
  readonly annotations: readonly Annotation[];
  /** If the verdict is inconclusive, the reason. */
  readonly undecided: string | undefined;
  readonly maxSteps: number | undefined;
  readonly algorithm: 'search' | 'auto';
}

/**
 * Extra search steps for the other partitions once one is known to be illegal, if the user set no
 * limit. Their results appear on the page but cannot change the verdict.
 */
const MORE_STEPS = 2_000_000;

/** Limits on how much of one partition's partial linearizations is shown; see `InfoLimits`. */
const LIMITS = { places: 1_000_000, stateCharacters: 20_000_000 };

/**
 * Prepares the page of a checked history.
 * @param file the history's name on the page
 * @returns a function that encodes the page, shortening text that is longer than `textMax`
 */
export function judgedPage(judged: PicturedHistory, file: string): (textMax: number) => Uint8Array {
  const { model, history, verdict, minimal, result, undecided } = judged;
  const pictured = verbose(judged);
  const info = linearizationInfo(model, history, pictured, judged.annotations, LIMITS);
  const checked = {
    file,
    model: model.name,
    verdict,
    ...(undecided === undefined ? {} : { undecided }),
    steps: result.steps,
    remarks: remarksOf(judged, pictured),
    info,
    notes: history.map(noteOf),
    core: minimal && {
      operations: minimal.core,
      relaxed: minimal.relaxed.length,
      isMinimal: minimal.isMinimal,
    },
  };
  return (textMax) => historyPage(checked, textMax);
}

/**
 * Checks the history again, recording partial linearizations for the page. The search is
 * deterministic, so it takes extra steps only for the partitions after a violation.
 */
function verbose({
  model,
  history,
  maxSteps,
  algorithm,
  result,
}: PicturedHistory): CheckResult<unknown, unknown> {
  const isBounded = maxSteps === undefined && result.verdict === 'illegal';
  return checkOperations(model, history, {
    algorithm,
    verbose: true,
    maxSteps: isBounded ? result.steps + MORE_STEPS : maxSteps,
  });
}

function remarksOf(
  { verdict }: PicturedHistory,
  { parts = [] }: CheckResult<unknown, unknown>,
): string[] {
  const open = parts.filter((part) => part.verdict === 'unknown').length;
  if (verdict !== 'violation' || open === 0) return [];
  const which = open === 1 ? 'One other partition was' : `${open} other partitions were`;
  return [`${which} not searched completely, because the verdict was already certain.`];
}

function noteOf({ metadata }: Operation<unknown, unknown>): OperationNote {
  const { line, invokedUs, completedUs, ...more } = metadata as HistoryLineMetadata;
  const { session, tags, id } = more;
  // A numeric ID only counts the lines, so it is not worth showing.
  const hasMetadata = session !== undefined || tags !== undefined || typeof id === 'string';
  return { line, invokedUs, completedUs, more: hasMetadata ? JSON.stringify(more) : '' };
}

import {
  checkOperations,
  describeCall,
  linearizationInfo,
  type Annotation,
  type CheckResult,
  type HistoryLineMetadata,
  type HistoryWarning,
  type Operation,
} from '../../../porcupine-ts/index.ts';
import { withoutGuesses } from '../../../porcupine-ts/reading/weak-guess.ts';
import {
  type HistoryOutcome,
  isTransactional,
  lineOf,
} from '../../definitions/judge/check-history.ts';
import {
  describeAmbiguity,
  describeReading,
  describeStrongestLevel,
  describeUnknown,
  describeVacuity,
  describeWarning,
  doubtsIn,
  uncheckedWarnings,
} from '../../definitions/judge/history-messages.ts';
import type { HistoryLevelsAbout } from './history-parts.ts';
import { historyPage, type OperationNote } from './history-page.ts';

/** A checked history with the extra data that its page needs. */
export interface PicturedHistory extends HistoryOutcome {
  readonly file: string;
  readonly annotations: readonly Annotation[];
  readonly warnings: readonly HistoryWarning[];
  readonly algorithm: 'search' | 'auto';
}

/** The description of an operation in an anomaly is truncated to this many characters. */
const MAX_ANOMALY_TEXT = 300;

/** Maximum number of warnings that a page shows. */
const MAX_WARNINGS = 10;

/**
 * Extra search steps for the other partitions once one is known to be illegal. Their results
 * appear on the page but cannot change the verdict.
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
  const { model, history, verdict, minimal, result } = judged;
  const undecided = describeUnknown(judged);
  const [unchecked] = uncheckedWarnings(judged);
  const pictured = verbose(judged);
  const info = linearizationInfo(model, history, pictured, judged.annotations, LIMITS);
  const checked = {
    file,
    model: model.name,
    verdict,
    ...(undecided === undefined ? {} : { undecided }),
    ...(unchecked && { unchecked: unchecked.message }),
    hasWarnings: doubtsIn(judged.warnings).length > 0,
    steps: result.steps,
    remarks: remarksOf(judged, pictured),
    levels: levelsAbout(judged),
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
 * Checks the history again, and this time records partial linearizations for the page. The search
 * is deterministic, so it repeats the first check's steps. It needs extra steps only for the
 * partitions that the first check skipped after it found a violation.
 */
function verbose({
  model,
  history,
  algorithm,
  result,
}: PicturedHistory): CheckResult<unknown, unknown> {
  const { verdict, violation, steps } = result;
  if (isTransactional(model)) {
    // For transactions, the page shows dependency cycles, so no linearization is needed.
    const part = {
      key: undefined,
      verdict,
      operations: [...history.keys()],
      partialLinearizations: [],
    };
    return { ...result, parts: [{ ...part, ...(violation && { violation }) }] };
  }
  const maxSteps = { ok: undefined, illegal: steps + MORE_STEPS, unknown: steps }[verdict];
  // The page draws the first reading of the file.
  return checkOperations(model, withoutGuesses(history), { algorithm, verbose: true, maxSteps });
}

function remarksOf(
  judged: PicturedHistory,
  { parts = [] }: CheckResult<unknown, unknown>,
): string[] {
  const { verdict, requested, model } = judged;
  const warnings = doubtsIn(judged.warnings);
  const remarks = [
    describeVacuity(judged),
    describeAmbiguity(judged),
    describeReading(judged.warnings),
    ...warnings.slice(0, MAX_WARNINGS).map((one) => `warning: ${describeWarning(one)}`),
  ].filter((text) => text !== undefined);
  if (warnings.length > MAX_WARNINGS)
    remarks.push(`There are ${warnings.length - MAX_WARNINGS} more warnings.`);
  if (requested !== 'linearizable' && !isTransactional(model)) {
    remarks.push(`The verdict is for the level ${requested}. The diagram shows linearizability.`);
  }
  const open = parts.filter((part) => part.verdict === 'unknown').length;
  if (verdict !== 'violation' || open === 0) return remarks;
  const which = open === 1 ? 'One other partition was' : `${open} other partitions were`;
  return [...remarks, `${which} not searched completely, because the verdict was already certain.`];
}

function levelsAbout(judged: PicturedHistory): HistoryLevelsAbout | undefined {
  const { history, levels, model, requested } = judged;
  if (levels === undefined) return undefined;
  return {
    requested,
    summary: describeStrongestLevel(judged) ?? '',
    verdicts: levels.verdicts,
    anomalies: levels.anomalies.map(({ kind, level, reason, operations, cycle }) => ({
      kind,
      level,
      reason,
      operations: operations.map((index) => {
        const operation = levels.operations[index]!;
        const text = describeCall(model, operation).slice(0, MAX_ANOMALY_TEXT);
        const place = {
          index: index < history.length ? index : undefined,
          line: lineOf(operation),
        };
        return { ...place, client: String(operation.clientId), text };
      }),
      cycle: cycle.map((edge) => ({
        ...edge,
        from: operations.indexOf(edge.from),
        to: operations.indexOf(edge.to),
      })),
    })),
  };
}

function noteOf({ metadata }: Operation<unknown, unknown>): OperationNote {
  const { line, invokedUs, completedUs, ...more } = metadata as HistoryLineMetadata;
  const { session, tags, id } = more;
  // Show only IDs that are strings. A numeric ID is just a running number.
  const hasMetadata = session !== undefined || tags !== undefined || typeof id === 'string';
  return { line, invokedUs, completedUs, more: hasMetadata ? JSON.stringify(more) : '' };
}

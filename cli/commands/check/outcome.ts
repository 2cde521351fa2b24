/** Formats the result of `check` as text and as JSON. */
import {
  type Anomaly,
  describeAnomaly,
  describeMinimal,
  describeOperation,
  type HistoryWarning,
  type Operation,
} from '../../../porcupine-ts/index.ts';
import {
  type HistoryOutcome,
  isTransactional,
  lineOf,
} from '../../../framework/definitions/judge/check-history.ts';
import {
  describeAmbiguity,
  describeBottleneck,
  describeReading,
  describeStrongestLevel,
  describeUnknown,
  describeVacuity,
  describeWarning,
  doubtsIn,
  duplicateWarnings,
} from '../../../framework/definitions/judge/history-messages.ts';
import { visible } from '../../../framework/report/fold.ts';
import { counted, verdictText, wrap } from '../../../framework/report/text/words.ts';
import { textWidth } from '../../../framework/report/text/node-width.ts';

/** The maximum number of warnings about the input file that the text output shows. */
const MAX_WARNINGS = 10;
/** The maximum number of warnings about duplicate values that the text output shows. */
const MAX_DUPLICATES = 3;
/**
 * The maximum number of contradicting operations to list in full. If there are more, only those
 * that the violation's explanation mentions are listed.
 */
const MAX_CORE = 100;

const UNDECIDED = 'not shown to be ';

/** @param warnings - the parser's warnings */
export function outcomeText(outcome: HistoryOutcome, warnings: readonly HistoryWarning[]): string {
  const unknown = describeUnknown(outcome);
  const ambiguity = describeAmbiguity(outcome);
  const isEmpty = outcome.result.operations + outcome.failed === 0;
  const sections = [
    [
      headline(outcome),
      ...paragraph(isEmpty ? undefined : describeVacuity(outcome)),
      ...paragraph(unknown && `${unknown}; this is not a pass`),
      ...paragraph(describeBottleneck(outcome)),
      ...paragraph(unknown && ambiguity),
      ...contradictionLines(outcome),
    ],
    [
      ...paragraph(describeStrongestLevel(outcome)),
      ...paragraph(unknown === undefined ? ambiguity : undefined),
    ],
    ...(outcome.levels?.anomalies ?? []).map((anomaly) => anomalyLines(outcome, anomaly)),
    paragraph(describeReading(warnings)),
    [
      ...warningLines(doubtsIn(warnings), MAX_WARNINGS),
      ...warningLines(duplicateWarnings(outcome), MAX_DUPLICATES),
    ],
  ];
  return sections
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
}

function headline(outcome: HistoryOutcome): string {
  const { model, requested, verdict, pending, failed } = outcome;
  const { operations, partitions, unchecked } = outcome.result;
  if (operations + failed === 0) return `${verdictText(verdict)}  ${describeVacuity(outcome)}`;
  const count = counted(operations, isTransactional(model) ? 'transaction' : 'operation');
  const keys = requested === 'linearizable' && partitions > 1 ? ` on ${partitions} keys` : '';
  const details = [
    ...(pending > 0 ? [`${pending} pending`] : []),
    ...(failed > 0 ? [`${failed} more failed`] : []),
    ...(unchecked ? [`${counted(unchecked.count, 'result')} not checked`] : []),
  ];
  const size = count + keys + (details.length > 0 ? ` (${details.join(', ')})` : '');
  const prefix = verdict === 'pass' ? '' : verdict === 'violation' ? 'not ' : UNDECIDED;
  return `${verdictText(verdict)}  ${size}, model ${model.name}: ${prefix}${requested}`;
}

/** Explains why the history is not linearizable, unless a weaker level was requested. */
function contradictionLines({
  model,
  history,
  requested,
  result,
  minimal,
}: HistoryOutcome): string[] {
  if (requested !== 'linearizable' || result.violation === undefined) return [];
  const placeOf = (index: number): number => lineOf(history[index]!);
  if (minimal === undefined || minimal.core.length > MAX_CORE) {
    const anomaly = { ...result.violation, level: requested, cycle: [] };
    const involved = describeAnomaly(model, history, anomaly, (index) => `line ${placeOf(index)}`);
    return [...paragraph(anomaly.reason), '', ...indented(indented(involved))];
  }
  const core = describeMinimal(model, history, minimal, { placeOf, placeName: 'line' });
  return [...paragraph(result.violation.reason), '', ...indented(core.split('\n'))];
}

function anomalyLines({ model, levels, verdict }: HistoryOutcome, anomaly: Anomaly): string[] {
  const { kind, level, reason, elle = kind } = anomaly;
  const alias = elle === kind ? '' : `. Elle calls this ${elle}.`;
  const title = paragraph(`Not ${level} (${kind}): ${reason}${alias}`);
  // If the requested level holds, the anomalies of stronger levels are only background.
  if (verdict === 'pass') return title;
  const { operations } = levels!;
  const placeOf = (index: number): string => `line ${lineOf(operations[index]!)}`;
  return [...title, ...indented(indented(describeAnomaly(model, operations, anomaly, placeOf)))];
}

function warningLines(warnings: readonly HistoryWarning[], max: number): string[] {
  const lines = warnings
    .slice(0, max)
    .flatMap((each) => paragraph(`warning: ${describeWarning(each)}`));
  if (warnings.length <= max) return lines;
  return [...lines, `  and ${counted(warnings.length - max, 'more warning')}; --json lists all`];
}

function paragraph(text: string | undefined): string[] {
  return text === undefined ? [] : wrap(text, '  ', textWidth());
}

function indented(lines: readonly string[]): string[] {
  return lines.map((line) => `  ${visible(line)}`);
}

/** Returns the object that `--json` prints. */
export function outcomeJson(
  file: string,
  outcome: HistoryOutcome,
  warnings: readonly HistoryWarning[],
): object {
  const { model, history, requested, verdict, result, levels } = outcome;
  const describe = (operation: Operation<unknown, unknown>): object => {
    const { clientId: client, call, return: end, input, output } = operation;
    const text = describeOperation(model, operation);
    return { line: lineOf(operation), client, call, return: end, input, output, text };
  };
  const described = (index: number): object => describe(history[index]!);
  const lineAt = (index: number): number => lineOf(levels!.operations[index]!);
  // Report evidence for the level that was requested. If that level is weaker than linearizability,
  // a violation of linearizability does not explain the verdict.
  const isLinearizability = requested === 'linearizable';
  const violation = isLinearizability || isTransactional(model) ? result.violation : undefined;
  const minimal = isLinearizability ? outcome.minimal : undefined;
  const cause = violation ?? (verdict === 'violation' ? levels?.anomalies[0] : undefined);
  return {
    format: 1,
    file,
    model: model.name,
    verdict,
    operations: result.operations,
    pending: outcome.pending,
    failed: outcome.failed,
    unchecked: result.unchecked && {
      ...result.unchecked,
      first: described(result.unchecked.first.index),
    },
    partitions: result.partitions,
    steps: result.steps,
    undecided: verdict === 'unknown' ? (levels?.reason ?? result.reason) : undefined,
    kind: cause?.kind,
    reason:
      verdict === 'unknown'
        ? describeAmbiguity(outcome)
        : (describeVacuity(outcome) ?? cause?.reason),
    partition: violation?.partition,
    culprit: violation && described(violation.index),
    involved: violation?.operations.map(described),
    core: minimal?.core.map(described),
    relaxed: minimal?.relaxed.length,
    before: minimal?.before.length || undefined,
    consistency: requested,
    level:
      verdict === 'vacuous'
        ? undefined
        : (levels?.level ?? (verdict === 'pass' ? requested : undefined)),
    levels: levels?.verdicts,
    broken: levels?.level === 'none' ? levels.anomalies[0]?.kind : undefined,
    anomalies: levels?.anomalies.map((anomaly) => ({
      ...anomaly,
      operations: anomaly.operations.map((index) => describe(levels.operations[index]!)),
      cycle: anomaly.cycle.map((each) => ({
        ...each,
        from: lineAt(each.from),
        to: lineAt(each.to),
      })),
    })),
    warnings:
      warnings.length === 0
        ? undefined
        : warnings.map(({ line, lastLine, message }) => ({ line, lastLine, message })),
  };
}

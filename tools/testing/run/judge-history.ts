import {
  checkOperations,
  describeOperation,
  type Model,
  type Operation,
} from '../../../porcupine-ts/index.ts';
import { operationsOf } from '../../../porcupine-ts/history/recorded.ts';
import { describeAmbiguity } from '../../../porcupine-ts/reading/doubt.ts';
import { MAX_STEPS } from '../../../framework/definitions/judge/linearizable.ts';
import type { HistoryLine } from '../../../framework/definitions/define/history.ts';
import { wrap } from '../../../framework/report/text/run.ts';
import { readHistory } from '../../../porcupine-ts/reading/read-history.ts';
import { describeUnchecked } from '../../../porcupine-ts/reading/unchecked.ts';
import { withoutStaleShortcuts } from '../../../porcupine-ts/model/built-in.ts';

/** The result of {@link judgeHistory}. */
export interface HistoryVerdict {
  readonly isLinearizable: boolean;
  /** True if the search gave up, or a doubt about the history could hide a violation. */
  readonly isInconclusive?: boolean;
  /** True if no operation could have contradicted the model. */
  readonly isVacuous?: boolean;
  readonly text: string;
  /** The warnings about a pass, one per line, such as the results that it does not cover. */
  readonly warning?: string | undefined;
}

/** Maximum number of operations to print per section of the explanation. */
const MAX_SHOWN = 4;

/**
 * Checks whether a history is linearizable, and explains a violation with the operations involved.
 * An inconclusive search counts as not linearizable.
 * @param maxSteps maximum number of search steps. Default: 5,000,000
 */
export function judgeHistory<S, I, O>(
  history: readonly HistoryLine[] | readonly Operation<I, O>[],
  model: Model<S, I, O>,
  maxSteps: number = MAX_STEPS,
): HistoryVerdict {
  const recorded = operationsOf(history, model.name);
  const result = checkOperations(model, recorded, { maxSteps });
  const { verdict, steps, violation, unchecked, warnings = [] } = result;
  const count = `${recorded.length} operations`;
  const gaps = unchecked
    ? [describeUnchecked(unchecked, `operation ${unchecked.first.index}`)]
    : [];
  const warning = [...gaps, ...warnings].join('\n') || undefined;
  if (verdict === 'ok') {
    const text = `${count} are linearizable${warning === undefined ? '' : `, but ${warning}`}`;
    return { isLinearizable: true, isVacuous: result.isVacuous === true, text, warning };
  }
  if (result.ambiguity !== undefined) {
    const text = `inconclusive: ${describeAmbiguity(result.ambiguity)}`;
    return { isLinearizable: false, isInconclusive: true, text };
  }
  if (violation === undefined) {
    return {
      isLinearizable: false,
      isInconclusive: true,
      text: `inconclusive: the search gave up after ${steps} steps on ${count}; raise maxSteps`,
    };
  }
  const { operations } = readHistory(model, recorded);
  const own = withoutStaleShortcuts(model);
  const lineOf = (index: number): string => `     ${describeOperation(own, operations[index]!)}`;
  const { operations: involved, attempt, index, reason } = violation;
  const others = involved.filter((other) => other !== index).slice(0, MAX_SHOWN);
  const lines = [`not linearizable for the model ${model.name}`, ...wrap(reason, '   ')];
  const notes = warnings.flatMap((text) => wrap(`warning: ${text}`, '   '));
  if (attempt === undefined) {
    const about = [...others, index].toSorted((a, b) => operations[a]!.call - operations[b]!.call);
    return { isLinearizable: false, text: [...lines, ...about.map(lineOf), ...notes].join('\n') };
  }
  lines.push(
    ...withHeading(
      '   the longest valid order ends with:',
      attempt.prefix.slice(-MAX_SHOWN).map(lineOf),
    ),
    ...withHeading('   this operation cannot come next:', [lineOf(index)]),
    ...withHeading('   these concurrent operations cannot come next either:', others.map(lineOf)),
    ...notes,
  );
  return { isLinearizable: false, text: lines.join('\n') };
}

function withHeading(title: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [title, ...lines];
}

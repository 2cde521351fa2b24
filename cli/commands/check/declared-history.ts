/** Checks the saved history of a lab to which the user has added operations, as its run did. */
import type { AnyModel, HistoryLineMetadata, Operation } from '../../../porcupine-ts/index.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { type HistoryOutcome, lineOf } from '../../../framework/definitions/judge/check-history.ts';
import { explainViolation } from '../../../framework/definitions/judge/explain-violation.ts';
import { kvModel, SMALLER_HISTORY } from '../../../scenarios/lab2-kv/declared-model.ts';
import {
  isNondeterministic,
  isOnStore,
  OPERATIONS,
} from '../../../scenarios/lab2-kv/operations.ts';
import { TOO_MANY_STORES } from '../../../scenarios/lab2-kv/possible-stores-check.ts';
import { labelOf, PossibleStores } from '../../../scenarios/lab2-kv/possible-stores.ts';
import { storeModel } from '../../../scenarios/lab2-kv/store-model.ts';
import {
  withTimes,
  type TimedInput,
  type TimedLine,
} from '../../../scenarios/lab2-kv/timed-input.ts';

type History = readonly Operation<unknown, unknown>[];

export interface DeclaredHistory {
  readonly model: AnyModel;
  readonly history: History;
  /** Explains a violation, or withdraws an unproven one. `advice` says what to make smaller. */
  confirm(outcome: HistoryOutcome): { outcome: HistoryOutcome; advice?: string };
}

/** Returns a model with which the file can be parsed. Its operations then decide the real one. */
export function parsingModel(name: string): AnyModel {
  return { ...storeModel(kvModel()), name };
}

/** @throws UsageError if this copy of Faultlab does not declare one of the operations */
export function declaredHistory(history: History): DeclaredHistory {
  const opOf = ({ input }: History[number]): string => String((input as { op?: unknown }).op);
  const undeclared = history.find((one) => !Object.hasOwn(OPERATIONS, opOf(one)));
  if (undeclared !== undefined) {
    throw new UsageError(
      `line ${lineOf(undeclared)}: kvsrv/operations.ts does not declare the operation ` +
        `"${opOf(undeclared)}"; check the file in the clone that has saved it`,
    );
  }
  if (!history.some((one) => isOnStore(OPERATIONS[opOf(one)])))
    return { model: kvModel(), history, confirm: (outcome) => ({ outcome: explained(outcome) }) };
  if (!isNondeterministic) return { model: storeModel(kvModel()), history, confirm: advised };
  const { model, hasOverflowed } = new PossibleStores(kvModel());
  return {
    model,
    history: history.map((one) => ({ ...one, input: withTimes(one.input, timedLine(one)) })),
    confirm(outcome) {
      if (outcome.verdict !== 'violation' || !hasOverflowed()) return advised(outcome);
      const { violation: _violation, ...size } = outcome.result;
      const result = { ...size, verdict: 'unknown', reason: 'memory' } as const;
      return { outcome: { ...outcome, verdict: 'unknown', result }, advice: TOO_MANY_STORES };
    },
  };
}

function advised(outcome: HistoryOutcome): ReturnType<DeclaredHistory['confirm']> {
  if (outcome.result.bottleneck === undefined) return { outcome: explained(outcome) };
  return { outcome, advice: SMALLER_HISTORY };
}

/** Gives a violation the reason that the run has printed. */
function explained(outcome: HistoryOutcome): HistoryOutcome {
  const { model, history, result } = outcome;
  if (result.violation === undefined) return outcome;
  const label = labelOf(result.violation.operation.input as TimedInput);
  const reason = explainViolation(model, history, result.violation, label);
  return { ...outcome, result: { ...result, violation: { ...result.violation, reason } } };
}

function timedLine(operation: History[number]): TimedLine {
  const metadata = operation.metadata as HistoryLineMetadata;
  if (metadata.invokedUs !== undefined) return metadata as TimedLine;
  throw new UsageError(`line ${lineOf(operation)}: invokedUs is missing, but timers need it`);
}

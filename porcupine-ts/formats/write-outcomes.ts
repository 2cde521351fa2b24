/** Keeps a write from counting as applied if its line says otherwise. */
import { HistoryError } from '../history/history-error.ts';
import type { Operation } from '../history/operation.ts';
import { shown } from '../model/excerpt.ts';
import { isRecord, type OperationShape } from '../model/shape.ts';
import { isAcknowledgement } from '../reading/acknowledgement.ts';
import { statesSuccess } from '../reading/reported-failure.ts';
import type { HistoryWarning } from './annotated-history.ts';
import type { ReadOperation } from './history-line.ts';
import type { JsonLine } from './json-fields.ts';
import {
  isNothing,
  isTrueSuccess,
  MEANINGS,
  outcomeOfFailure,
  outcomeOfPut,
  unclearProblem,
} from '../reading/outcomes.ts';
import { statusCodeOf } from '../reading/reported-failure.ts';
import { isNumeric } from './recorded/survey.ts';

/** The fields in which a word may say how a write has ended. */
const WORD_FIELDS = ['result', 'outcome', 'status'];

/** A word of unknown meaning in the line of a write. */
interface Word {
  readonly line: number;
  readonly text: string;
  readonly isGeneral: boolean;
}

/** Examines the completed writes of one file. */
export class WriteOutcomes {
  private readonly readings = new Set<string>();
  private readonly words: Word[] = [];
  private writes = 0;

  /** True if {@link finish} has something to decide or to report. */
  get hasFindings(): boolean {
    return this.readings.size + this.words.length > 0;
  }

  /**
   * Returns a write whose line reports a failure as a failed or a pending operation. If the meaning
   * of the failure is uncertain, the write keeps it in its metadata, and the check decides.
   */
  failedWrite(
    operation: Operation<unknown, unknown>,
    failure: unknown,
    output: unknown,
  ): ReadOperation {
    const outcome = outcomeOfFailure(failure);
    if (outcome === undefined) {
      const metadata = {
        ...(operation.metadata as object),
        reportedFailure: failure,
        statesSuccess: statesSuccess(output),
      };
      return { operation: { ...operation, output: undefined, metadata }, counts: true };
    }
    this.readings.add(
      outcome === 'failed' ? `${shown(failure)} as ${MEANINGS.failed}` : UNANSWERED,
    );
    const end = outcome === 'failed' ? operation.return : undefined;
    return {
      operation: { ...operation, output: undefined, return: end },
      counts: outcome === 'pending',
    };
  }

  /** Takes note of a write whose line reports no known failure. */
  noteWrite(line: JsonLine, { result, optionalResult }: OperationShape): void {
    this.writes++;
    const { fields } = line;
    const { output } = fields;
    const inner = isRecord(output) ? output : { result: result === undefined ? output : undefined };
    for (const name of WORD_FIELDS) {
      const word = [inner[name], fields[name]].find(isUnknownWord);
      if (word === undefined || (name === 'status' && statusCodeOf(word) !== undefined)) continue;
      // An append may return the previous string.
      if (optionalResult !== undefined && name === 'result') continue;
      if ([fields, inner].some((one) => Object.entries(one).some(isTrueSuccess))) return;
      this.words.push({ line: line.number, text: word, isGeneral: isGeneral(line) });
      return;
    }
  }

  /**
   * Returns a description of the failures that were read.
   * @throws HistoryError if a word sets one write apart from the others
   */
  finish(operations: readonly Operation<unknown, unknown>[]): HistoryWarning[] {
    const unclear = this.words.length === 0 ? undefined : this.unclearWord(operations);
    if (unclear !== undefined) throw refusal({ ...unclear, text: shown(unclear.text) });
    if (this.readings.size === 0) return [];
    return [{ message: `the check read ${[...this.readings].join(', ')}`, isDescription: true }];
  }

  /**
   * A stored value is probably the one that the write has replaced. If every write has a word, it
   * is an acknowledgement if they all have the same one, and an ID if they all differ.
   */
  private unclearWord(operations: readonly Operation<unknown, unknown>[]): Word | undefined {
    const written = new Set(operations.map(({ input }) => Reflect.get(Object(input), 'value')));
    const words = this.words.filter(({ text }) => !written.has(text));
    const { size } = new Set(words.map(({ text }) => text));
    const isUniform = this.words.length === this.writes && (size === 1 || size === words.length);
    return isUniform ? undefined : words[0];
  }
}

const UNANSWERED = `a write that reports a failure as ${MEANINGS.pending}`;

function isUnknownWord(value: unknown): value is string {
  if (typeof value !== 'string' || isAcknowledgement(value)) return false;
  return !isNumeric(value) && !isNothing(value) && outcomeOfPut(value) !== 'ok';
}

function isGeneral(line: JsonLine): boolean {
  return line.has('invoked');
}

function refusal({ line, text, isGeneral: hasStatus }: Word): HistoryError {
  const problem = hasStatus
    ? `${text} does not say whether the operation took effect. Remove it if it did, and write ` +
      'the status "failed" if it did not, or "pending" if it may have'
    : unclearProblem(text);
  return new HistoryError(problem, { line });
}

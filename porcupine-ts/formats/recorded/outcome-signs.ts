/** Finds the signs of an unknown outcome in a line that are only weak guesses. */
import { shown } from '../../model/excerpt.ts';
import { isRecord } from '../../model/shape.ts';
import { failureIn } from '../../reading/reported-failure.ts';
import type { Guesses } from './guesses.ts';
import { flagNamed, flagOf, outcomeOfStatus, outcomeOfWord } from '../../reading/outcomes.ts';
import type { StoreOperations } from './store-operations.ts';
import type { Line, Remarks, Row, Survey } from './survey.ts';

/** A field of a line or of its output. */
export type Entry = readonly [name: string, value: unknown];

/** The largest 64-bit integers, which are the usual return time of an operation that timed out. */
const NEVER = new Set([2 ** 63, 2 ** 64]);

/** The names of flags whose number may instead count something. */
const COUNTER = /^(pending|completed?|returned)$/i;

/** The errors that say what a store has done with a request. */
const REPLY = /^(OK|ErrVersion|ErrNoKey)$/;

/** The facts about a whole file on which its guesses depend, and the records of those. */
export interface GuessedFile {
  readonly survey: Survey;
  /** Undefined for a user's model. */
  readonly store: StoreOperations | undefined;
  readonly isOwn: boolean;
  /** The fields that are flags, such as `found` or `ok`. */
  readonly flags: readonly string[];
  readonly remarks: Remarks;
  readonly guesses: Guesses;
}

/** The parts of a line that count towards its outcome in one pass over the file. */
interface Signs {
  readonly hasOutcome: boolean;
  readonly flags: Entry[];
  /** True if the return time says that the operation never returned. */
  readonly isNever: boolean;
}

/** Records the weak guesses about a line's outcome. The second pass leaves their signs out. */
export function signsOf(file: GuessedFile, row: Row, line: Line, entries: Entry[]): Signs {
  const { survey, store, isOwn, guesses } = file;
  const { outcome: outcomeName, return: returnName = 'return' } = survey.mapping;
  const { output, return: end } = line;
  const isNever = NEVER.has(Number(end));
  const signs = { hasOutcome: outcomeName !== undefined, flags: entries, isNever };
  if (end == null) return signs;
  const outcome = outcomeName === undefined ? undefined : outcomeOfStatus(row.fields[outcomeName]);
  if ((outcome === 'pending' || outcome === 'failed') && store?.hasOwnError(row, line) === true)
    signs.hasOutcome = !guesses.add('outcome', row.line, outcomeName!);
  const doubted = entries.filter(
    ([name, value]) =>
      isOwn &&
      file.flags.includes(name) &&
      ((COUNTER.test(name) && typeof value === 'number') || /^timeout$/i.test(name)) &&
      flagOf(value) === flagNamed(name)?.value,
  );
  if (doubted.length === 0 && !isNever) return signs;
  const inner = isRecord(output) ? Object.entries(output) : [];
  const hasFailed = [...entries, ...inner].some((one) => reportsFailure(one, line, store));
  const isUnknown = outcomeOfWord(store?.statusIn(line)) === 'pending';
  if (hasFailed || isUnknown || store?.lacksResult(row, line) === true) return signs;
  const result = output ?? (store?.isRead(row) === true ? line['value'] : undefined);
  // A transaction that has timed out may repeat its steps as its result.
  const isEcho =
    Array.isArray(line['value']) &&
    JSON.stringify(result) === JSON.stringify({ value: line['value'] });
  const hasResult = !isEcho && hasContent(result);
  const isSecond = (kind: 'counter' | 'neverReturned', name: string): boolean => {
    if (hasResult || (kind === 'counter' && COUNTER.test(name)))
      return guesses.add(kind, row.line, name);
    // Many recorders leave an empty result in a call that has timed out, so that is no weak guess.
    if (store?.isRead(row) === true && result != null && !store.isDefaultResult(result)) {
      file.remarks.add(
        row.line,
        `the empty result of the read was not checked, because ${shown(name)} marks the read ` +
          'as pending. If the result is real, record the read like the completed ones',
      );
    }
    return false;
  };
  const dropped = doubted.filter(([name]) => isSecond('counter', name));
  signs.flags = entries.filter((one) => !dropped.includes(one));
  if (isNever && isSecond('neverReturned', returnName)) {
    signs.isNever = false;
    // The client may have sent further requests before this time.
    line['client'] = `${String(line['client'])} in line ${row.line}`;
  }
  return signs;
}

/** Returns true if a field says for certain that the operation has no real result. */
function reportsFailure([name, value]: Entry, line: Line, store?: StoreOperations): boolean {
  const flag = flagNamed(name);
  if (flag?.outcome === 'pending') return value === flag.value && !/^timeout$/i.test(name);
  if (name === 'ok' && store?.returnsFlag(line) === true) return false;
  return !REPLY.test(String(value)) && failureIn({ [name]: value }, {}) !== undefined;
}

/** Returns true if a result has more than the empty values that a recorder writes by default. */
function hasContent(result: unknown): boolean {
  if (typeof result !== 'object' || result === null) return Boolean(result);
  return Object.values(result).some(hasContent);
}

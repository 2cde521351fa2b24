/** Combines the words, flags, errors and return time of a line into one outcome. */
import { shown } from '../../model/excerpt.ts';
import { isRecord } from '../../model/shape.ts';
import { failureIn } from '../../reading/reported-failure.ts';
import type { SetAsideReads } from '../file-warnings.ts';
import { ERROR_FIELDS } from '../flat-kv-line.ts';
import { type Entry, type GuessedFile, signsOf } from './outcome-signs.ts';
import {
  flagNamed,
  flagOf,
  isRejection,
  isTrueSuccess,
  MEANINGS,
  NO_REPLY,
  type Outcome,
  outcomeOfFailure,
  outcomeIn,
  outcomeOfPut,
  outcomeOfStatus,
  outcomeOfWord,
  saysKeyIsMissing,
  SUCCESS_FLAG,
  unclearProblem,
} from '../../reading/outcomes.ts';
import type { Line, Row } from './survey.ts';

/** The return times that a recorder leaves in an operation that never returned. */
const UNSET = new Set<unknown>([0, -1, '0001-01-01T00:00:00Z']);

/** The facts about a whole file on which the outcomes of its lines depend. */
export interface RecordedFile extends GuessedFile {
  readonly isForeign: boolean;
  /** Receives a phrase for each interpretation, such as `"info" as pending`. */
  readonly readings: Set<string>;
  readonly setAside: SetAsideReads;
}

/**
 * Returns the outcome of an operation. An unknown outcome overrides the others.
 * @param line - the row's fields under Faultlab's names
 * @param isLoose - true if the result may follow the conventions of other recorders
 */
export function outcomeOf(file: RecordedFile, row: Row, line: Line, isLoose: boolean): Outcome {
  const { survey, store, isForeign, readings } = file;
  const { outcome: outcomeName } = survey.mapping;
  const found = new Map<Outcome, string>();
  const note = (text: string, outcome: Outcome | undefined): void => {
    if (outcome === undefined || (outcome === 'absent' && !store)) return;
    found.set(outcome, found.get(outcome) ?? text);
  };
  const report = (outcome: Exclude<Outcome, 'ok'>): Outcome => {
    readings.add(`${found.get(outcome)} as ${MEANINGS[outcome]}`);
    const isSetAside = outcome !== 'absent' && store?.isRead(row) === true;
    if (isSetAside && errors[0]) file.setAside.add(row.line, errors[0][1], keyOf(line));
    return outcome;
  };
  const { output, return: end } = line;
  const nested = isRecord(output) && store !== undefined ? output : {};
  const { outer, entries } = entriesOf(file, row, nested);
  const isPut = store?.isPut(row) === true;
  const returnsFlag = store?.returnsFlag(line) === true;
  const meaningOf = isPut && store.isPlain ? outcomeOfPut : outcomeOfWord;

  const errors = entries.filter(isError);
  const { hasOutcome, flags: certain, isNever } = signsOf(file, row, line, entries);
  const stated = hasOutcome ? row.fields[outcomeName!] : undefined;
  const others = isLoose ? [nested[outcomeIn(nested)], store?.statusIn(line)] : [];
  const words = [stated, ...others].filter((word) => (word ?? '') !== '');
  for (const word of words) note(shown(word), meaningOfStatus(word, meaningOf));
  // The reader refuses a put with an unknown word as its result, unless the line confirms the put.
  if (isPut && !returnsFlag && (found.has('ok') || entries.some(isTrueSuccess)))
    line['success'] = true;
  for (const flag of flagsFor('pending', certain, file, line)) note(flag, 'pending');
  let uncertain: unknown;
  for (const [name, error] of errors) {
    const isFailed = found.has('failed');
    const isInterpreted = store?.isPlain === true && (isFailed ? store.isRead(row) : isForeign);
    const isAbsent = isInterpreted && meaningOf(error) === 'absent';
    if (isAbsent || guessMissingKey(file, row, line, [name, error])) {
      found.delete('failed');
      note(shown(error), 'absent');
    } else if (isInterpreted && !found.has('ok') && isRejection(error)) {
      note(shown(error), 'failed');
    } else if (isFailed ? NO_REPLY.test(String(error)) : isInterpreted && !found.has('absent')) {
      // An error may follow the effect, even if the recorder calls every error a failure.
      if (isFailed || store!.isRead(row) || outcomeOfFailure({ error }) === 'pending')
        note(`an error in ${shown(name)}`, 'pending');
      else uncertain ??= error;
    }
  }
  if (found.has('failed') && end == null) note('a failure without a return time', 'pending');
  if ((isForeign && isUnset(line)) || isNever) note(`the return time ${String(end)}`, 'pending');
  if (found.has('pending')) return report('pending');
  if (found.has('failed') && store?.hasRejection(line, isForeign) !== true) return report('failed');
  if (uncertain !== undefined) return withError(line, uncertain);

  const isExplained = end == null || found.has('absent');
  const unclear = [
    ...words.filter((word) => meaningOfStatus(word, meaningOf) === undefined).map(shown),
    ...(isExplained ? [] : falseFlags(file, isLoose && !returnsFlag ? entries : outer, row, line)),
  ];
  if (unclear[0] !== undefined)
    survey.doubts.add(row.line, unclearProblem(unclear[0], outcomeName));
  // A recorder also leaves `found` false in a put, and in an operation that has failed.
  if (!isPut && end != null && unclear.length === 0 && !hasFailed(entries, meaningOf))
    for (const flag of [...flagsFor('absent', entries, file, line), ...omittedFound(file, row)])
      note(flag, 'absent');
  return found.has('absent') ? report('absent') : 'ok';
}

/** Reads a status as a word, or else as a code of HTTP. A plain put cannot miss its key. */
function meaningOfStatus(status: unknown, meaningOf: typeof outcomeOfWord): Outcome | undefined {
  const outcome = meaningOf(status) ?? outcomeOfStatus(status);
  return outcome === 'absent' && meaningOf === outcomeOfPut ? undefined : outcome;
}

/** Returns the flags and errors next to a line's result, and those together with its fields. */
function entriesOf(
  { flags, survey }: RecordedFile,
  { fields }: Row,
  nested: Row['fields'],
): { outer: Entry[]; entries: Entry[] } {
  const inner = nested[outcomeIn(nested)];
  const all = [...flags, ...ERROR_FIELDS].map((name): Entry => [name, fields[name]]);
  const outer = withoutOverruled(all, fields[survey.mapping.outcome!] ?? inner);
  return { outer, entries: [...outer, ...withoutOverruled(Object.entries(nested), inner)] };
}

/** Leaves it to the check what the error of a write means, as for any other history. */
function withError(line: Line, error: unknown): Outcome {
  line['output'] = { error };
  return 'ok';
}

/** An explicit outcome wins over a flag that would make the operation pending, or is a setting. */
function withoutOverruled(entries: Entry[], word: unknown): Entry[] {
  if (outcomeOfStatus(word) === undefined) return entries;
  return entries.filter(([name]) => flagNamed(name)?.outcome !== 'pending');
}

/** Names the flags such as `"ok": false`. They stay in the line, in case the file is accepted. */
function falseFlags(
  { store }: RecordedFile,
  entries: Entry[],
  { fields }: Row,
  line: Line,
): string[] {
  // For a `cas` without another result, false means that the comparison has failed.
  if (store === undefined || (store.returnsFlag(line) && (line['output'] ?? '') === '')) return [];
  return entries.filter(isFalseSuccess).map(([name, value]) => {
    line[name] = fields[name];
    return `${shown(name)}: ${shown(value)}`;
  });
}

/** Records a weak guess if an error says that a read's key is missing. True in the second pass. */
function guessMissingKey(file: RecordedFile, row: Row, line: Line, [name, error]: Entry): boolean {
  const { store, isForeign, guesses } = file;
  if (store?.isPlain !== true || !store.isRead(row) || line['return'] == null) return false;
  // In Faultlab's own format, ErrNoKey is certain, and a value is checked despite an error.
  if (!isForeign && (error === 'ErrNoKey' || store.hasReadWritten(line))) return false;
  return saysKeyIsMissing(error, keyOf(line)) && guesses.add('missingKey', row.line, name);
}

/** Returns the flags that report an outcome, as in `"found": false`, unless a result refutes it. */
function flagsFor(outcome: Outcome, entries: Entry[], file: RecordedFile, line: Line): string[] {
  const flags = entries.flatMap(([name, value]) => {
    const flag = flagNamed(name);
    const isSet = flag?.outcome === outcome && flagOf(value) === flag.value;
    return isSet ? `${shown(name)}: ${shown(value)}` : [];
  });
  // In Faultlab's format, `output` is the result. Another recorder may leave an old value there.
  if ((file.isForeign && !file.isOwn) || file.store?.hasReadWritten(line) !== true) return flags;
  for (const flag of flags) file.readings.add(`a value as a result despite ${flag}`);
  return [];
}

/** Returns true if a line's return time is a placeholder for an operation that never returned. */
function isUnset({ call, return: end }: Line): boolean {
  return UNSET.has(end) && !(Number(call) <= Number(end));
}

function keyOf(line: Line): unknown {
  return (isRecord(line['input']) ? line['input'] : line)['key'];
}

function isError([name, error]: Entry): boolean {
  return ERROR_FIELDS.includes(name) && failureIn({ error }, {}) !== undefined;
}

function hasFailed(entries: Entry[], meaningOf: typeof outcomeOfWord): boolean {
  return entries.some(
    (one) => isFalseSuccess(one) || (isError(one) && meaningOf(one[1]) !== 'absent'),
  );
}

function isFalseSuccess([name, value]: Entry): boolean {
  return SUCCESS_FLAG.test(name) && flagOf(value) === false;
}

/** Names each flag such as `found` that a line without a value lacks. Go can omit a false flag. */
function omittedFound({ survey, flags }: RecordedFile, { fields }: Row): string[] {
  const { value = 'value', output = 'output' } = survey.mapping;
  return flags.flatMap((name) => {
    const flag = flagNamed(name);
    const isFound = flag?.outcome === 'absent' && !flag.value;
    const isOmitted = isFound && [name, value, output].every((one) => fields[one] === undefined);
    return isOmitted ? `a missing ${shown(name)}` : [];
  });
}

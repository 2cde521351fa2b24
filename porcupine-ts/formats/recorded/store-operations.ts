/** Translates the operations and results of another recorder for the built-in models. */
import { builtInOf } from '../../model/built-in.ts';
import { shown } from '../../model/excerpt.ts';
import type { AnyModel } from '../../model/model.ts';
import { isRecord, type Shapes } from '../../model/shape.ts';
import { stateOfKey } from '../../models/initial-state.ts';
import { failureIn } from '../../reading/reported-failure.ts';
import { ERROR_FIELDS } from '../flat-kv-line.ts';
import type { Mapping } from './field-names.ts';
import type { ResultGuess } from './guesses.ts';
import { flagOf, outcomeOfWord } from '../../reading/outcomes.ts';
import {
  type Fields,
  isNumeric,
  type Line,
  type Remarks,
  type Row,
  type ValueContext,
} from './survey.ts';

const READS = ['get', 'read'];
const DELETES = ['delete', 'del', 'remove'];
const PUTS = ['put', 'write', 'set'];
const WRITES = [...PUTS, ...DELETES];

/** The operations of the models that are chosen for a file without `--model`. */
export const STORE_OPERATIONS: readonly string[] = [...READS, 'put', 'write', 'append', 'cas'];

/** The models of stores without versions, in which a delete is a write of the initial value. */
const PLAIN_MODELS = ['register', 'cas-register', 'append'];

/** The fields of a result, for which Go writes names such as `Value` if they have no JSON tag. */
const RESULT_FIELD = /^(values?|version|ok|success|status|outcome|index|present|changed)$/i;

/** The other facts of a line that decide how its result is read. */
interface ResultContext {
  readonly isAbsent: boolean;
  /** True if the result may follow the conventions of other recorders. */
  readonly isLoose: boolean;
  /** True if no unread field may hold the result, so that the `value` of a read can. */
  readonly isInlineSafe: boolean;
  /** The value of a flag such as `ok`, or true if the line's outcome is a success. */
  readonly success: boolean | undefined;
  readonly warn: (message: string) => void;
  /** Records a weak guess about the line. Returns true if the line gets the second reading. */
  readonly guess: (kind: ResultGuess) => boolean;
  /** Returns true if the line's result will be removed after it has been parsed. */
  readonly omit: () => boolean;
}

/** Changes the lines of one file in place, after their fields have been renamed. */
export class StoreOperations {
  /** True if the file has an operation under another name than the model's. */
  readonly hasOtherNames: boolean;
  /** True if every operation has a name from {@link STORE_OPERATIONS}. */
  readonly hasUsualNames: boolean;
  /** True for a key/value store or register without versions. */
  readonly isPlain: boolean;
  readonly isVersioned: boolean;
  /** True if the file has puts and gets, and false if it has the operations of registers. */
  readonly isStore: boolean;
  /** True if the model's keys and values must be strings. */
  readonly hasStrings: boolean;
  /** The field that holds the operation. */
  private readonly op: string;
  private readonly shapes: Shapes | undefined;
  private readonly isTable: boolean;
  private readonly readings: Set<string>;
  /** The model's name for each operation of the file. */
  private readonly operations = new Map<unknown, string>();
  private readonly initial: unknown;
  private readonly deletedKeys = new Set<string>();
  private readonly written: Set<unknown>;
  /** True if the reads have their results in `value`, and only a placeholder in `output`. */
  private readonly readsInline: boolean;
  /** The results of the writes, which show the placeholder if a recorder writes every field. */
  private readonly writeResults: ReadonlySet<unknown>;
  /** True if some read has a `value` that is not empty. */
  private readonly readsHaveValues: boolean;
  /** True if some read has a value in either field. */
  private readonly readsHaveResults: boolean;

  /** @param readings - receives a phrase for each interpretation, such as `"set" as put` */
  constructor(
    rows: readonly Row[],
    {
      op = 'op',
      key = 'key',
      value = 'value',
      version = 'version',
      to = 'to',
      output = 'output',
    }: Mapping,
    model: AnyModel | undefined,
    { isTable, initial = {} }: Required<ValueContext>,
    readings: Set<string>,
  ) {
    this.op = op;
    this.initial = initial;
    this.written = new Set(isRecord(initial) ? Object.values(initial) : [initial].flat());
    this.isTable = isTable;
    this.readings = readings;
    const builtIn = model && builtInOf(model);
    this.shapes = builtIn?.shapes;
    const nameOf = ({ fields }: Row): string => plainName(fields[op]);
    const spellings = new Map(rows.map((row) => [row.fields[op], nameOf(row)]));
    const has = (name: string): boolean => [...spellings.values()].includes(name);
    const writes = rows.filter((row) => !READS.includes(nameOf(row)));
    const reads = rows.filter((row) => READS.includes(nameOf(row)));
    const name = builtIn?.model.name;
    this.isVersioned =
      name?.startsWith('versioned-kv') ??
      ((has('put') || has('set')) && writes.some(({ fields }) => fields[version] != null));
    this.isPlain = name === undefined ? !this.isVersioned : PLAIN_MODELS.includes(name);
    this.hasStrings = this.isVersioned || (name === undefined ? has('append') : name === 'append');
    const isStore = (this.isStore = !has('cas') && ['get', 'put', 'set', 'append'].some(has));
    const known = this.shapes
      ? Object.keys(this.shapes)
      : isStore
        ? ['get', 'put', 'append']
        : ['read', 'write', 'cas'];
    const isKnown = (one: string): boolean =>
      known.includes(one) ||
      (name === undefined && isStore && !has('append') && STORE_OPERATIONS.includes(one));
    for (const [spelling, lower] of spellings) {
      const mayRename = this.isPlain || (this.isVersioned && lower === 'set');
      const synonyms = mayRename ? [READS, WRITES].find((list) => list.includes(lower)) : undefined;
      const own = isKnown(lower) ? lower : synonyms?.find(isKnown);
      if (own !== undefined) this.operations.set(spelling, own);
    }
    this.hasOtherNames = [...this.operations].some(([spelling, own]) => spelling !== own);
    this.hasUsualNames = [...spellings.keys()].every((one) =>
      STORE_OPERATIONS.includes(String(one)),
    );
    for (const row of writes) {
      const stored = nameOf(row) === 'cas' && to in row.fields ? to : value;
      if (DELETES.includes(nameOf(row))) this.deletedKeys.add(String(row.fields[key]));
      else this.written.add(row.fields[stored]);
    }
    const isAcknowledged = ({ fields }: Row): boolean =>
      this.isStatus(fields[output]) && outcomeOfWord(fields[output]) === 'ok';
    this.readsInline =
      reads.every(({ fields }) => this.isPlaceholder(valueIn(fields[output]))) &&
      reads.some(
        (row) => Boolean(row.fields[value]) || (row.fields[value] === 0 && isAcknowledged(row)),
      );
    this.writeResults = new Set(writes.map(({ fields }) => valueIn(fields[output])));
    this.readsHaveValues = reads.some(({ fields }) => Boolean(fields[value]));
    this.readsHaveResults =
      this.readsHaveValues ||
      reads.some(({ fields }) => !this.isPlaceholder(valueIn(fields[output])));
  }

  /** Gives a line the model's name for its operation, and the model's types for its arguments. */
  readInput(line: Line, number: number, doubts: Remarks): void {
    const { op, output } = line;
    if (isNumeric(op)) {
      const problem = `the operation is the number ${String(op)}, whose meaning is unknown`;
      doubts.add(number, `${problem}. Write its name, such as "get" or "put"`);
    }
    const own = this.operations.get(op);
    if (own === undefined) return;
    const lower = plainName(op);
    line['op'] = own;
    if (this.isPlain && DELETES.includes(lower)) {
      const value = (line['value'] = this.hasStrings ? '' : null);
      this.readings.add(`${shown(op)} as a ${own} of ${shown(value)} with an unchecked result`);
      // A delete often returns the old value, or whether the key existed, which no write does.
      if (!isRecord(output) && (output ?? '') !== '' && !this.isStatus(output))
        line['output'] = undefined;
    } else if (own !== lower) this.readings.add(`${shown(op)} as ${own}`);
    if (own === 'cas' && line['to'] === undefined) line['to'] = line['value'];
    if (typeof line['key'] === 'number') line['key'] = String(line['key']);
    if (isRecord(output)) line['output'] = withOwnNames(output);
    if (!this.isTable) return;
    line['key'] ??= undefined;
    line['version'] ??= undefined;
    for (const name of this.hasStrings ? ['value', 'output'] : []) {
      if (typeof line[name] === 'number') line[name] = String(line[name]);
    }
    if (this.hasStrings && !READS.includes(own)) line['value'] ??= '';
  }

  /** Returns true if a row's operation stores a value, unlike a read, a `cas` or a delete. */
  isPut({ fields }: Row): boolean {
    return [...PUTS, 'append'].includes(plainName(fields[this.op]));
  }

  isRead({ fields }: Row): boolean {
    return READS.includes(plainName(fields[this.op]));
  }

  /** Returns true if a read has returned a written value, other than a default such as 0. */
  hasReadWritten({ op, output, return: end }: Fields): boolean {
    const read = READS.includes(String(op)) && end != null && valueIn(output);
    return Boolean(read) && this.written.has(read);
  }

  /** Returns a line's result if that is a word for an outcome, and not a value of the store. */
  statusIn(line: Line): unknown {
    const result = valueIn(line['output']);
    const mayBeStatus = this.isPlain || this.isVersioned;
    return mayBeStatus && !this.returnsFlag(line) && this.isStatus(result) ? result : undefined;
  }

  /** Returns true if the model expects true or false as the result of a line's operation. */
  returnsFlag({ op }: Fields): boolean {
    return op === 'cas' || this.shapes?.[String(op)]?.output['ok'] !== undefined;
  }

  /** Returns true if a failed operation has a result that the model checks, such as ErrVersion. */
  hasRejection(line: Fields, isForeign: boolean): boolean {
    const { op, output } = line;
    const fields = isRecord(output) ? output : { ok: output };
    // Other recorders also write false for a `cas` that never reached the server.
    if (this.returnsFlag({ op })) return !isForeign && fields['ok'] === false;
    const errors = this.isVersioned ? ERROR_FIELDS.map((name) => fields[name] || line[name]) : [];
    return errors.some((error) => error === 'ErrVersion' || error === 'ErrNoKey');
  }

  /** Returns true if a line's `output` has an error that says what the store has done. */
  hasOwnError(row: Row, { output }: Fields): boolean {
    const error = isRecord(output) && ERROR_FIELDS.map((name) => output[name]).find(Boolean);
    if (this.isVersioned) return /^(OK|ErrVersion|ErrNoKey|ErrMaybe)$/.test(String(error));
    return this.isPlain && (error === 'OK' || (error === 'ErrNoKey' && this.isRead(row)));
  }

  /** Returns true if writes have this result too, so that it is probably a placeholder. */
  isDefaultResult(output: unknown): boolean {
    return this.writeResults.has(valueIn(output));
  }

  /** Returns true if a line could not be that of a completed operation, for lack of a result. */
  lacksResult(row: Row, line: Fields): boolean {
    if (line['output'] !== undefined) return false;
    if (this.isVersioned || this.returnsFlag(line)) return true;
    if (this.isRead(row)) return line['value'] === undefined;
    return this.shapes?.[String(line['op'])]?.result !== undefined;
  }

  /** Puts the result of a completed operation into `output`, in the form that the model expects. */
  readResult(line: Line, context: ResultContext): void {
    const { op, output } = line;
    if (line['return'] == null) return;
    const isNone = this.isTable && this.isStatus(output) && outcomeOfWord(output) === 'absent';
    if (this.returnsFlag(line)) {
      const isImplied = (output ?? '') === '' && context.isInlineSafe;
      // A `cas` that has found no key has not swapped.
      const implied = op === 'cas' && context.isAbsent ? false : context.success;
      const ok = isImplied ? implied : flagOf(output);
      if (ok !== undefined) line['output'] = { ok };
      if (ok !== undefined && isImplied)
        this.readings.add(`the outcome of a ${String(op)} as its result`);
      else if (ok !== undefined && isNumeric(output))
        this.readings.add(`the result ${shown(output)} of a ${String(op)} as ${ok}`);
    } else if (this.isVersioned) {
      if (context.isLoose && !isRecord(output)) line['output'] = versionedOutput(line, context);
    } else if (READS.includes(String(op)) && (this.isPlain || this.readsValue(op))) {
      this.readValue(line, context);
    } else if (op === 'dequeue' && (isNone || (context.isAbsent && !valueIn(output)))) {
      line['output'] = { value: null };
    } else if (this.isPlain && context.isAbsent) {
      // A delete of an absent key has succeeded.
      line['output'] = undefined;
      for (const name of ERROR_FIELDS) line[name] = undefined;
    }
  }

  private readValue(line: Line, context: ResultContext): void {
    const { isAbsent, isLoose, isInlineSafe, warn, guess, omit } = context;
    const { value, output } = line;
    const result = valueIn(output);
    const isBare = output !== undefined && !isRecord(output);
    const reports = isLoose && this.written.has(output) ? [line] : [line, output];
    const hasFailed = reports.some((one) => failureIn(one, { value }) !== undefined);
    if (hasFailed && !isAbsent) return;
    const hasOnlyStatus = isLoose && this.isStatus(result);
    const isInline =
      value !== undefined &&
      (output === undefined
        ? isInlineSafe
        : hasOnlyStatus || (this.readsInline && (isBare || isLoose)));
    const hasBoth = isBare && value !== result && (isInline || Boolean(value));
    const hasEmptyResult = isInline && Boolean(value) && (result === null || result === '');
    // Other recorders commonly put the value of a read next to a status.
    if (hasEmptyResult || (hasBoth && !(isInline && (hasOnlyStatus || this.isTable)))) {
      warn(
        `the read has different values as its argument and its result, and the check took the ` +
          `${isInline ? 'argument' : 'result'} as the value that was read`,
      );
    }
    const isWeak = hasEmptyResult && !this.isTable && !this.isDefaultResult(output);
    const isExpected = isWeak && guess('expectedValue');
    const hasTwo = !isInline && output !== undefined && value !== undefined && value !== result;
    if (isExpected || (hasTwo && this.readsHaveValues && guess('otherResult'))) {
      const second = isExpected ? result : value;
      const isNone = second === null || (second === '' && !this.written.has(''));
      line['output'] = { value: isNone ? (this.hasStrings ? '' : null) : second };
      return;
    }
    let read = isInline ? value : result;
    const isEmpty = read === '' && isLoose && this.isPlain && !this.written.has('');
    const isWord = isLoose && this.isStatus(read) && outcomeOfWord(read) === 'absent';
    if (isEmpty || isWord) this.readings.add(`${shown(read)} as an absent key`);
    const lacksValue =
      (output === undefined ? value === undefined : !value) &&
      (hasOnlyStatus ? !isInline : read === undefined);
    if ((isAbsent && !this.isDefault(line['key'], read)) || isEmpty || isWord) read = null;
    else if (lacksValue && this.readsHaveResults && this.isPlain && omit()) {
      // A model may demand a value, so the placeholder is removed only after the line is parsed.
      line['output'] = { value: '?' };
      return;
    } else if (read === undefined || (!isInline && !isLoose)) return;
    const absent = this.hasStrings && isLoose ? '' : null;
    line['output'] = hasOnlyStatus && !isInline && read !== null ? {} : { value: read ?? absent };
    if (isAbsent) for (const name of ERROR_FIELDS) line[name] = undefined;
  }

  /** Returns true if an absent key must be in its initial state, and `read` is that state. */
  private isDefault(key: unknown, read: unknown): boolean {
    const state = isRecord(this.initial) ? stateOfKey(this.initial, key) : this.initial;
    return state !== undefined && read === state && !this.deletedKeys.has(String(key));
  }

  private readsValue(op: unknown): boolean {
    const result = this.shapes?.[String(op)]?.result;
    return typeof result === 'object' && result.field === 'value';
  }

  /** Returns true for a word such as `NotFound` or `timeout`, unless an operation has stored it. */
  private isStatus(value: unknown): boolean {
    if (typeof value !== 'string' || this.written.has(value)) return false;
    // Appends can form a string that no single operation has written.
    return (
      outcomeOfWord(value) !== undefined || (!this.hasStrings && failureIn(value, {}) !== undefined)
    );
  }

  private isPlaceholder(result: unknown): boolean {
    return (result ?? '') === '' || result === true || this.isStatus(result);
  }
}

/** Returns true if the reader knows a field of this name in an output. */
export function isResultField(name: string): boolean {
  return RESULT_FIELD.test(name) || ERROR_FIELDS.includes(name);
}

function plainName(op: unknown): string {
  return String(op).toLowerCase().replace(/^:/, '');
}

function valueIn(output: unknown): unknown {
  return isRecord(output) ? output['value' in output ? 'value' : 'Value'] : output;
}

function withOwnNames(output: Fields): Fields {
  const ownName = (name: string): string =>
    RESULT_FIELD.test(name) && !(name.toLowerCase() in output) ? name.toLowerCase() : name;
  return Object.fromEntries(Object.entries(output).map(([name, value]) => [ownName(name), value]));
}

/** Builds the output of a versioned store from a line without nested fields, as in a table. */
function versionedOutput(line: Fields, { isAbsent }: ResultContext): Fields {
  const { op, output, value, version } = line;
  const isCode = typeof output === 'string' && /^(OK|Err[A-Z]\w*)$/.test(output);
  const error = isAbsent ? 'ErrNoKey' : isCode ? output : undefined;
  if (op !== 'get') return { error };
  return {
    value: (isCode ? value : (output ?? value)) ?? '',
    version: version ?? (isAbsent ? 0 : undefined),
    error,
  };
}

/** Rewrites the operations of another recorder as the lines that `parseAnnotatedJsonl` reads. */
import { builtInOf } from '../../model/built-in.ts';
import { shown, shownNames } from '../../model/excerpt.ts';
import type { AnyModel } from '../../model/model.ts';
import { isRecord, type Shapes } from '../../model/shape.ts';
import { failureIn, FILE_ADVICE } from '../../reading/reported-failure.ts';
import type { HistoryWarning } from '../annotated-history.ts';
import { possibleKeyWarnings, SetAsideReads } from '../file-warnings.ts';
import { ERROR_FIELDS, unknownField } from '../flat-kv-line.ts';
import { parseIsoTime } from '../iso-time.ts';
import { isDecimal } from '../json-fields.ts';
import { type Mapping, type Role, ROLES } from './field-names.ts';
import type { Guesses, ResultGuess } from './guesses.ts';
import { outcomeOf, type RecordedFile } from './line-outcome.ts';
import {
  flagNamed,
  flagOf,
  isNothing,
  mayBeResult,
  outcomeIn,
  outcomeOfStatus,
  outcomeOfWord,
  SUCCESS_FLAG,
  unreadResultProblem,
} from '../../reading/outcomes.ts';
import { isResultField, StoreOperations } from './store-operations.ts';
import {
  type Fields,
  INPUT_ROLES,
  type Line,
  Remarks,
  type Row,
  Survey,
  type ValueContext,
} from './survey.ts';

/** Rewrites the operations of one file, and records every interpretation that it has made. */
export class LineRewriter implements RecordedFile {
  /** The lines of the operations that had no effect. They are rewritten as pending operations. */
  readonly failedLines: Set<number> = new Set();
  /** The lines of the reads without a value. They get a placeholder as their result. */
  readonly omittedLines: Set<number> = new Set();
  readonly doubts: Remarks;
  /**
   * True if the file cannot be read as flat operations. Conventions that would change the meaning
   * of a flat operation, such as `NotFound` for an absent key, apply only to such a file.
   */
  readonly isForeign: boolean;
  /**
   * True if the file has Faultlab's names. Unlike `isForeign`, this does not depend on whether the
   * model calls a put a write.
   */
  readonly isOwn: boolean;
  readonly survey: Survey;
  readonly mapping: Mapping;
  private readonly shapes: Shapes | undefined;
  /** Undefined for a user's model. */
  readonly store: StoreOperations | undefined;
  /** The fields that are passed on under their own names. */
  private readonly kept: readonly string[];
  private readonly unread: readonly string[];
  /** The warnings about unread fields that may hold the key, in a file without keys. */
  private readonly possibleKeys: readonly HistoryWarning[] = [];
  /** True if the key is a field `k` with numbers, in a file that could do without a key. */
  private readonly isKeyGuessed: boolean = false;
  readonly flags: readonly string[];
  /** The interpretations of values, such as `"set" as put`. */
  readonly readings: Set<string> = new Set();
  readonly remarks: Remarks = new Remarks();
  readonly guesses: Guesses;
  readonly setAside: SetAsideReads = new SetAsideReads();

  /**
   * @param model - undefined if a built-in model will be chosen for the rewritten lines
   * @throws HistoryError if no field has a necessary role
   */
  constructor(
    rows: readonly Row[],
    model: AnyModel | undefined,
    context: Required<ValueContext>,
    guesses: Guesses,
  ) {
    this.guesses = guesses;
    this.shapes = model && builtInOf(model)?.shapes;
    const isBuiltIn = model === undefined || this.shapes !== undefined;
    const survey = (this.survey = new Survey(rows, isBuiltIn));
    const mapping = (this.mapping = survey.mapping);
    this.doubts = survey.doubts;
    if (isBuiltIn) this.store = new StoreOperations(rows, mapping, model, context, this.readings);
    const needed: Role[] = isBuiltIn ? ['client', 'call', 'op'] : ['client', 'call'];
    const isRenamed = (role: Role): boolean => (mapping[role] ?? role) !== role;
    const hasOtherFields =
      context.isTable ||
      needed.some((role) => mapping[role] !== role) ||
      rows.some(({ fields }) => fields['status'] != null || parseIsoTime(fields['call'])) ||
      (isBuiltIn && rows.some(({ input }) => input?.['op'] !== undefined));
    this.isForeign =
      hasOtherFields ||
      (this.store?.hasOtherNames ??
        (isRenamed('return') || isRenamed('output') || rows.some(hasBareOutput)));
    const hasOwnOperations = !this.isForeign || this.store?.hasUsualNames === true;
    this.isOwn = !hasOtherFields && !isRenamed('return') && hasOwnOperations;
    if (this.doubts.list().length === 0) {
      if (mapping.call === undefined) throw survey.missing('call', 'the time of the call');
      if (mapping.return === undefined && this.isForeign)
        throw survey.missing('return', 'the time of the return');
      if (mapping.op === undefined && isBuiltIn) throw survey.missing('op', 'the operation');
    }
    const others = survey.others();
    // A field such as `"timeout": 1` on every line is a setting.
    const isSetting = (name: string): boolean =>
      flagNamed(name)?.outcome === 'pending' && rows.every(({ fields }) => fields[name] === 1);
    const isFlag = (name: string): boolean =>
      (flagNamed(name) !== undefined || SUCCESS_FLAG.test(name)) &&
      survey.valuesOf(name).every((value) => flagOf(value) !== undefined) &&
      !isSetting(name);
    this.flags = others.filter(isFlag);
    const known = new Set([
      ...ERROR_FIELDS,
      ...Object.values(this.shapes ?? {}).flatMap(({ input }) => Object.keys(input)),
      ...(this.isForeign ? [] : ['id']),
    ]);
    this.unread = others.filter((name) => isBuiltIn && !known.has(name) && !isFlag(name));
    // The reader warns of an unknown field that may name a register, which a counter cannot do.
    const mayBeKey = (name: string): boolean =>
      name !== 'id' && ![1, rows.length].includes(new Set(survey.valuesOf(name)).size);
    this.kept = others.filter((name) =>
      this.unread.includes(name) ? !this.isForeign || mayBeKey(name) : !this.flags.includes(name),
    );
    if (this.store === undefined) return;
    if (this.isForeign && this.store.isVersioned && mapping.version !== undefined)
      this.readings.add(`the ${shown(mapping.version)} of a put as the version that it expects`);
    if (mapping.key === undefined) this.possibleKeys = this.keyWarnings(rows, model);
    else if (this.isOwn && !this.store.hasStrings && /^k$/i.test(mapping.key))
      this.isKeyGuessed = survey.valuesOf(mapping.key).every((key) => typeof key === 'number');
    for (const name of this.flags) if (SUCCESS_FLAG.test(name)) this.warnOfOmitted(name, rows);
  }

  /** Returns the fields of an operation's line in Faultlab's format. */
  rewrite(given: Row): Line {
    const row =
      this.isForeign && this.store ? { ...given, fields: withoutBlankErrors(given.fields) } : given;
    const { fields, line: number } = row;
    const line: Line = Object.fromEntries(this.kept.map((name) => [name, fields[name]]));
    for (const role of ROLES) {
      const name = this.mapping[role];
      if (name !== undefined && role !== 'outcome') line[role] = fields[name];
    }
    if (this.mapping.client === undefined) line['client'] = number;
    for (const role of ['call', 'return'] as const) {
      const exact = row.fractions?.[this.mapping[role] ?? role];
      line[role] = timeOf(typeof exact === 'string' ? exact : line[role]);
    }
    if (this.store === undefined) return this.forOwnModel(row, line);
    const isLoose = this.isForeign || (this.mapping.output ?? 'output') !== 'output';
    const isInlineSafe = !this.warnOfUnread(row, line['output'], isLoose);
    this.store.readInput(line, number, this.doubts);
    if (this.isKeyGuessed) this.guesses.add('numberedKey', number, this.mapping.key!);
    const outcome = outcomeOf(this, row, line, isLoose);
    if (outcome === 'failed') this.failedLines.add(number);
    if (outcome === 'failed' || outcome === 'pending')
      return { ...line, return: undefined, output: undefined };
    // The reader decides whether an unread result contradicts a put.
    if (this.unread.includes('result') && this.store.isPut(row)) line['result'] = fields['result'];
    const flag = this.flags.find((name) => SUCCESS_FLAG.test(name) && fields[name] != null);
    const isConfirmed =
      this.isForeign && outcomeOfStatus(fields[this.mapping.outcome ?? 'outcome']) === 'ok';
    this.store.readResult(line, {
      isAbsent: outcome === 'absent',
      isLoose,
      isInlineSafe,
      success: flag === undefined ? isConfirmed || undefined : flagOf(fields[flag]),
      warn: (message) => this.remarks.add(number, message),
      guess: (kind) => this.guessResult(kind, number),
      omit: () => this.omitResult(row),
    });
    return line;
  }

  /** Returns one line on the names and values that were read as others, and then the warnings. */
  warnings(): HistoryWarning[] {
    const renamed = ROLES.flatMap((role) => {
      const name = this.mapping[role];
      const isPassedOn = this.store === undefined && !this.isForeign && role !== 'return';
      return name === undefined || name === role || isPassedOn ? [] : [`${shown(name)} as ${role}`];
    });
    const read = [...renamed, ...this.readings];
    const sentences = [
      ...(read.length > 0 ? [`read ${read.join(', ')}`] : []),
      ...(this.mapping.client === undefined ? ['counted each line as its own client'] : []),
      ...(this.isForeign && this.unread.length > 0 ? [`ignored ${shownNames(this.unread)}`] : []),
    ];
    const summary = { message: `the check ${sentences.join('; ')}`, isDescription: true };
    return [
      ...(sentences.length > 0 ? [summary] : []),
      ...this.possibleKeys,
      ...this.remarks.list(),
      ...this.setAside.warnings(),
    ];
  }

  /** Records a guess if it is weak in this file. Returns true to take the second reading. */
  private guessResult(kind: ResultGuess, line: number): boolean {
    const { value = 'value', output = 'output' } = this.mapping;
    if (kind === 'expectedValue') return this.guesses.add(kind, line, value);
    const isWeak = this.isOwn && output !== 'output' && value === 'value';
    return isWeak && this.guesses.add(kind, line, output);
  }

  /** Records a read without a value, unless the reader of flat operations understands its line. */
  private omitResult({ line, fields }: Row): boolean {
    const { value = 'value', output = 'output' } = this.mapping;
    if (this.isOwn && output === 'output' && value === 'value') return false;
    if (failureIn(fields, {}) !== undefined) return false;
    this.omittedLines.add(line);
    return true;
  }

  /** Returns the warnings about unread fields that could be the key. */
  private keyWarnings(rows: readonly Row[], model: AnyModel | undefined): HistoryWarning[] {
    if (this.shapes && !Object.values(this.shapes).some(({ input }) => 'key' in input)) return [];
    // The reader that chooses a model for reads and writes has its own warning for one field.
    const isChosen = model === undefined && !this.store!.isStore;
    const named = isChosen && unknownField(Object.fromEntries(this.kept.map((one) => [one, 0])));
    return possibleKeyWarnings(
      rows,
      this.unread.filter((name) => name !== named),
      ({ line, fields, input }, name) => ({ line, value: input?.[name] ?? fields[name] }),
    );
  }

  /** Warns if a flag such as `ok` is true or missing, because Go can omit a false flag. */
  private warnOfOmitted(flag: string, rows: readonly Row[]): void {
    const { op = 'op', return: end = 'return' } = this.mapping;
    if (!this.survey.valuesOf(flag).every(flagOf)) return;
    const has = ({ fields }: Row): boolean => fields[flag] != null;
    const flagged = new Set(rows.filter(has).map(({ fields }) => fields[op]));
    const lacking = rows.find(
      (row) => !has(row) && row.fields[end] != null && flagged.has(row.fields[op]),
    );
    if (lacking === undefined) return;
    this.remarks.add(
      lacking.line,
      `the line lacks the field ${shown(flag)}, which others have, and the check did not take ` +
        'that as a failure. If the operation may have failed, write "outcome": "unknown"',
    );
  }

  /** Warns of the unread fields that may hold a result. Returns true if the line has one. */
  private warnOfUnread({ fields, line: number }: Row, output: unknown, isLoose: boolean): boolean {
    const result = isRecord(output) ? output : {};
    const isRead = (name: string): boolean =>
      isResultField(name) ||
      flagNamed(name) !== undefined ||
      (isLoose && name === outcomeIn(result));
    const inner = Object.entries(result).filter(
      ([name, value]) => !isRead(name) && outcomeOfWord(value) !== 'ok',
    );
    const names = [
      ...this.unread.filter((name) => mayBeResult(name, fields[name])),
      ...inner.filter((one) => mayBeResult(...one)).map(([name]) => `output.${name}`),
    ];
    for (const name of names) this.remarks.add(number, unreadResultProblem(name));
    return names.length > 0;
  }

  /** Returns a line for a user's model, for which every field without a role is an argument. */
  private forOwnModel(row: Row, line: Line): Line {
    const { fields, input: nested, line: number } = row;
    const { call, return: end, op } = line;
    // Only the model knows whether a word such as "found" is the result.
    const result = this.mapping.outcome?.match(/^result$/i)?.[0];
    const output = fields[this.mapping.output ?? result ?? 'output'];
    const framing = ROLES.filter((role) => !INPUT_ROLES.includes(role))
      .filter((role) => this.isForeign || role !== 'outcome')
      .map((role) => this.mapping[role]);
    const own = Object.entries(fields).filter(([name]) => !framing.includes(name));
    const outcome = this.isForeign ? outcomeOf(this, row, line, false) : 'ok';
    if (outcome === 'failed') this.failedLines.add(number);
    const isPending = end == null || outcome === 'failed' || outcome === 'pending';
    for (const [name, value] of isPending ? [] : own) {
      const isUnknown = flagNamed(name)?.outcome === 'pending' && flagNamed(name)?.value === value;
      const isFailure = name === this.mapping.outcome && outcomeOfStatus(value) !== 'ok';
      if (!isUnknown && !isFailure && failureIn({ [name]: value }, {}) === undefined) continue;
      this.remarks.add(
        number,
        `the model received the field ${shown(name)} as an argument, although it may report a ` +
          `failure of the operation. ${FILE_ADVICE}`,
      );
    }
    if (!this.isForeign)
      return {
        ...(op === undefined && nested),
        ...fields,
        ...(nested && { input: nested }),
        call,
        return: end,
      };
    // Only a general operation passes on an argument with a name such as `id` or `client`.
    const input = { op, ...Object.fromEntries(own), ...nested };
    const start = { id: number, client: line['client'], invoked: call, input };
    if (isPending) return { ...start, status: 'pending' };
    if (output === undefined) this.remarks.add(number, 'the operation has no result to check');
    const checked = isRecord(output)
      ? { ...output, err: output['error'] || output['err'] || 'OK' }
      : output;
    return { ...start, status: 'ok', completed: end, output: checked };
  }
}

/** Removes each error such as `<nil>` from a line and from the objects in it. */
function withoutBlankErrors(fields: Fields, isNested = false): Fields {
  return Object.fromEntries(
    Object.entries(fields).map(([name, value]) => {
      if (ERROR_FIELDS.includes(name) && isNothing(value)) return [name, ''];
      return [name, isRecord(value) && !isNested ? withoutBlankErrors(value, true) : value];
    }),
  );
}

function hasBareOutput({ fields }: Row): boolean {
  return fields['return'] != null && fields['output'] !== undefined && !isRecord(fields['output']);
}

/** Converts a time that is a number in a string, unless a double would round it. */
function timeOf(value: unknown): unknown {
  if (value === '') return undefined;
  return isDecimal(value) && value.length < 16 ? Number(value) : value;
}

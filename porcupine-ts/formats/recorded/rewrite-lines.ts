/** Rewrites the operations of another recorder as the lines that `parseAnnotatedJsonl` reads. */
import { builtInOf } from '../../model/built-in.ts';
import { shown, shownNames } from '../../model/excerpt.ts';
import type { AnyModel } from '../../model/model.ts';
import { isRecord, type Shapes } from '../../model/shape.ts';
import { failureIn, FILE_ADVICE } from '../../reading/reported-failure.ts';
import type { HistoryWarning } from '../annotated-history.ts';
import { ERROR_FIELDS } from '../flat-kv-line.ts';
import { isIsoTime } from '../iso-time.ts';
import { type Mapping, type Role, ROLES } from './field-names.ts';
import {
  flagNamed,
  flagOf,
  mayBeResult,
  type Outcome,
  outcomeOfWord,
  SUCCESS_FLAG,
} from './outcomes.ts';
import { isResultField, StoreOperations } from './store-operations.ts';
import { type Fields, INPUT_ROLES, isNumeric, Remarks, type Row, Survey } from './survey.ts';

type Line = Record<string, unknown>;

/** The largest 64-bit integers, which are the usual return time of an operation that timed out. */
const NEVER = new Set([2 ** 63, 2 ** 64]);

/** The return times that a recorder leaves in an operation that never returned. */
const UNSET = new Set<unknown>([0, -1, '0001-01-01T00:00:00Z']);

const MEANINGS: Readonly<Record<Outcome, string>> = {
  ok: 'success',
  failed: 'no effect',
  pending: 'pending',
  absent: 'an absent key',
};

/** Rewrites the operations of one file, and records every interpretation that it has made. */
export class LineRewriter {
  /** The lines of the operations that had no effect. They are rewritten as pending operations. */
  readonly failedLines: Set<number> = new Set();
  readonly doubts: Remarks;
  /**
   * True if the file cannot be read as flat operations. Conventions that would change the meaning
   * of a flat operation, such as `NotFound` for an absent key, apply only to such a file.
   */
  readonly isForeign: boolean;
  private readonly survey: Survey;
  private readonly mapping: Mapping;
  private readonly shapes: Shapes | undefined;
  /** Undefined for a user's model. */
  private readonly store: StoreOperations | undefined;
  /** The fields that are passed on under their own names. */
  private readonly kept: readonly string[];
  private readonly unread: readonly string[];
  private readonly flags: readonly string[];
  /** The interpretations of values, such as `"set" as put`. */
  private readonly readings = new Set<string>();
  private readonly remarks = new Remarks();

  /**
   * @param model - undefined if a built-in model will be chosen for the rewritten lines
   * @param isTable - true if the rows come from CSV, in which values have no types
   * @throws HistoryError if no field has a necessary role
   */
  constructor(rows: readonly Row[], model: AnyModel | undefined, isTable: boolean) {
    this.shapes = model && builtInOf(model)?.shapes;
    const isBuiltIn = model === undefined || this.shapes !== undefined;
    const survey = (this.survey = new Survey(rows, isBuiltIn));
    const mapping = (this.mapping = survey.mapping);
    this.doubts = survey.doubts;
    if (isBuiltIn) this.store = new StoreOperations(rows, mapping, model, isTable, this.readings);
    const needed: Role[] = isBuiltIn ? ['client', 'call', 'op'] : ['client', 'call'];
    const isRenamed = (role: Role): boolean => (mapping[role] ?? role) !== role;
    this.isForeign =
      isTable ||
      needed.some((role) => mapping[role] !== role) ||
      rows.some(({ fields }) => fields['status'] != null || isIsoTime(fields['call'])) ||
      (this.store?.hasOtherNames ??
        (isRenamed('return') || isRenamed('output') || rows.some(hasBareOutput))) ||
      (isBuiltIn && rows.some(({ input }) => input?.['op'] !== undefined));
    if (this.doubts.list().length === 0) {
      if (mapping.call === undefined) throw survey.missing('call', 'the time of the call');
      if (mapping.return === undefined && this.isForeign)
        throw survey.missing('return', 'the time of the return');
      if (mapping.op === undefined && isBuiltIn) throw survey.missing('op', 'the operation');
    }
    const others = survey.others();
    const isFlag = (name: string): boolean =>
      (flagNamed(name) !== undefined || SUCCESS_FLAG.test(name)) &&
      survey.valuesOf(name).every((value) => flagOf(value) !== undefined);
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
  }

  /** Returns the fields of an operation's line in Faultlab's format. */
  rewrite(row: Row): Line {
    const { fields, line: number } = row;
    const line: Line = Object.fromEntries(this.kept.map((name) => [name, fields[name]]));
    for (const role of ROLES) {
      const name = this.mapping[role];
      if (name !== undefined && role !== 'outcome') line[role] = fields[name];
    }
    if (this.mapping.client === undefined) line['client'] = number;
    for (const role of ['call', 'return']) line[role] = timeOf(line[role]);
    if (this.store === undefined) return this.forOwnModel(row, line);
    const isInlineSafe = !this.warnOfUnread(row, line['output']);
    const isLoose = this.isForeign || (this.mapping.output ?? 'output') !== 'output';
    this.store.readInput(line, number, this.doubts);
    const outcome = this.outcomeOf(row, line, isLoose);
    if (outcome === 'failed') this.failedLines.add(number);
    if (outcome === 'failed' || outcome === 'pending')
      return { ...line, return: undefined, output: undefined };
    const flag = this.flags.find((name) => SUCCESS_FLAG.test(name) && fields[name] != null);
    const isConfirmed =
      this.isForeign && outcomeOfWord(fields[this.mapping.outcome ?? 'outcome']) === 'ok';
    this.store.readResult(line, {
      isAbsent: outcome === 'absent' || this.omitsFound(fields),
      isLoose,
      isInlineSafe,
      success: flag === undefined ? isConfirmed || undefined : flagOf(fields[flag]),
      warn: (message) => this.remarks.add(number, message),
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
    const summary = sentences.length > 0 ? [{ message: `the check ${sentences.join('; ')}` }] : [];
    return [...summary, ...this.remarks.list()];
  }

  /** Returns true if a line lacks a flag such as `found`, which Go omits if it is false. */
  private omitsFound(fields: Fields): boolean {
    const isFound = (name: string): boolean => {
      const flag = flagNamed(name);
      return flag?.outcome === 'absent' && !flag.value;
    };
    const { value = 'value', output = 'output' } = this.mapping;
    const isEmpty = (name: string): boolean => fields[name] === undefined;
    return this.flags.some((one) => isFound(one) && [one, value, output].every(isEmpty));
  }

  /** Combines all that a line says about its outcome. An unknown outcome overrides the others. */
  private outcomeOf({ fields, line: number }: Row, line: Line, isLoose: boolean): Outcome {
    const found = new Set<Outcome>();
    const note = (text: string, outcome: Outcome | undefined): void => {
      if (outcome === undefined) return;
      found.add(outcome);
      if (outcome !== 'ok') this.readings.add(`${text} as ${MEANINGS[outcome]}`);
    };
    const { output, call, return: end } = line;
    const nested = isRecord(output) && this.store !== undefined ? output : {};
    const outer = [...this.flags, ...ERROR_FIELDS].map((name) => [name, fields[name]] as const);
    const entries = [...outer, ...Object.entries(nested)];
    const words = [
      ...(this.mapping.outcome === undefined ? [] : [fields[this.mapping.outcome]]),
      ...(isLoose ? [nested['status'] ?? nested['outcome'], this.store?.statusIn(line)] : []),
    ].filter((word) => (word ?? '') !== '');
    for (const word of words) note(shown(word), outcomeOfWord(word));
    for (const [name, value] of entries) {
      const flag = flagNamed(name);
      if (flag !== undefined && flagOf(value) === flag.value)
        note(`${shown(name)}: ${shown(value)}`, flag.outcome);
    }
    for (const [name, error] of this.isForeign && this.store?.isPlain ? entries : []) {
      if (!ERROR_FIELDS.includes(name) || failureIn({ error }, {}) === undefined) continue;
      if (outcomeOfWord(error) === 'absent') note(shown(error), 'absent');
      // A store without versions has no result for an error, which may follow the effect.
      else if (!found.has('failed') && !found.has('absent'))
        note(`an error in ${shown(name)}`, 'pending');
    }
    const isUnset = this.isForeign && UNSET.has(end) && !(Number(call) <= Number(end));
    if (isUnset || NEVER.has(Number(end))) note(`the return time ${String(end)}`, 'pending');
    if (found.has('pending')) return 'pending';
    if (found.has('failed') && this.store?.hasRejection(line, this.isForeign) !== true)
      return 'failed';
    const unclear = words.filter((word) => outcomeOfWord(word) === undefined).map(shown);
    // For a `cas` without another result, false means that the comparison has failed.
    const returnsFlag = this.store?.returnsFlag(line) === true;
    const isExplained =
      end == null || found.has('absent') || !this.store || (returnsFlag && (output ?? '') === '');
    for (const [name, value] of isExplained ? [] : isLoose && !returnsFlag ? entries : outer) {
      if (!SUCCESS_FLAG.test(name) || flagOf(value) !== false) continue;
      unclear.push(`${shown(name)}: ${shown(value)}`);
      // If the file is accepted nevertheless, the reader has its own rule for this flag.
      line[name] = fields[name];
    }
    if (unclear.length > 0) {
      const name = shown(this.mapping.outcome ?? 'outcome');
      this.doubts.add(
        number,
        `${unclear[0]} does not say whether the operation took effect. Write ${name}: "ok" if ` +
          `it did, "fail" if it did not, or "unknown" if it may have`,
      );
    }
    return found.has('absent') ? 'absent' : 'ok';
  }

  /** Warns of the unread fields that may hold a result. Returns true if the line has one. */
  private warnOfUnread({ fields, line: number }: Row, output: unknown): boolean {
    const inner = Object.entries(isRecord(output) ? output : {}).filter(
      ([name, value]) =>
        !isResultField(name) && flagNamed(name) === undefined && outcomeOfWord(value) !== 'ok',
    );
    const names = [
      ...this.unread.filter((name) => mayBeResult(name, fields[name])),
      ...inner.filter((one) => mayBeResult(...one)).map(([name]) => `output.${name}`),
    ];
    for (const name of names) {
      this.remarks.add(
        number,
        `the field ${shown(name)} was not read. If it holds the result, name it "output". If it ` +
          'holds the outcome, name it "outcome", with the values "ok", "fail" and "unknown"',
      );
    }
    return names.length > 0;
  }

  /** Returns a line for a user's model, for which every field without a role is an argument. */
  private forOwnModel(row: Row, line: Line): Line {
    const { fields, input: nested, line: number } = row;
    const { client, call, return: end, op, output } = line;
    const framing = ROLES.filter((role) => !INPUT_ROLES.includes(role))
      .filter((role) => this.isForeign || role !== 'outcome')
      .map((role) => this.mapping[role]);
    const own = Object.entries(fields).filter(([name]) => !framing.includes(name) && name !== 'id');
    const outcome = this.isForeign ? this.outcomeOf(row, line, false) : 'ok';
    if (outcome === 'failed') this.failedLines.add(number);
    const isPending = end == null || outcome === 'failed' || outcome === 'pending';
    for (const [name, value] of isPending ? [] : own) {
      const isUnknown = flagNamed(name)?.outcome === 'pending' && flagNamed(name)?.value === value;
      const isFailure = name === this.mapping.outcome && outcomeOfWord(value) !== 'ok';
      if (!isUnknown && !isFailure && failureIn({ [name]: value }, {}) === undefined) continue;
      this.remarks.add(
        number,
        `the model received the field ${shown(name)} as an argument, although it may report a ` +
          `failure of the operation. ${FILE_ADVICE}`,
      );
    }
    if (!this.isForeign) return nested ? { ...nested, ...fields, input: nested } : { ...fields };
    // Only a general operation passes on an argument with a name such as `id` or `client`.
    const input = { op, ...Object.fromEntries(own), ...nested };
    const start = { id: number, client, invoked: call, input };
    if (isPending) return { ...start, status: 'pending' };
    if (output === undefined) this.remarks.add(number, 'the operation has no result to check');
    const result = isRecord(output)
      ? { ...output, err: output['error'] || output['err'] || 'OK' }
      : output;
    return { ...start, status: 'ok', completed: end, output: result };
  }
}

function hasBareOutput({ fields }: Row): boolean {
  return fields['return'] != null && fields['output'] !== undefined && !isRecord(fields['output']);
}

/** Converts a time that is a string of digits, unless a double would round it. */
function timeOf(value: unknown): unknown {
  if (value === '') return undefined;
  return isNumeric(value) && String(value).length < 16 ? Number(value) : value;
}

/** Chooses one mapping of field names for a whole file. */
import { HistoryError } from '../../history/history-error.ts';
import { shown, shownNames } from '../../model/excerpt.ts';
import { isRecord } from '../../model/shape.ts';
import type { HistoryWarning } from '../annotated-history.ts';
import { candidatesFor, haveOtherUnits, type Mapping, type Role, ROLES } from './field-names.ts';
import { outcomeOfWord } from '../../reading/outcomes.ts';

export type Fields = Readonly<Record<string, unknown>>;

/** The fields of a line that is being rewritten. */
export type Line = Record<string, unknown>;

/** The line of one operation. */
export interface Row {
  readonly line: number;
  /** The line's fields, and for a built-in model also those that the file nests in `input`. */
  readonly fields: Fields;
  /** The file's own object with the arguments, if it has one. */
  readonly input: Fields | undefined;
  /** Has a string for each decimal fraction that `fields` has rounded. */
  readonly fractions: Fields | undefined;
}

/** The facts about a file's values that its lines do not show. */
export interface ValueContext {
  /** True if the rows come from CSV, in which values have no types. */
  readonly isTable?: boolean;
  /** The store's initial state, if the user has given one: a value, or an object by key. */
  readonly initial?: unknown;
}

/** The roles that are part of an operation's input, which a user's model receives unchanged. */
export const INPUT_ROLES: readonly Role[] = ['op', 'key', 'value', 'version', 'from', 'to'];

/** Returns true for a number, or a string that has only a decimal number. */
export function isNumeric(value: unknown): boolean {
  return typeof value === 'number' || (typeof value === 'string' && /^-?\d+(\.\d+)?$/.test(value));
}

/** Returns true even for a string such as `1,000`, so that the reader names its problem. */
function mayBeTime(value: unknown): boolean {
  return typeof value === 'number' || (typeof value === 'string' && /^-?\d/.test(value));
}

/** Collects at most one remark of each kind, with the first line to which it applies. */
export class Remarks {
  private readonly lines = new Map<string, number>();

  add(line: number, message: string): void {
    if (!this.lines.has(message)) this.lines.set(message, line);
  }

  list(): Required<Pick<HistoryWarning, 'line' | 'message'>>[] {
    return Array.from(this.lines, ([message, line]) => ({ line, message }));
  }
}

/** The fields of a file, and the role of each. */
export class Survey {
  readonly mapping: Mapping = {};
  /** The ambiguities of the file. Each message includes the remedy. */
  readonly doubts: Remarks = new Remarks();
  /** The first line of each field, in the order of the file. */
  readonly firstLines: Map<string, number> = new Map();
  private readonly rows: readonly Row[];
  private readonly isBuiltIn: boolean;

  constructor(rows: readonly Row[], isBuiltIn: boolean) {
    this.rows = rows;
    this.isBuiltIn = isBuiltIn;
    for (const { line, fields } of rows) {
      for (const name in fields) if (!this.firstLines.has(name)) this.firstLines.set(name, line);
    }
    for (const role of ROLES) this.choose(role);
    const { call, return: end } = this.mapping;
    if (call !== undefined && end !== undefined && haveOtherUnits(call, end)) {
      const problem = `${shown(call)} and ${shown(end)} have different units`;
      this.doubts.add(this.firstLines.get(end)!, `${problem}. Record both times in the same unit`);
    }
  }

  /** Returns the fields that have no role. */
  others(): string[] {
    const used = new Set(Object.values(this.mapping));
    return [...this.firstLines.keys()].filter((name) => !used.has(name));
  }

  /** Returns the values of a field, except for null and the empty string. */
  valuesOf(name: string | undefined): unknown[] {
    if (name === undefined) return [];
    return this.rows.map(({ fields }) => fields[name] ?? '').filter((value) => value !== '');
  }

  /** Creates the error for a role that no field has. */
  missing(role: Role, meaning: string): HistoryError {
    const fields = shownNames([...this.firstLines.keys()]);
    return new HistoryError(
      `no field has ${meaning}. The file has the fields ${fields}. ` +
        `Name the right one "${role}", as in {client, call, return, op, key, value, output}`,
      { line: this.rows[0]?.line ?? 1 },
    );
  }

  private choose(role: Role): void {
    const isInput = INPUT_ROLES.includes(role);
    if (isInput && role !== 'op' && !this.isBuiltIn) return;
    // Only a field with a fitting name is worth a pass over its values.
    const fitting = this.others().filter(
      (name) => candidatesFor(role, [name]).length > 0 && this.fits(role, name),
    );
    const candidates = candidatesFor(role, fitting);
    const filled = candidates.filter((name) => this.valuesOf(name).length > 0);
    if (filled.length <= 1) {
      const [name = candidates[0]] = filled;
      if (name !== undefined) this.mapping[role] = name;
    } else if (this.isBuiltIn || !isInput) {
      const remedy = role === 'outcome' ? 'Keep only one' : `Rename the right one to "${role}"`;
      const problem = `the fields ${shownNames(filled)} could each be "${role}"`;
      this.doubts.add(this.firstLines.get(filled[1]!)!, `${problem}. ${remedy}`);
    }
  }

  /** Returns true if flat reads have a `value`, and `values` are unrelated, like HTTP codes. */
  private isBesideResults(values: readonly unknown[]): boolean {
    if (this.mapping.call !== 'call' || this.mapping.value !== 'value') return false;
    const stored = new Set(this.valuesOf('value'));
    return (
      values.length > 0 &&
      !values.some((one) => stored.has(one) || isRecord(one) || outcomeOfWord(one)) &&
      this.rows.some(({ fields }) => fields['op'] === 'get' && Boolean(fields['value']))
    );
  }

  /** Returns false if the values of a field show that it cannot have a role. */
  private fits(role: Role, name: string): boolean {
    if (name === role && role !== 'outcome') return true;
    const values = this.valuesOf(name);
    const hasOnlyOutcomes = (): boolean =>
      values.length > 0 && values.every((one) => outcomeOfWord(one) !== undefined);
    if (role === 'call' || role === 'return') return values.length === 0 || values.some(mayBeTime);
    if (role === 'op') return !hasOnlyOutcomes();
    if (role === 'from' || role === 'to')
      return this.valuesOf(this.mapping.op).some((op) => /^cas$/i.test(String(op)));
    // A field such as `Version` must not change the model of a file that has our other names.
    if (role === 'version') return this.mapping.op !== 'op' || this.mapping.call !== 'call';
    if (role === 'value') return !values.some(isRecord);
    if (role === 'output') return /^(out|got|obs)/i.test(name) || !this.isBesideResults(values);
    if (role !== 'outcome') return true;
    if (name === 'type' && this.rows.every(({ fields }) => fields[name] === 'info')) return false;
    if (this.isBuiltIn && /^(outcome|status)$/i.test(name)) return true;
    // A store may hold words such as "pending", which its reads then return.
    const stored = new Set(this.valuesOf(this.mapping.value));
    return (
      hasOnlyOutcomes() && !values.some((one) => stored.has(one) && !/^ok$/i.test(String(one)))
    );
  }
}

import { shown } from '../model/excerpt.ts';
import { type AnyModel, ILLEGAL, type Model } from '../model/model.ts';
import {
  ELEMENT,
  ELEMENTS,
  isRecord,
  SCALAR,
  type FieldType,
  type Shapes,
} from '../model/shape.ts';
import type { RegisterValue } from './register.ts';
import type { Element } from './sequence.ts';
import { declareBuiltIn } from '../model/built-in.ts';
import { isSameValue } from '../model/same-value.ts';

/** The content of one key: a register's value or a list. Null means that it was never written. */
export type StoredValue = RegisterValue | readonly Element[];

/**
 * One step of a transaction, in Jepsen's notation. `r` reads a key, `w` overwrites a register, and
 * `append` adds an element to a list. In a transaction's input, the value of a read is ignored.
 */
export type MicroOperation =
  | readonly ['r', key: Element, value: StoredValue]
  | readonly ['w', key: Element, value: RegisterValue]
  | readonly ['append', key: Element, value: Element];

/** The input of a transaction, which lists the reads and writes that the client requested. */
export interface TransactionInput {
  readonly op: 'txn';
  readonly value: readonly MicroOperation[];
}

/** The steps of a committed transaction, in which each read has the value that it returned. */
export interface TransactionOutput {
  readonly value: readonly MicroOperation[];
}

/** The state of a database. It maps each written key, encoded as JSON, to its value. */
export type Database = Readonly<Record<string, StoredValue>>;

/** A model of a whole database. A history is linearizable if it is strictly serializable. */
export type TransactionModel = Model<Database, TransactionInput, TransactionOutput>;

const STEPS: FieldType = { expected: 'a list of steps', accepts: Array.isArray };
const SHAPES: Shapes = {
  txn: {
    input: { value: STEPS },
    output: { value: STEPS },
    result: {
      field: 'value',
      isStrict: true,
      isNeeded: (input: TransactionInput) => input.value.some(([f]) => f === 'r'),
      isComplete: (input: TransactionInput, steps) =>
        Array.isArray(steps) && steps.length === input.value.length,
    },
  },
};

/** Models transactions that append to lists and read them, as in Jepsen's `list-append` test. */
export const listAppendModel: TransactionModel = createModel('list-append', 'append');

/** Models transactions that read and write registers, as in Jepsen's `rw-register` test. */
export const rwRegisterModel: TransactionModel = createModel('rw-register', 'w');

/** The models of transactions, by name. `checkTransactions` checks their histories efficiently. */
export const transactionModels: Readonly<Record<string, AnyModel>> = {
  'list-append': listAppendModel,
  'rw-register': rwRegisterModel,
};

/** Formats a step, such as `append(3, 1)` or `r(3) -> [1]`. */
export function describeMicroOperation([f, key, value]: MicroOperation, isKnown = true): string {
  if (f !== 'r') return `${f}(${describeDatum(key)}, ${describeDatum(value)})`;
  return `r(${describeDatum(key)}) -> ${isKnown ? describeDatum(value) : '?'}`;
}

/**
 * Formats a key or value for a message. An EDN keyword such as `:x` is not quoted, and only the
 * last elements of a long list are shown.
 */
export function describeDatum(value: StoredValue): string {
  if (typeof value === 'string' && /^:[\w-]+$/.test(value)) return value;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const last = value.slice(-6).map(describeDatum).join(' ');
  return value.length > 6 ? `[... ${last}]` : `[${last}]`;
}

function createModel(name: string, write: 'w' | 'append'): TransactionModel {
  const model: TransactionModel = {
    name,
    init: () => ({}),
    step: applyTransaction,
    isReadOnly: (input) => input.value.every(([f]) => f === 'r'),
    validate: (input, output) => transactionProblem(write, input, output),
    describeOperation: (input, output) => {
      const isKnown = Array.isArray(output?.value);
      const { value: steps } = isKnown ? output : input;
      return steps.map((step) => describeMicroOperation(step, isKnown)).join(', ');
    },
  };
  declareBuiltIn(model, SHAPES);
  return model;
}

function applyTransaction(
  before: Database,
  input: TransactionInput,
  output: TransactionOutput | undefined,
): Database | typeof ILLEGAL {
  if (output !== undefined && output.value?.length !== input.value.length) return ILLEGAL;
  let database = before;
  for (const [f, key, value] of (output ?? input).value) {
    const name = JSON.stringify(key);
    const stored = database[name] ?? null;
    if (f === 'w') database = { ...database, [name]: value };
    else if (f === 'append') {
      database = { ...database, [name]: [...((stored ?? []) as Element[]), value] };
    } else if (output !== undefined && !isSameValue(stored ?? [], value ?? [])) return ILLEGAL;
  }
  return database;
}

function transactionProblem(write: string, input: unknown, output: unknown): string | undefined {
  const steps = isRecord(input) ? input['value'] : undefined;
  if (!Array.isArray(steps)) {
    const expected = `a list of steps like ["${write}", key, value]`;
    return `input.value: expected ${expected}, got ${shown(steps)}`;
  }
  for (const step of steps) {
    const problem = stepProblem(write, step);
    if (problem !== undefined) return `input.value: ${problem}, got ${shown(step)}`;
  }
  if (output === undefined) return undefined;
  const results = isRecord(output) ? output['value'] : undefined;
  if (!Array.isArray(results) || results.length !== steps.length) {
    return `output.value: expected the ${steps.length} steps of the call, got ${shown(results)}`;
  }
  for (const [index, result] of (results as MicroOperation[]).entries()) {
    const [f, key, value] = steps[index] as MicroOperation;
    let problem = stepProblem(write, result);
    if (problem === undefined) {
      const isSame = result[0] === f && result[1] === key && (f === 'r' || result[2] === value);
      if (!isSame) problem = `expected ${shown(steps[index])} as in the call`;
    }
    if (problem !== undefined) return `output.value: ${problem}, got ${shown(result)}`;
  }
  return undefined;
}

function stepProblem(write: string, step: unknown): string | undefined {
  if (!Array.isArray(step) || step.length !== 3 || (step[0] !== 'r' && step[0] !== write)) {
    return `expected a step like ["r", key, value] or ["${write}", key, value]`;
  }
  const [f, key, value] = step as unknown[];
  if (!ELEMENT.accepts(key)) return `expected a key that is ${ELEMENT.expected}`;
  const type = write === 'w' ? SCALAR : f === 'r' ? ELEMENTS : ELEMENT;
  if (type.accepts(value) || (f === 'r' && value === null)) return undefined;
  return `expected a value that is ${type.expected}`;
}

/** The functions that instrumented JavaScript calls; see instrument.ts. */
import { propertyText, valueText } from './node-value-text.ts';
import type { StepLog } from './step-log.ts';

const COMPARE: Readonly<Record<string, (a: number, b: number) => boolean>> = {
  '<': (a, b) => a < b,
  '<=': (a, b) => a <= b,
  '>': (a, b) => a > b,
  '>=': (a, b) => a >= b,
  '===': (a, b) => a === b,
  '!==': (a, b) => a !== b,
  // oxlint-disable-next-line eqeqeq -- this is the user's operator
  '==': (a, b) => a == b,
  // oxlint-disable-next-line eqeqeq -- this is the user's operator
  '!=': (a, b) => a != b,
};

/** Each method records a step, and returns the value that the original expression has. */
export class StepRecorder {
  /** The object and key of the assignment that is about to be evaluated. */
  object: unknown = undefined;
  key: unknown = undefined;
  private readonly log: StepLog;

  constructor(log: StepLog) {
    this.log = log;
  }

  text(value: unknown): string {
    return valueText(value);
  }

  /** Records the arguments of a call or of a function. */
  values(site: number, ...values: unknown[]): unknown[] {
    if (this.log.isOpen) this.log.add([site, ...values.map((value) => valueText(value))]);
    return values;
  }

  /** @param change 1 or -1 if `value` is the result of `x++` or `x--` */
  value(site: number, value: unknown, change: number = 0): unknown {
    if (this.log.isOpen) this.log.add([site, changed(value, change)]);
    return value;
  }

  pass(site: number, value: unknown): unknown {
    this.log.add([site]);
    return value;
  }

  test(site: number, value: unknown): unknown {
    if (!this.log.isOpen) return value;
    const result = String(Boolean(value));
    this.log.add(typeof value === 'boolean' ? [site, result] : [site, result, valueText(value)]);
    return value;
  }

  compare(site: number, operator: string, left: number, right: number): boolean {
    const result = COMPARE[operator]!(left, right);
    if (this.log.isOpen) this.log.add([site, String(result), valueText(left), valueText(right)]);
    return result;
  }

  /** Remembers the target of an assignment, and returns its old value. */
  hold(object: unknown, key: unknown): string {
    this.object = object;
    this.key = key;
    return this.log.isOpen ? propertyText(object, key) : '';
  }

  set(site: number, old: string, value: unknown, change: number = 0): unknown {
    if (this.log.isOpen) this.log.add([site, old, changed(value, change)]);
    return value;
  }
}

function changed(value: unknown, change: number): string {
  if (change === 0) return valueText(value);
  return String(typeof value === 'bigint' ? value + BigInt(change) : (value as number) + change);
}

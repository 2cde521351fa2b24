/** The functions that instrumented JavaScript calls; see instrument.ts. */
import { isPlainPromise, propertyValue, UNREADABLE, valueText } from './node-value-text.ts';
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

/** A call keeps this many of its arguments. */
const VALUES_MAX = 12;

/** The field that an assignment sets, with the value that it had before. */
interface Slot {
  readonly read: () => unknown;
  old: unknown;
  oldText: string;
}

/** Each method records a step, and returns the value that the original expression has. */
export class StepRecorder {
  /** The object, key and slot of the assignment that is about to be evaluated. */
  object: unknown = undefined;
  key: unknown = undefined;
  slot: Slot | undefined = undefined;
  private readonly log: StepLog;

  constructor(log: StepLog) {
    this.log = log;
  }

  /** Records the arguments of a call or of a function. */
  values(site: number, ...values: unknown[]): unknown[] {
    if (!this.log.isOpen) return values;
    const texts = values.slice(0, VALUES_MAX).map((value) => valueText(value));
    this.log.add([site, ...texts, ...(values.length > VALUES_MAX ? ['…'] : [])]);
    return values;
  }

  /** @param change 1 or -1 if `value` is the result of `x++` or `x--` */
  value(site: number, value: unknown, change: number = 0): unknown {
    if (this.log.isOpen) this.log.add([site, valueText(changed(value, change))]);
    return value;
  }

  /** Records the start of a wait. If the promise is rejected, no code reports the wait's end. */
  wait(site: number, resume: number, promise: unknown): unknown {
    if (!this.log.isOpen) return promise;
    this.log.add([site]);
    if (isPlainPromise(promise)) {
      void Promise.prototype.then.call(promise, undefined, () => this.log.add([resume]));
    }
    return promise;
  }

  resume(site: number, value: unknown): unknown {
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

  /**
   * Remembers the target of an assignment, and its old value.
   * @param readPrivate reads the field if it is private
   */
  hold(object: unknown, key: unknown, readPrivate?: (object: unknown) => unknown): Slot {
    const read = (): unknown => (readPrivate ? readPrivate(object) : propertyValue(object, key));
    this.object = object;
    this.key = key;
    this.slot = { read, old: UNREADABLE, oldText: '?' };
    this.reread(this.slot, undefined);
    return this.slot;
  }

  /** Reads the old value again, because other code can change it while an assignment awaits. */
  reread(slot: Slot, value: unknown): unknown {
    if (!this.log.isOpen) return value;
    slot.old = slot.read();
    slot.oldText = valueText(slot.old);
    return value;
  }

  set(site: number, { read, old, oldText }: Slot, value: unknown, change: number = 0): unknown {
    if (!this.log.isOpen) return value;
    // A typed array may store another number than the expression's value.
    const stored = read();
    const now = stored === UNREADABLE ? changed(value, change) : stored;
    const text = valueText(now);
    // The texts are short, so different values can have the same one.
    const isHidden = text === oldText && !Object.is(old, now);
    this.log.add([site, oldText, isHidden ? `another ${text}` : text]);
    return value;
  }
}

function changed(value: unknown, change: number): unknown {
  if (change === 0) return value;
  return typeof value === 'bigint' ? value + BigInt(change) : (value as number) + change;
}

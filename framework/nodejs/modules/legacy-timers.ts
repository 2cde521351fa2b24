/** The deprecated timers on plain objects, which Node.js 24 has removed. Old packages use them. */
import host from 'node:timers';
import { codedError, requireType } from '../runtime/errors.ts';
import { warnOnce } from '../runtime/warnings.ts';
import { MAX_DELAY_MS, Timeout, warnOfOverflow } from './timers.ts';

interface Enrolled {
  _idleTimeout?: number;
  _onTimeout?: () => void;
}

const pending = new WeakMap<Enrolled, Timeout>();

function unenroll(item: Enrolled): void {
  (item instanceof Timeout ? item : pending.get(item))?.close();
  item._idleTimeout = -1;
}

function enroll(item: Enrolled, ms: number): void {
  requireType(ms, 'msecs', 'number');
  if (!Number.isFinite(ms) || ms < 0) {
    const problem =
      'The value of "msecs" is out of range. It must be a non-negative finite number.';
    throw codedError('ERR_OUT_OF_RANGE', `${problem} Received ${ms}`, RangeError);
  }
  if (ms > MAX_DELAY_MS) warnOfOverflow(ms, `Timer duration was truncated to ${MAX_DELAY_MS}.`);
  unenroll(item);
  item._idleTimeout = Math.min(ms, MAX_DELAY_MS);
}

/** Starts or restarts the timer of an object, unless the object is not enrolled. */
function start(item: Enrolled): Timeout | undefined {
  const { _idleTimeout: ms = -1 } = item;
  if (ms < 0) return undefined;
  pending.get(item)?.close();
  const timer = new Timeout(() => item._onTimeout?.(), ms, [], false);
  pending.set(item, timer);
  return timer;
}

/** Each function, with the code of its deprecation and its replacement. */
const FUNCTIONS: readonly (readonly [string, (...args: never[]) => void, string, string])[] = [
  ['enroll', enroll, 'DEP0095', 'setTimeout'],
  ['unenroll', unenroll, 'DEP0096', 'clearTimeout'],
  ['active', (item) => void start(item), 'DEP0126', 'timeout.refresh()'],
  ['_unrefActive', (item) => void start(item)?.unref(), 'DEP0127', 'timeout.refresh()'],
];

export const legacyTimers: object = Object.fromEntries(
  FUNCTIONS.filter(([name]) => name in host).map(([name, work, code, instead]) => [
    name,
    (...args: never[]) => {
      warnOnce(`timers.${name}() is deprecated. Please use ${instead} instead.`, code);
      work(...args);
    },
  ]),
);

import { LeakError } from '../kernel/failure.ts';
import { GlobalProxy, type Callable } from './global-proxy.ts';

/**
 * A host global that would make a run nondeterministic, such as a clock, a timer or a source of
 * randomness. While node code runs, each of these is replaced by a function that throws, so the
 * stack trace points at the offending line. The originals are restored when the step loop yields.
 */

interface Guarded {
  /**
   * Path from globalThis to the owning object, such as `['performance']`. Empty for a plain global.
   */
  readonly holder: readonly string[];
  readonly name: string;
  /** The alternative that the error message recommends. */
  readonly instead: string;
}

const TIMER = 'env.sleep or env.setTimer';
const RANDOM = 'env.random';
const CLOCK = 'env.now()';
const STRONG = 'a strong reference that you let go of';
const CODE_UNITS = 'a comparison of code units';
const PLAIN = 'String() or a format of your own';
const UTC = 'its form in UTC (getUTCHours, toISOString, Date.UTC)';

/** Date methods that depend on the host's time zone. */
const LOCAL_TIMES = [
  ...['getFullYear', 'getMonth', 'getDate', 'getDay', 'getHours', 'getMinutes'],
  ...['setFullYear', 'setMonth', 'setDate', 'setHours', 'setMinutes'],
  ...['getTimezoneOffset', 'toString', 'toDateString', 'toTimeString'],
];

/** Intl constructors that depend on the host's locale, in addition to those listed in `GUARDED`. */
const LOCALES = ['PluralRules', 'RelativeTimeFormat', 'ListFormat', 'Segmenter', 'DisplayNames'];

const GUARDED: readonly Guarded[] = [
  { holder: ['Math'], name: 'random', instead: RANDOM },
  { holder: ['performance'], name: 'now', instead: CLOCK },
  { holder: ['crypto'], name: 'getRandomValues', instead: RANDOM },
  { holder: ['crypto'], name: 'randomUUID', instead: 'env.random.token()' },
  { holder: [], name: 'setTimeout', instead: TIMER },
  { holder: [], name: 'setInterval', instead: TIMER },
  { holder: [], name: 'setImmediate', instead: TIMER },
  { holder: ['AbortSignal'], name: 'timeout', instead: TIMER },
  { holder: ['Atomics'], name: 'waitAsync', instead: 'env.channel' },
  { holder: [], name: 'fetch', instead: 'env.call' },
  { holder: [], name: 'MessageChannel', instead: 'env.channel' },
  { holder: ['process'], name: 'nextTick', instead: 'env.spawn' },
  { holder: ['process'], name: 'exit', instead: 'return' },
  { holder: ['process'], name: 'abort', instead: 'return' },
  { holder: ['process'], name: 'kill', instead: 'return' },
  { holder: ['process'], name: 'getBuiltinModule', instead: 'env' },
  { holder: ['process'], name: 'binding', instead: 'env' },
  { holder: ['process'], name: 'dlopen', instead: 'env' },
  // Must come before `process.hrtime`, which owns it and is also replaced.
  { holder: ['process', 'hrtime'], name: 'bigint', instead: CLOCK },
  { holder: ['process'], name: 'hrtime', instead: CLOCK },
  { holder: ['process'], name: 'uptime', instead: CLOCK },
  { holder: ['process'], name: 'cpuUsage', instead: CLOCK },
  { holder: [], name: 'WeakRef', instead: STRONG },
  { holder: [], name: 'FinalizationRegistry', instead: STRONG },
  { holder: ['String', 'prototype'], name: 'localeCompare', instead: CODE_UNITS },
  { holder: ['Number', 'prototype'], name: 'toLocaleString', instead: PLAIN },
  { holder: ['BigInt', 'prototype'], name: 'toLocaleString', instead: PLAIN },
  { holder: ['Array', 'prototype'], name: 'toLocaleString', instead: PLAIN },
  { holder: ['String', 'prototype'], name: 'toLocaleLowerCase', instead: 'toLowerCase' },
  { holder: ['String', 'prototype'], name: 'toLocaleUpperCase', instead: 'toUpperCase' },
  { holder: ['Date', 'prototype'], name: 'toLocaleString', instead: PLAIN },
  { holder: ['Date', 'prototype'], name: 'toLocaleDateString', instead: PLAIN },
  { holder: ['Date', 'prototype'], name: 'toLocaleTimeString', instead: PLAIN },
  ...LOCAL_TIMES.map((name) => ({ holder: ['Date', 'prototype'], name, instead: UTC })),
  { holder: ['Intl'], name: 'Collator', instead: CODE_UNITS },
  { holder: ['Intl'], name: 'DateTimeFormat', instead: PLAIN },
  { holder: ['Intl'], name: 'NumberFormat', instead: PLAIN },
  ...LOCALES.map((name) => ({ holder: ['Intl'], name, instead: PLAIN })),
];

/** Console methods that node code may call. They may use host clocks and timers internally. */
const PRINTING = ['log', 'info', 'warn', 'error', 'debug', 'trace', 'dir', 'table'];

/** Creates the error for a use of a guarded global. */
type LeakErrorFactory = (touched: string, instead: string) => Error;

/** The stack of active guards, innermost last. */
const entered: Guard[] = [];

function throwLeakError(touched: string, instead: string): never {
  // If no guard is active, the code saved a reference to a proxy and called it later.
  throw (entered.at(-1)?.blame ?? leakErrorFactory('code under test'))(touched, instead);
}

/** Allows `new Date(0)`, but rejects `new Date()` and `Date.now()`, which read the host clock. */
const date: ProxyHandler<Callable> = {
  construct(target, args, newTarget) {
    if (args.length === 0) throwLeakError('new Date()', CLOCK);
    // With several arguments, the result depends on the host's time zone.
    if (args.length > 1) throwLeakError('new Date(year, month)', UTC);
    return Reflect.construct(target, args, newTarget) as object;
  },
  apply: () => throwLeakError('Date()', CLOCK),
  get: (target, name, receiver): unknown =>
    name === 'now'
      ? () => throwLeakError('Date.now()', CLOCK)
      : Reflect.get(target, name, receiver),
};

/** Suspends all guards while a console method runs. */
const printing: ProxyHandler<Callable> = {
  apply(real, self, args): unknown {
    const guards = [...entered];
    for (const guard of guards.toReversed()) guard.leave();
    try {
      return Reflect.apply(real, self, args);
    } finally {
      for (const guard of guards) guard.enter();
    }
  },
};

const PROXIES: readonly GlobalProxy[] = [
  ...GUARDED.map(({ holder, name, instead }) => {
    const touch = (): never => throwLeakError(`${[...holder, name].join('.')}()`, instead);
    // Constructors such as `new MessageChannel()` get the same error as plain calls.
    return new GlobalProxy(holder, name, { apply: touch, construct: touch });
  }),
  new GlobalProxy([], 'Date', date),
  ...PRINTING.map((name) => new GlobalProxy(['console'], name, printing)),
];

/**
 * Replaces the guarded globals on `enter` and restores them on `leave`. When code uses one, `blame`
 * creates the error to throw.
 */
export class Guard {
  readonly blame: LeakErrorFactory;
  private undo: ((() => void) | undefined)[] = [];

  constructor(blame: LeakErrorFactory) {
    this.blame = blame;
  }

  enter(): void {
    entered.push(this);
    this.undo = PROXIES.map((globalProxy) => globalProxy.install());
  }

  leave(): void {
    // Avoid `at`: code under test may have replaced it, which would leave the guard on.
    if (entered[entered.length - 1] !== this) return;
    entered.pop();
    for (const undo of this.undo.reverse()) undo?.();
  }
}

function leakErrorFactory(who: string): LeakErrorFactory {
  return (touched, instead) =>
    new LeakError(`${who} used ${touched}, which differs from run to run; use ${instead}`);
}

/**
 * Runs `work` with the guards on, outside any simulation. Used for loading a module, generating a
 * plan or checking a run.
 * @throws LeakError if `work` uses the host's clock, randomness or timers
 */
export function guarded<T>(who: string, work: () => T): T {
  const guard = new Guard(leakErrorFactory(who));
  guard.enter();
  try {
    return work();
  } finally {
    guard.leave();
  }
}

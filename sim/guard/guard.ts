import { LeakError } from '../kernel/failure.ts';
import { StandIn, type Callable } from './stand-in.ts';

/**
 * Catches node code that reaches for the clock, the randomness or the timers of the host. While
 * node code may run, the commonest of these globals are replaced by functions that throw, so that
 * the error carries the file and line of the culprit. Between yields of the step loop they are
 * back.
 */

interface Guarded {
  /** Path from globalThis to the object, e.g. `['performance']`; [] = globalThis itself. */
  readonly holder: readonly string[];
  readonly name: string;
  /** What to use instead. */
  readonly instead: string;
}

const TIMER = 'env.sleep or env.setTimer';
const RANDOM = 'env.random';
const CLOCK = 'env.now()';
const STRONG = 'a strong reference that you let go of';
const CODE_UNITS = 'a comparison of code units';
const PLAIN = 'String() or a format of your own';
const UTC = 'its form in UTC (getUTCHours, toISOString, Date.UTC)';

/** What dates say in the time zone of the machine. */
const LOCAL_TIMES = [
  ...['getFullYear', 'getMonth', 'getDate', 'getDay', 'getHours', 'getMinutes'],
  ...['setFullYear', 'setMonth', 'setDate', 'setHours', 'setMinutes'],
  ...['getTimezoneOffset', 'toString', 'toDateString', 'toTimeString'],
];

/** What depends on the language of the machine, apart from the following. */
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
  // Before its holder, which is replaced in turn.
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

/** Node code may print. What these do with clocks and timers inside is the business of the host. */
const PRINTING = ['log', 'info', 'warn', 'error', 'debug', 'trace', 'dir', 'table'];

/** Makes the error for what was touched. */
type Blame = (touched: string, instead: string) => Error;

/** The guards that are on; the innermost is last. */
const entered: Guard[] = [];

function refuse(touched: string, instead: string): never {
  // Without a guard somebody has kept what stood in for a global.
  throw (entered.at(-1)?.blame ?? blaming('code under test'))(touched, instead);
}

/** `new Date(0)` computes; `new Date()` and `Date.now()` look at the clock. */
const date: ProxyHandler<Callable> = {
  construct(target, args, newTarget) {
    if (args.length === 0) refuse('new Date()', CLOCK);
    // By the parts of a local time.
    if (args.length > 1) refuse('new Date(year, month)', UTC);
    return Reflect.construct(target, args, newTarget) as object;
  },
  apply: () => refuse('Date()', CLOCK),
  get: (target, name, receiver): unknown =>
    name === 'now' ? () => refuse('Date.now()', CLOCK) : Reflect.get(target, name, receiver),
};

/** Printing happens outside of the guards. */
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

const STAND_INS: readonly StandIn[] = [
  ...GUARDED.map(({ holder, name, instead }) => {
    const touch = (): never => refuse(`${[...holder, name].join('.')}()`, instead);
    // `new MessageChannel()` is refused in the same words as a call.
    return new StandIn(holder, name, { apply: touch, construct: touch });
  }),
  new StandIn([], 'Date', date),
  ...PRINTING.map((name) => new StandIn(['console'], name, printing)),
];

/** Replaces the guarded globals and puts them back. `blame` is called with what was touched. */
export class Guard {
  readonly blame: Blame;
  private undo: ((() => void) | undefined)[] = [];

  constructor(blame: Blame) {
    this.blame = blame;
  }

  enter(): void {
    entered.push(this);
    this.undo = STAND_INS.map((standIn) => standIn.put());
  }

  leave(): void {
    if (entered.at(-1) !== this) return;
    entered.pop();
    for (const undo of this.undo.reverse()) undo?.();
  }
}

function blaming(who: string): Blame {
  return (touched, instead) =>
    new LeakError(`${who} used ${touched}, which differs from run to run; use ${instead}`);
}

/**
 * Do something that belongs to no world under the guards of one: loading a module, drawing a plan,
 * judging a run.
 * @throws LeakError if it looks at the clock, the randomness or the timers of the host
 */
export function guarded<T>(who: string, work: () => T): T {
  const guard = new Guard(blaming(who));
  guard.enter();
  try {
    return work();
  } finally {
    guard.leave();
  }
}

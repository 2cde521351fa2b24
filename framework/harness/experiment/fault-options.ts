/** The faults that have an option. The parser, the help, the headline and the library follow it. */
import { MAX_DRIFT_PPM } from '../../../sim/clocks/rate.ts';
import { percentText } from '../../../sim/faults/fault-kind.ts';
import type { FaultAction } from '../../../sim/index.ts';
import { sharePpm, timesOf, timesText, wholeMs } from './amounts.ts';

/** One value, or several values of the same setting. */
export type OneOrMore<T> = T | readonly T[];

/** The settings that name a fault. Each value may end in `@FROM` or `@FROM..TO`. */
export interface FaultSettings {
  /** The share of lost messages, such as `0.1`, `'10%'`, or `'s0=10%'` for those of one node. */
  readonly loss?: OneOrMore<number | string> | undefined;
  /** The delay of each message, such as `'20ms'`, `'5ms..50ms'` or `'follower=200ms'`. */
  readonly latency?: OneOrMore<number | string> | undefined;
  /** The nodes and roles to crash, such as `'s0,s1'` or `'leader,follower'`, or `'random'`. */
  readonly crash?: OneOrMore<string> | undefined;
  /** The nodes to separate from the other servers, in the same form as for `crash`. */
  readonly partition?: OneOrMore<string> | undefined;
  /** The nodes to freeze, in the same form as for `crash`. They keep their memory and messages. */
  readonly pause?: OneOrMore<string> | undefined;
  /** A direction in which all messages are lost, such as `'s0:s1'` or `'all:leader'`. */
  readonly cut?: OneOrMore<string> | undefined;
  /** A jump of some nodes' clocks, such as `'leader=-500ms'`, or a drift, such as `'s0=+5%'`. */
  readonly clock?: OneOrMore<string> | undefined;
  /** The share of some nodes' disk operations that fail, such as `'all=5%'`. */
  readonly diskError?: OneOrMore<string> | undefined;
}

export type FaultSetting = keyof FaultSettings;

/** The strength of a named fault. Each kind of amount has its own fields. */
export interface Amount {
  readonly ppm?: number;
  readonly rangeMs?: readonly [number, number];
  readonly offsetMs?: number;
  readonly driftPpm?: number;
}

/** The syntax of one kind of amount. */
interface AmountSyntax {
  /** Returns undefined for invalid text. */
  read(text: string): Amount | undefined;
  /** Returns the same text for all spellings of an amount. */
  spell(amount: Amount): string;
  isZero(amount: Amount): boolean;
}

/** The fields of an action, other than its ID, times and targets. */
type ActionFields = Pick<FaultAction, 'kind'> & Readonly<Record<string, unknown>>;

export interface FaultOption {
  /** A fault of the form `WHO` takes nodes away; see `selectors.ts`. It may also be `random`. */
  readonly form: 'WHO' | 'WHO=AMOUNT' | '[WHO=]AMOUNT' | 'FROM:TO';
  /** The word for the value in the help. */
  readonly value: string;
  readonly help: string;
  /** Describes the right form in an error. */
  readonly expected: string;
  readonly amount?: AmountSyntax;
  /** Undefined for the form `WHO`. */
  readonly action?: (amount: Amount) => ActionFields;
}

export const SHARE: AmountSyntax = {
  read(text) {
    const ppm = sharePpm(text);
    return ppm === undefined ? undefined : { ppm };
  },
  spell: ({ ppm }) => percentText(ppm!),
  isZero: ({ ppm }) => ppm === 0,
};

const RANGE: AmountSyntax = {
  read(text) {
    const [minMs = NaN, maxMs = minMs] = timesOf(text);
    return minMs <= maxMs ? { rangeMs: [minMs, maxMs] } : undefined;
  },
  spell: ({ rangeMs }) => timesText([...new Set(rangeMs)]),
  isZero: ({ rangeMs }) => rangeMs![1] === 0,
};

const CLOCK_ERROR: AmountSyntax = {
  read(text) {
    const [sign, size] = [text.startsWith('-') ? -1 : 1, text.replace(/^[+-]/, '')];
    const [offsetMs, driftPpm] = [wholeMs(size), size.endsWith('%') ? sharePpm(size) : undefined];
    if (offsetMs !== undefined) return { offsetMs: sign * offsetMs };
    return driftPpm !== undefined && driftPpm <= MAX_DRIFT_PPM
      ? { driftPpm: sign * driftPpm }
      : undefined;
  },
  spell({ offsetMs = 0, driftPpm = 0 }) {
    const size = driftPpm === 0 ? timesText([Math.abs(offsetMs)]) : percentText(Math.abs(driftPpm));
    return (offsetMs + driftPpm < 0 ? '-' : '+') + size;
  },
  isZero: ({ offsetMs, driftPpm }) => (offsetMs ?? driftPpm) === 0,
};

/** A node that does not catch a disk error restarts after this time. */
const RESTART_MS = 500;

export const NODE_NAMES = 'nodes such as s0,s1, or a role such as leader';

/** The order of the rows is that of a plan's actions, so a new row comes last. */
export const faultOptions: Readonly<Record<FaultSetting, FaultOption>> = {
  loss: {
    form: '[WHO=]AMOUNT',
    value: 'share',
    help: 'lose this share of the messages: 10%, 0.1, or s0=10% for those to and from a node',
    expected: 'a share of at most 100%, such as 20% or 0.2',
    amount: SHARE,
    action: ({ ppm }) => ({ kind: 'loss', ppm }),
  },
  latency: {
    form: '[WHO=]AMOUNT',
    value: 'time',
    help: 'delay each message: 20ms, 5ms..50ms, or follower=200ms for one node',
    expected: 'a time or a rising range in whole ms of up to 1h, such as 20ms or 5ms..50ms',
    amount: RANGE,
    action: ({ rangeMs }) => ({ kind: 'delay', extraMs: rangeMs }),
  },
  crash: {
    form: 'WHO',
    value: 'who',
    help:
      'crash nodes, and restart them when the fault ends: a list of nodes and roles, such as ' +
      's0,s1, leader,follower, minority or all, or random for repeated faults. By default, ' +
      'a fault starts at 0s. It starts at 1s if its role is chosen during the run, such as the ' +
      'leader of raft, or if it is a crash under a timed load',
    expected: NODE_NAMES,
  },
  partition: {
    form: 'WHO',
    value: 'who',
    help: 'separate these nodes from the other servers; takes the values of --crash',
    expected: NODE_NAMES,
  },
  pause: {
    form: 'WHO',
    value: 'who',
    help: 'freeze nodes, which keep their memory and messages; takes the values of --crash',
    expected: NODE_NAMES,
  },
  cut: {
    form: 'FROM:TO',
    value: 'from:to',
    help: 'lose all messages in one direction, including replies: s0:s1, or all:leader',
    expected: 'senders and receivers, such as s0:s1 or all:leader',
    // On the labs' networks, the kind `cut` would let the replies pass.
    action: () => ({ kind: 'loss', ppm: 1_000_000 }),
  },
  clock: {
    form: 'WHO=AMOUNT',
    value: 'who=error',
    help: 'set wall clocks, as in leader=-500ms, or let clocks and timers drift, as in s0=+5%',
    expected:
      'nodes with an offset in whole ms of up to 1h or a drift of up to 50%, such as ' +
      'leader=-500ms or s0=+5%',
    amount: CLOCK_ERROR,
    action: ({ offsetMs, driftPpm }) =>
      offsetMs === undefined ? { kind: 'clock', driftPpm } : { kind: 'clock', offsetMs },
  },
  diskError: {
    form: 'WHO=AMOUNT',
    value: 'who=share',
    help:
      'fail this share of the disk operations, as in all=5%; a node that does not catch the ' +
      `error restarts after ${RESTART_MS} ms`,
    expected: 'nodes and a share of at most 100%, such as all=5% or s0=0.05',
    amount: SHARE,
    action: ({ ppm }) => ({ kind: 'disk-error', ppm, restartMs: RESTART_MS }),
  },
};

/** The settings that name a fault. */
export const faultSettings = Object.keys(faultOptions) as readonly FaultSetting[];

/** Returns the fault that a setting or an option names, if it names one. */
export function faultSettingOf(name: string): FaultSetting | undefined {
  return faultSettings.find((setting) => name === setting || name === optionName(setting));
}

/** Like {@link faultSettingOf}, but returns the fault's row. */
export function faultOptionOf(name: string): FaultOption | undefined {
  const setting = faultSettingOf(name);
  return setting && faultOptions[setting];
}

/** Spells a setting as the command line does, such as `disk-error` for `diskError`. */
export function optionName(setting: string): string {
  return setting.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

/** Spells a setting for a message. @param prefix `--` on the command line, or else empty */
export function settingName(setting: string, prefix: string): string {
  return prefix === '' ? setting : prefix + optionName(setting);
}

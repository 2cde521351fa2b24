/**
 * The facts about each kind of fault on which budgets, searches and reports depend. This file
 * imports no code, so that a page can use it without the simulator.
 */
import type { FaultAction } from './kinds.ts';

type Kind = FaultAction['kind'];

/**
 * The properties of a kind of fault:
 * - `crashes`: its nodes lose their memory;
 * - `impairs`: its nodes count towards a `FaultBudget`;
 * - `silences`: while it lasts, one node may not hear from another at all;
 * - `slows`: it makes messages late;
 * - `damages disks`: a read returns something other than what was written;
 * - `untargeted`: it names no node or link, and affects all nodes alike.
 */
export type FaultTrait =
  | 'crashes'
  | 'impairs'
  | 'silences'
  | 'slows'
  | 'damages disks'
  | 'untargeted';

/** A report counts faults by a noun with a regular plural, as periods, or with another kind. */
export type Counted =
  | { readonly noun: string }
  | { readonly periodOf: string }
  | { readonly as: Kind };

export interface FaultFacts<A extends FaultAction = FaultAction> {
  readonly traits: readonly FaultTrait[];
  readonly counted: Counted;
  /** Says why the fault has met nothing, if it can; see `FaultKind.isAwaited`. */
  readonly whyUnmet?: string;
  /** Says why the fault has changed nothing that it met, if it can; see `FaultSite.changesIf`. */
  readonly whyUnchanged?: string;
  /** Returns the longest delay that the fault gives a message when it is sent. Default: 0 ms. */
  delayMs?(action: A): number;
  /** Returns the time for which a step that the fault has slowed outlasts it. Default: 0 ms. */
  overhangMs?(action: A): number;
}

const NO_MESSAGE = 'no message was sent on its links while it lasted';
const IDLE = 'its nodes had nothing to do while it lasted';
const CRASH: readonly FaultTrait[] = ['crashes', 'impairs', 'silences'];
const DAMAGE: readonly FaultTrait[] = ['impairs', 'damages disks'];

const FACTS: { readonly [K in Kind]: FaultFacts<Extract<FaultAction, { kind: K }>> } = {
  loss: {
    traits: ['silences'],
    counted: { periodOf: 'message loss' },
    whyUnmet: NO_MESSAGE,
    whyUnchanged: 'it lost no message that would have arrived',
  },
  duplicate: {
    traits: [],
    counted: { periodOf: 'duplicated messages' },
    whyUnmet: NO_MESSAGE,
    whyUnchanged: 'it duplicated no message',
    delayMs: ({ laterMs }) => laterMs?.[1] ?? 0,
  },
  delay: {
    traits: ['slows'],
    counted: { periodOf: 'delayed messages' },
    whyUnmet: NO_MESSAGE,
    whyUnchanged: 'it delayed no message',
    delayMs: ({ extraMs }) => extraMs[1],
  },
  reorder: {
    traits: [],
    counted: { periodOf: 'reordered messages' },
    whyUnmet: NO_MESSAGE,
    whyUnchanged: 'it held no message',
  },
  priorities: { traits: [], counted: { as: 'late-wakes' }, delayMs: ({ windowMs }) => windowMs },
  corrupt: {
    traits: ['silences'],
    counted: { periodOf: 'corrupted messages' },
    whyUnchanged: 'it corrupted no message',
  },
  partition: { traits: ['silences'], counted: { noun: 'partition' }, whyUnmet: NO_MESSAGE },
  cut: { traits: ['silences'], counted: { as: 'partition' }, whyUnmet: NO_MESSAGE },
  clog: { traits: ['slows'], counted: { as: 'delay' }, whyUnmet: NO_MESSAGE },
  capacity: {
    traits: ['slows'],
    counted: { noun: 'link queue limit' },
    whyUnchanged: 'no link was full',
  },
  bandwidth: { traits: ['slows'], counted: { noun: 'bandwidth limit' }, whyUnmet: NO_MESSAGE },
  crash: { traits: CRASH, counted: { noun: 'crash fault' } },
  'crash-point': {
    traits: CRASH,
    counted: { as: 'crash' },
    whyUnmet: 'no node reached that point often enough',
  },
  terminate: { traits: CRASH, counted: { noun: 'terminate fault' } },
  reset: { traits: [], counted: { noun: 'connection reset' } },
  pause: {
    traits: ['impairs', 'silences', 'slows'],
    counted: { noun: 'pause' },
    whyUnchanged: IDLE,
  },
  slow: {
    traits: ['silences', 'slows'],
    counted: { noun: 'node slowdown' },
    whyUnchanged: IDLE,
    overhangMs: ({ stepMs }) => stepMs[1],
  },
  'late-wakes': {
    traits: ['silences', 'untargeted'],
    counted: { periodOf: 'reordered tasks' },
    overhangMs: ({ lateMs }) => lateMs[1],
  },
  limp: {
    traits: ['slows'],
    counted: { as: 'slow' },
    whyUnmet: 'ideal hardware cannot be slowed down; choose another with --hardware',
  },
  'disk-slow': {
    traits: ['impairs', 'silences'],
    counted: { noun: 'disk-slow fault' },
    whyUnmet: 'its nodes waited for no fsync while it lasted',
    overhangMs: ({ extraMs }) => extraMs[1],
  },
  'disk-error': {
    traits: ['impairs', 'silences'],
    counted: { noun: 'disk-error fault' },
    whyUnmet: 'no disk operation failed; its nodes may have made few or none',
  },
  'disk-full': { traits: ['impairs', 'silences'], counted: { noun: 'disk-full fault' } },
  'bit-rot': { traits: DAMAGE, counted: { noun: 'bit-rot fault' } },
  'misdirected-write': { traits: DAMAGE, counted: { noun: 'misdirected-write fault' } },
  'stale-read': { traits: DAMAGE, counted: { noun: 'stale-read fault' } },
  clock: {
    traits: [],
    counted: { noun: 'wrong clock' },
    whyUnchanged: 'its nodes did not read the wall clock, and timers ignore an offset; try a drift',
  },
  buggify: {
    traits: ['untargeted'],
    counted: { noun: 'buggify fault' },
    whyUnchanged: 'no call of env.buggify returned true',
  },
};

export function factsOf(kind: Kind): FaultFacts {
  return FACTS[kind];
}

/** Returns false also for an unknown kind, which an invalid plan or an old trace may have. */
export function hasTrait(kind: string, trait: FaultTrait): boolean {
  return Object.hasOwn(FACTS, kind) && FACTS[kind as Kind].traits.includes(trait);
}

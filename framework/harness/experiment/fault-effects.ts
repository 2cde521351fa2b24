/** Declares what each kind of fault means for the progress of a service. */
import { nodesOf, type Messages, type NodeTarget } from '../../../sim/faults/target.ts';
import type { FaultAction } from '../../../sim/index.ts';
import type { FaultFamily } from '../../definitions/define/cluster.ts';
import { sum } from '../../common/sum.ts';
import type { Topology } from './topology.ts';

type Fault<K extends FaultAction['kind']> = Extract<FaultAction, { kind: K }>;

/** The faults in whose terms a service declares its tolerance. */
export type BasicFault = Fault<'crash' | 'pause' | 'partition' | 'cut' | 'loss' | 'delay'>;

/** A bound on the harm that a fault does. A fault without any of these fields is harmless. */
export interface ProgressEffect {
  /** The bound holds only for a service that covers this family, and `unknown` for no service. */
  readonly needs?: FaultFamily | 'unknown' | undefined;
  /** The basic fault that this fault is no worse than. */
  readonly like?: BasicFault | undefined;
  /** Describes a fault that takes no node away, as in `a disk was slow`. */
  readonly text?: string;
  /** Describes the nodes that the fault takes away, if they are not simply down or cut off. */
  readonly state?: string;
  /** The latency that the fault adds to a message, if the user has chosen the environment. */
  readonly latencyMs?: number;
  /** The time for which the fault may take any one node down, which extends the limit. */
  readonly downMs?: number;
  /** True if a call through the fault may neither return nor fail, unlike one through a cut. */
  readonly holdsCalls?: true;
  /** True if the harm can outlast the fault, in a service that does not cover it. */
  readonly isLasting?: true;
}

/** The circumstances on which the effect of a fault depends. */
export interface EffectContext {
  readonly topology: Topology;
  /** The faults that are in force together with this one. */
  readonly active: readonly FaultAction[];
}

/** The largest total drift of a node's clock that the family `clocks` includes. */
export const MAX_COVERED_DRIFT_PPM = 100_000;

const HARMLESS: ProgressEffect = {};
const UNKNOWN: ProgressEffect = { needs: 'unknown' };
const DAMAGE: ProgressEffect = { ...UNKNOWN, isLasting: true };

const EFFECTS: {
  readonly [K in FaultAction['kind']]: (fault: Fault<K>, context: EffectContext) => ProgressEffect;
} = {
  // These only change the order in which tasks run.
  buggify: () => HARMLESS,
  'late-wakes': () => HARMLESS,
  priorities: ({ windowMs }) => ({ latencyMs: windowMs }),

  duplicate: () => ({ needs: 'mild faults', text: 'messages were duplicated' }),
  reset: () => ({ needs: 'mild faults', text: 'a connection had been reset' }),
  clock: clockEffect,

  delay: (like) => ({ like }),
  reorder: (fault) => delayEffect(fault, fault.windowMs, 'messages were reordered'),
  'disk-slow': ({ id, atMs, untilMs, node, extraMs }) =>
    delayEffect({ id, atMs, untilMs, between: [node] }, extraMs[1], 'a disk was slow'),
  loss(fault) {
    const isTotal = fault.ppm === 1_000_000 && (fault.typePpm ?? fault.types) === undefined;
    if (isTotal && (fault.from ?? fault.to ?? fault.between) !== undefined)
      return { ...cutEffect(fault), holdsCalls: true };
    return (fault.burstPpm ?? 0) === 0 ? { like: fault } : UNKNOWN;
  },

  crash: (like) => (like.wipe === true ? DAMAGE : { like }),
  // A crash point fires even if its node has the last copy of some data.
  'crash-point': ({ downMs }, { topology }) =>
    topology.fragile.length > 0 ? { ...UNKNOWN, downMs } : { downMs },
  terminate: (fault) => ({ needs: 'mild faults', like: crashOf(fault) }),
  pause: (like) => (like.isChosen === true ? { needs: 'pauses', like } : UNKNOWN),
  'disk-error': failingDiskEffect,
  'disk-full': failingDiskEffect,

  partition: (like) => (like.flapMs === undefined ? { like } : UNKNOWN),
  cut: (fault) => (fault.flapMs === undefined ? cutEffect(fault) : UNKNOWN),
  clog: (fault) => ({ ...cutEffect(fault), holdsCalls: true }),

  // The harm of these depends on the load.
  slow: () => UNKNOWN,
  limp: () => UNKNOWN,
  bandwidth: () => UNKNOWN,
  capacity: () => UNKNOWN,

  corrupt: () => UNKNOWN,
  'stale-read': () => UNKNOWN,
  'bit-rot': () => DAMAGE,
  'misdirected-write': () => DAMAGE,
};

/** Returns the effect of a fault whose targets have been resolved. */
export function effectOf(fault: FaultAction, context: EffectContext): ProgressEffect {
  const declared = EFFECTS[fault.kind] as (one: FaultAction, of: EffectContext) => ProgressEffect;
  return declared(fault, context);
}

/** Returns true if the bound of an effect holds for a service that covers these families. */
export function isCovered({ needs }: ProgressEffect, covers: readonly FaultFamily[]): boolean {
  return needs === undefined || (needs !== 'unknown' && covers.includes(needs));
}

function clockEffect(fault: Fault<'clock'>, { active }: EffectContext): ProgressEffect {
  const driftPpmOf = (id: string): number =>
    sum(active, (one) =>
      one.kind === 'clock' && nodesOf(one.node).includes(id) ? (one.driftPpm ?? 0) : 0,
    );
  const isTooFar = nodesOf(fault.node).some(
    (id) => Math.abs(driftPpmOf(id)) > MAX_COVERED_DRIFT_PPM,
  );
  const skips = (fault.skipMs ?? 0) > 0 || fault.untilSend === true;
  return isTooFar || skips ? UNKNOWN : { needs: 'clocks', text: 'a clock was wrong' };
}

type MessageFault = Pick<FaultAction, 'id' | 'atMs' | 'untilMs'> & Messages;

function delayEffect(fault: MessageFault, ms: number, text: string): ProgressEffect {
  return { needs: 'mild faults', like: { ...fault, kind: 'delay', extraMs: [0, ms] }, text };
}

function cutEffect(fault: Fault<'cut' | 'clog' | 'loss'>): ProgressEffect {
  const { id, atMs, kind, from, to, between, types } = fault;
  if (types !== undefined) return UNKNOWN;
  const like = { id, atMs, kind: 'cut', from, to, between } as const;
  if ((from ?? to) === undefined) return kind === 'cut' ? { like } : { needs: 'mild faults', like };
  return { needs: 'one-way cuts', like, state: 'cut off in one direction' };
}

function failingDiskEffect(
  fault: Fault<'disk-error' | 'disk-full'>,
  { topology }: EffectContext,
): ProgressEffect {
  // The error of a shared disk also restarts the other nodes that use it.
  const isShared = nodesOf(fault.node).some((id) => topology.sharingDisks.includes(id));
  if (fault.restartMs === undefined || isShared) return DAMAGE;
  return { ...DAMAGE, needs: 'disk errors', like: crashOf(fault), state: 'hit by disk errors' };
}

function crashOf({ id, atMs, node }: FaultAction & { readonly node: NodeTarget }): BasicFault {
  return { id, atMs, kind: 'crash', node };
}

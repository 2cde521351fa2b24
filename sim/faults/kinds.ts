import type { NetworkProfile } from '../network/profile.ts';
import { bandwidth, type Bandwidth } from './bandwidth.ts';
import { bitRot, type BitRot } from './bit-rot.ts';
import { buggify, type BuggifyFault } from './buggify.ts';
import { capacity, type Capacity } from './capacity.ts';
import { clock, type ClockFault } from './clock.ts';
import { clog, type Clog } from './clog.ts';
import { corrupt, type Corrupt } from './corrupt.ts';
import { crash, type Crash } from './crash.ts';
import { crashPoint, type CrashPoint } from './crash-point.ts';
import { cut, type Cut } from './cut.ts';
import { delay, type Delay } from './delay.ts';
import { diskError, type DiskErrors } from './disk-error.ts';
import { diskFull, type DiskFull } from './disk-full.ts';
import { diskSlow, type DiskSlow } from './disk-slow.ts';
import { duplicate, type Duplicate } from './duplicate.ts';
import type { FaultKind } from './fault-kind.ts';
import { lateWakes, type LateWakes } from './late-wakes.ts';
import { limp, type Limp } from './limp.ts';
import { loss, type Loss } from './loss.ts';
import { misdirectedWrite, type MisdirectedWrite } from './misdirected-write.ts';
import { partition, type Partition } from './partition.ts';
import { pause, type Pause } from './pause.ts';
import { priorities, type Priorities } from './priorities.ts';
import { reorder, type Reorder } from './reorder.ts';
import { reset, type Reset } from './reset.ts';
import { slow, type Slow } from './slow.ts';
import { staleRead, type StaleRead } from './stale-read.ts';
import { terminate, type Terminate } from './terminate.ts';

/** One fault in a plan, with its kind, start and end times, targets and parameters. */
export type FaultAction =
  | Loss
  | Duplicate
  | Delay
  | Reorder
  | Priorities
  | Corrupt
  | Partition
  | Cut
  | Clog
  | Capacity
  | Bandwidth
  | Crash
  | CrashPoint
  | Terminate
  | Reset
  | Pause
  | Slow
  | LateWakes
  | Limp
  | DiskSlow
  | DiskErrors
  | DiskFull
  | BitRot
  | MisdirectedWrite
  | StaleRead
  | ClockFault
  | BuggifyFault;

/** A fault action that starts immediately, so `atMs` is optional. */
export type FaultNow = WithoutTime<FaultAction>;
type WithoutTime<A> = A extends FaultAction ? Omit<A, 'atMs'> & { readonly atMs?: number } : never;

/** The implementation of each fault kind, by the name that plans use. */
const kinds: { readonly [K in FaultAction['kind']]: FaultKind<Extract<FaultAction, { kind: K }>> } =
  {
    loss,
    duplicate,
    delay,
    reorder,
    priorities,
    corrupt,
    partition,
    cut,
    clog,
    capacity,
    bandwidth,
    crash,
    'crash-point': crashPoint,
    terminate,
    reset,
    pause,
    slow,
    'late-wakes': lateWakes,
    limp,
    'disk-slow': diskSlow,
    'disk-error': diskError,
    'disk-full': diskFull,
    'bit-rot': bitRot,
    'misdirected-write': misdirectedWrite,
    'stale-read': staleRead,
    clock,
    buggify,
  };

/** The names of all fault kinds. */
export const faultKinds: readonly string[] = Object.keys(kinds);

export function kindOf(action: FaultAction): FaultKind<FaultAction> {
  return kinds[action.kind];
}

/** Describes an action for a trace, for example `crash s0` or `partition c0 | s0 c1`. */
export function describeFault(action: FaultAction, style?: NetworkProfile['style']): string {
  return kindOf(action).describe(action, style);
}

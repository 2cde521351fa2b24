import { msToUs } from '../kernel/time.ts';
import { eventLabel } from '../kernel/event.ts';
import { formatValue, type FaultSite, type Lift, type Problem } from './fault-kind.ts';

/** How long a flapping fault stays on and off in each cycle, in ms. */
export type FlapMs = readonly [on: number, off: number];

export function flapProblem(flapMs: FlapMs | undefined): Problem | undefined {
  if (flapMs === undefined) return undefined;
  const isLong = (ms: unknown): boolean => typeof ms === 'number' && ms >= 1 && ms <= 3_600_000;
  if (Array.isArray(flapMs) && flapMs.length === 2 && flapMs.every(isLong)) return undefined;
  return {
    field: 'flapMs',
    why: `expected [on, off] durations from 1 to 3600000 ms, got ${formatValue(flapMs)}`,
  };
}

/** Returns the end of a fault's description, which is empty unless the fault flaps. */
export function flapText(flapMs: FlapMs | undefined): string {
  if (flapMs === undefined) return '';
  return ` (repeatedly on for ${flapMs[0]} ms and off for ${flapMs[1]} ms)`;
}

/** Starts a fault by calling `begin`. If `flapMs` is set, turns it off and on repeatedly. */
export function flapping(
  { kernel }: FaultSite,
  id: string,
  flapMs: FlapMs | undefined,
  begin: () => Lift,
): Lift {
  let lift: Lift | undefined = begin();
  if (flapMs === undefined) return lift;
  const [onUs, offUs] = flapMs.map((ms) => msToUs(ms, 'flapMs')) as [number, number];
  const label = eventLabel(`${id} flaps`);
  let isOver = false;
  const turn = (): void => {
    if (isOver) return;
    if (lift === undefined) {
      lift = begin();
    } else {
      lift();
      lift = undefined;
    }
    wait();
  };
  const wait = (): void => {
    const at = kernel.now + (lift === undefined ? offUs : onUs);
    kernel.schedule('action', undefined, at, turn, label);
  };
  wait();
  return () => {
    isOver = true;
    lift?.();
  };
}

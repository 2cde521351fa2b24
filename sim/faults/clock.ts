import { MAX_DRIFT_PPM } from '../clocks/rate.ts';
import { msToUs } from '../kernel/time.ts';
import { fastForward } from './fast-forward.ts';
import {
  flagProblem,
  formatValue,
  percentText,
  type FaultBase,
  type FaultKind,
} from './fault-kind.ts';
import { flapping, flapProblem, flapText, type FlapMs } from './flapping.ts';
import { describeTarget, nodesOf, type NodeTarget } from './target.ts';

/**
 * Gives node clocks an offset, a drift or both. Timers follow the rate of their node's clock but
 * are not affected by the offset.
 */
export interface ClockFault extends FaultBase {
  readonly kind: 'clock';
  readonly node: NodeTarget;
  /** How far the clock is set forward (or back, if negative), in ms. Default: 0. */
  readonly offsetMs?: number | undefined;
  /** Drift in parts per million. Negative values make the clock slow. Default: 0. */
  readonly driftPpm?: number | undefined;
  /**
   * How far the monotonic clock skips ahead, in ms. Timers that were due within this time fire at
   * once. The skip is not undone when the fault ends. Default: 0.
   */
  readonly skipMs?: number | undefined;
  /**
   * If true, the clock skips from timer to timer while the fault lasts, until the node sends a
   * message other than a reply. `skipMs` limits the total. The wall clock skips too, and is set
   * back when the fault ends. Default: false.
   */
  readonly untilSend?: boolean | undefined;
  /** If set, the clock alternates between wrong and correct for these durations (a strobe). */
  readonly flapMs?: FlapMs | undefined;
}

const MAX_OFFSET_MS = 1e9;

export const clock: FaultKind<ClockFault> = {
  isAwaited: ({ untilSend }) => untilSend === true,
  problem({ offsetMs = 0, driftPpm = 0, skipMs = 0, untilSend, flapMs }) {
    if (typeof skipMs !== 'number' || !(skipMs >= 0 && skipMs <= MAX_OFFSET_MS)) {
      return {
        field: 'skipMs',
        why: `expected 0 to ${MAX_OFFSET_MS} ms, got ${formatValue(skipMs)}`,
      };
    }
    if (typeof offsetMs !== 'number' || !(Math.abs(offsetMs) <= MAX_OFFSET_MS)) {
      const validValues = `an offset from -${MAX_OFFSET_MS} to ${MAX_OFFSET_MS} ms`;
      return { field: 'offsetMs', why: `expected ${validValues}, got ${formatValue(offsetMs)}` };
    }
    if (!Number.isInteger(driftPpm) || Math.abs(driftPpm) > MAX_DRIFT_PPM) {
      const validValues = `an integer from -${MAX_DRIFT_PPM} to ${MAX_DRIFT_PPM} ppm`;
      return { field: 'driftPpm', why: `expected ${validValues}, got ${driftPpm}` };
    }
    return flagProblem('untilSend', untilSend) ?? flapProblem(flapMs);
  },
  describe({ node, offsetMs = 0, driftPpm = 0, skipMs = 0, untilSend = false, flapMs }) {
    const parts = [
      ...(skipMs === 0 ? [] : [`skips ${untilSend ? 'up to ' : ''}${skipMs} ms`]),
      ...(offsetMs === 0 ? [] : [`${Math.abs(offsetMs)} ms ${offsetMs < 0 ? 'behind' : 'ahead'}`]),
      ...(driftPpm === 0
        ? []
        : [`${percentText(Math.abs(driftPpm))} too ${driftPpm < 0 ? 'slow' : 'fast'}`]),
    ];
    // Only an offset or a drift flaps. A skip happens once.
    return skipMs > 0 && parts.length === 1
      ? `make ${describeTarget(node)} time out (clock ${parts[0]})`
      : `clock of ${describeTarget(node)} ${parts.join(', ')}${flapText(flapMs)}`;
  },
  start(site, { id, node, offsetMs = 0, driftPpm = 0, skipMs = 0, untilSend = false, flapMs }) {
    const machines = nodesOf(node).map((name) => site.machine(name));
    const skipUs = msToUs(skipMs, 'skipMs');
    const stops = untilSend ? machines.map((one) => fastForward(site, id, one, skipUs)) : [];
    if (skipMs > 0 && !untilSend) for (const machine of machines) machine.skip(skipUs);
    const offsetUs = Math.sign(offsetMs) * msToUs(Math.abs(offsetMs), 'offsetMs');
    const change = (sign: 1 | -1): void => {
      for (const machine of machines) {
        machine.clock.set(sign * offsetUs);
        if (driftPpm !== 0) machine.drift(sign * driftPpm);
      }
    };
    const restore = flapping(site, id, flapMs, () => {
      change(1);
      return () => change(-1);
    });
    // The error of a skip or a drift outlasts the fault, so a later reading can still show it.
    if (skipMs === 0 && driftPpm === 0) {
      for (const { clock: own } of machines) {
        const { wallReads } = own;
        site.changesIf(id, () => own.wallReads > wallReads);
      }
    }
    return () => {
      for (const stop of stops) stop();
      restore();
    };
  },
};

import { lengthOf, type TimeWindow } from './time-window.ts';

/** The ticks of a time axis. */
export interface Ticks {
  /** The distance between labelled ticks, in µs. It is 1, 2 or 5 times a power of ten. */
  readonly stepUs: number;
  readonly majors: readonly number[];
  /** The unlabelled ticks. */
  readonly minors: readonly number[];
  /** The times, in µs, at which activity resumes after an idle period that the axis compresses. */
  readonly afterGaps: readonly number[];
}

/** Returns the axis ticks for a visible time range, with at least `labelPx` pixels per label. */
export function ticksOf(window: TimeWindow, width: number, labelPx: number): Ticks {
  const stepUs = niceStep((lengthOf(window) * labelPx) / Math.max(1, width));
  const minorUs = Math.max(1, stepUs / 5);
  const majors: number[] = [];
  const minors: number[] = [];
  const gaps = window.short?.during(window) ?? [];
  let fromUs = window.fromUs;
  for (const { fromUs: untilUs, untilUs: nextUs } of [...gaps, AT_END]) {
    const lastUs = Math.min(untilUs, window.untilUs);
    for (let n = Math.ceil(fromUs / minorUs); n * minorUs <= lastUs; n++) {
      const us = Math.round(n * minorUs);
      if (us < 0) continue;
      (us % stepUs === 0 ? majors : minors).push(us);
    }
    fromUs = nextUs;
  }
  return { stepUs, majors, minors, afterGaps: gaps.map(({ untilUs }) => untilUs) };
}

const AT_END = { fromUs: Infinity, untilUs: Infinity };

/** Returns the smallest of 1, 2, 5, 10, 20 and so on that is at least `least`. */
export function niceStep(least: number): number {
  for (let power = 1; ; power *= 10) {
    for (const digit of [1, 2, 5]) if (digit * power >= least) return digit * power;
  }
}

/** Formats a duration in a suitable unit, such as `13 µs`, `1.25 ms` or `2.04 s`. */
export function lengthText(us: number): string {
  if (us < 1000) return `${Math.round(us)} µs`;
  if (us < 1_000_000) return `${short(us / 1000)} ms`;
  return `${short(us / 1_000_000)} s`;
}

function short(value: number): string {
  return value >= 100 ? value.toFixed(0) : value >= 10 ? value.toFixed(1) : value.toFixed(2);
}

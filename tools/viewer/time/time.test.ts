import { describe, expect, test } from 'vitest';
import { clockText } from './clock-text.ts';
import { ShortTime } from './short-time.ts';
import { lengthText, ticksOf } from './ticks.ts';
import {
  around,
  lengthOf,
  panned,
  SHORTEST_US,
  toUs,
  toX,
  wholeOf,
  within,
  zoomed,
} from './time-window.ts';

const bounds = wholeOf(1_000_000);

test('zooming keeps the moment where it is on the screen', () => {
  const window = { fromUs: 100, untilUs: 300 };
  for (const factor of [0.1, 0.5, 2, 7]) {
    const next = zoomed(window, factor, 150, bounds);
    expect(toX(150, next, 1000)).toBeCloseTo(250, 6);
  }
});

test('zooming is limited to the whole run and to the shortest window', () => {
  expect(zoomed(bounds, 100, 5000, bounds)).toEqual(bounds);
  const nearest = zoomed({ fromUs: 0, untilUs: 100 }, 1e-9, 50, bounds);
  expect(nearest.untilUs - nearest.fromUs).toBeCloseTo(SHORTEST_US, 6);
});

test('panning stops at the end of the run and keeps the length', () => {
  const window = { fromUs: 0, untilUs: 1000 };
  for (const by of [-1e9, 1e9]) {
    const { fromUs, untilUs } = panned(window, by, bounds);
    expect(untilUs - fromUs).toBeCloseTo(1000, 6);
    expect(fromUs).toBeGreaterThanOrEqual(bounds.fromUs);
    expect(untilUs).toBeLessThanOrEqual(bounds.untilUs);
  }
});

test('a window around a moment lies within the run, and has the minimum length', () => {
  expect(around(0, 100, bounds)).toEqual({ fromUs: -50, untilUs: 50 });
  const { fromUs, untilUs } = within({ fromUs: 70, untilUs: 70 }, bounds);
  expect(untilUs - fromUs).toBeCloseTo(SHORTEST_US, 6);
});

test('positions and times convert to each other', () => {
  const window = { fromUs: 13, untilUs: 1713 };
  for (const us of [13, 100, 1713]) expect(toUs(toX(us, window, 800), window, 800)).toBeCloseTo(us);
});

test('ticks are 1, 2 or 5 times a power of ten apart, with room for their labels', () => {
  for (const length of [10, 73, 1234, 999_999, 60_000_000]) {
    const { stepUs, majors } = ticksOf({ fromUs: 0, untilUs: length }, 800, 100);
    expect(String(stepUs)).toMatch(/^[125]0*$/);
    expect(majors.length).toBeLessThanOrEqual(9);
    expect(majors.every((us) => us % stepUs === 0)).toBe(true);
  }
});

test('no tick lies before the start of the run', () => {
  expect(ticksOf({ fromUs: -500, untilUs: 500 }, 800, 100).majors[0]).toBe(0);
});

test('times have as many decimals as the ticks need', () => {
  expect(clockText(1_250_013)).toBe('1.250 s');
  expect(clockText(413)).toBe('0.0004 s');
  expect(clockText(1_250_000, 50_000)).toBe('1.25 s');
  expect(clockText(1_250_013, 1)).toBe('1.250013 s');
  expect(clockText(12_310_400)).toBe('12.310 s');
  expect(clockText(12_500_000, 500_000)).toBe('12.5 s');
});

test('durations use a suitable unit', () => {
  const texts = [13, 1250, 12_500, 812_000, 2_040_000].map(lengthText);
  expect(texts).toEqual(['13 µs', '1.25 ms', '12.5 ms', '812 ms', '2.04 s']);
});

describe('with shortened gaps', () => {
  // An axis with three intervals of events, 100 µs each, that are separated by two idle gaps.
  const short = new ShortTime(
    [
      { fromUs: 100, untilUs: 1_000_100 },
      { fromUs: 1_000_200, untilUs: 9_000_200 },
    ],
    50,
  );
  const whole = wholeOf(9_000_300, short);

  test('a gap has a fixed width, and the rest is to scale', () => {
    const places = [0, 100, 500_100, 1_000_100, 1_000_200, 9_000_200, 9_000_300];
    expect(places.map((us) => short.placeOf(us))).toEqual([0, 100, 125, 150, 250, 300, 400]);
  });

  test('positions and times convert to each other', () => {
    for (const us of [-5, 0, 100, 400_000, 1_000_100, 1_000_150, 5_000_000, 9_000_300, 9_100_000]) {
      expect(short.momentAt(short.placeOf(us))).toBeCloseTo(us, 3);
      expect(toUs(toX(us, whole, 800), whole, 800)).toBeCloseTo(us, 3);
    }
  });

  test('zooming and panning go by the axis, across gaps', () => {
    const near = zoomed(whole, 0.25, 1_000_150, whole);
    expect(toX(1_000_150, near, 1000)).toBeCloseTo(toX(1_000_150, whole, 1000), 6);
    expect(lengthOf(near)).toBeCloseTo(lengthOf(whole) / 4, 6);
    const later = panned(near, 100, whole);
    expect(toX(1_000_150, near, 1000) - toX(1_000_150, later, 1000)).toBeCloseTo(
      (100 / lengthOf(near)) * 1000,
      3,
    );
  });

  test('no tick lies in a gap, and the end of each gap is labelled', () => {
    const { majors, minors, afterGaps } = ticksOf(whole, 800, 100);
    expect(afterGaps).toEqual([1_000_100, 9_000_200]);
    const inGaps = [...majors, ...minors].filter((us) =>
      short.gaps.some(({ fromUs, untilUs }) => us > fromUs && us < untilUs),
    );
    expect(inGaps).toEqual([]);
  });
});

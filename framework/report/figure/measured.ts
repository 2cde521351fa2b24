import {
  referenceLabel,
  type Figure,
  type FigureCurve,
  type FigurePoint,
} from '../../pack/figure.ts';
import type { JsonObject } from '../../definitions/define/plan.ts';

/** A group of a figure's runs that share the same parameters. */
export interface FigureRuns {
  readonly curve: FigureCurve;
  /** The point of the curve that these runs measure. Unset if they measure the whole curve. */
  readonly point?: FigurePoint;
  readonly params: JsonObject;
}

export function runsOf({ vary, curves }: Figure): FigureRuns[] {
  return curves.flatMap((curve): FigureRuns[] => {
    if (vary === undefined) return [{ curve, params: curve.set }];
    return curve.points.map((point) => ({
      curve,
      point,
      params: { ...curve.set, [vary]: point[0] },
    }));
  });
}

/** A measured point together with the paper's value. */
export interface MeasuredPoint {
  readonly x: number;
  readonly measured: number;
  /** The 95% confidence interval. */
  readonly between: readonly [number, number];
  readonly expected: number;
  /** The deviation from the paper's value, as a fraction of that value. */
  readonly deviation: number;
}

export interface MeasuredCurve {
  readonly curve: string;
  /** The allowed deviation below and above the paper's values, as fractions. */
  readonly tolerance: readonly [below: number, above: number];
  readonly points: readonly MeasuredPoint[];
  /** The largest deviation of any point, or undefined if no point is checked. */
  readonly worst: number | undefined;
  /** The x values of the checked points. Set only if some point is not checked. */
  readonly checked?: readonly number[] | undefined;
  /** True if the checked points are within the tolerance. */
  readonly isWithin: boolean;
  /** For a curve with recorded values, true if every point is still close to its value. */
  readonly isAsRecorded?: boolean | undefined;
  /** Set if the curve is far from the paper's measurements. Gives the reason, if one is known. */
  readonly mismatch?: string | undefined;
}

/** A curve that deviates from the paper's measurements by more than this does not match them. */
const MAX_MATCHING_DEVIATION = 0.25;

/** The largest deviation from a curve's recorded values that does not count as a regression. */
const MAX_RECORDED_DEVIATION = 0.05;

/** The reason that is given for a curve whose figure does not explain its deviation. */
export const UNEXPLAINED = 'the figure gives no reason';

/**
 * Computes the curves of a figure and compares them with the paper.
 * @param samples the measured values of each group of runs, in the order of {@link runsOf}
 */
export function measuredCurves(
  figure: Figure,
  samples: readonly (readonly number[])[],
): MeasuredCurve[] {
  const runs = runsOf(figure);
  return figure.curves.map((curve) => {
    const { length } = samples[runs.findIndex((one) => one.curve === curve)]!;
    const points = curve.points.map((point) => {
      const at = runs.findIndex((one) => one.curve === curve && (one.point ?? point) === point);
      const [measured, between] =
        figure.vary === undefined ? quantile(samples[at]!, point[0]) : mean(samples[at]!);
      const [x, expected] = point;
      // Test for equality first, so that measuring 0 where the paper has 0 does not divide by zero.
      const deviation = measured === expected ? 0 : measured / expected - 1;
      return { x, measured, between, expected, deviation };
    });
    return comparedCurve(figure, curve, points, length === (curve.runs ?? figure.runs));
  });
}

/** @param hasUsualRuns true if the points come from the same seeds as the recorded values */
function comparedCurve(
  figure: Figure,
  curve: FigureCurve,
  points: readonly MeasuredPoint[],
  hasUsualRuns: boolean,
): MeasuredCurve {
  const { name, tolerance: most, judged, recorded } = curve;
  const tolerance = typeof most === 'number' ? ([most, most] as const) : most;
  const [below, above] = tolerance;
  const checked = points.filter(({ x }) => judged?.includes(x) !== false);
  const isWithin = checked.every(({ deviation }) => deviation >= -below && deviation <= above);
  // Other seeds give other values, so for them it is enough to meet the tolerance.
  const isAsRecorded = !hasUsualRuns && isWithin ? undefined : recorded && isNear(recorded, points);
  const isFar =
    referenceLabel(figure) === 'paper' && Math.abs(worstOf(checked) ?? 0) > MAX_MATCHING_DEVIATION;
  // The stated reason explains only the deviation that is expected.
  const mismatch = ((isAsRecorded ?? isWithin) ? curve.mismatch : undefined) ?? UNEXPLAINED;
  return {
    curve: name,
    tolerance,
    points,
    worst: checked.length === 0 ? undefined : worstOf(points),
    ...(checked.length < points.length && { checked: checked.map(({ x }) => x) }),
    isWithin,
    ...(isAsRecorded !== undefined && { isAsRecorded }),
    ...(isFar && { mismatch }),
  };
}

/** Returns true if each point is so close to its recorded value that the curve keeps its shape. */
function isNear(recorded: readonly FigurePoint[], points: readonly MeasuredPoint[]): boolean {
  const values = new Map(recorded);
  const rise = 1 - Math.min(...values.values()) / Math.max(...values.values());
  const limit = Math.min(MAX_RECORDED_DEVIATION, rise === 0 ? Infinity : rise / 4);
  return points.every(({ x, measured }) => Math.abs(measured / values.get(x)! - 1) <= limit);
}

/** The note on a curve for which {@link admitsFlatLine} is true. */
export const FLAT_LINE =
  "a flat line would also meet the tolerance, which therefore does not confirm the curve's shape";

/** Returns true if a curve's reference values differ, but one value meets all its tolerances. */
export function admitsFlatLine({ points, checked, tolerance }: MeasuredCurve): boolean {
  const [below, above] = tolerance;
  const values = points.flatMap(({ x, expected }) =>
    checked?.includes(x) === false ? [] : expected,
  );
  const isFlat = points.every(({ expected }) => expected === points[0]!.expected);
  // A one-sided tolerance is a limit, which makes no claim about a shape.
  if (isFlat || values.length === 0 || below >= 1 || above === Infinity) return false;
  return Math.max(...values) * (1 - below) <= Math.min(...values) * (1 + above);
}

/** Returns the deviation that is farthest from 0, or undefined if there are no points. */
export function worstOf(points: readonly MeasuredPoint[]): number | undefined {
  return points.map(({ deviation }) => deviation).toSorted((a, b) => Math.abs(b) - Math.abs(a))[0];
}

/** Returns true if a curve is close to its recorded values or, without any, to the reference. */
export function isExpected({ isAsRecorded, isWithin }: MeasuredCurve): boolean {
  return isAsRecorded ?? isWithin;
}

/** Returns true if the point of a curve at `x` must be within the curve's tolerance. */
export function isChecked({ curves }: Figure, curve: string, x: number): boolean {
  return curves.find(({ name }) => name === curve)?.judged?.includes(x) !== false;
}

type Estimate = readonly [value: number, between: readonly [number, number]];

/**
 * Student's t value for a 95% confidence interval, indexed by the number of samples. With more
 * samples than the table covers, the normal distribution is used.
 */
const T = [Infinity, Infinity, 12.7, 4.3, 3.18, 2.78, 2.57, 2.45, 2.36, 2.31, 2.26];
const NORMAL = 1.96;

function mean(samples: readonly number[]): Estimate {
  const count = samples.length;
  const value = samples.reduce((sum, sample) => sum + sample, 0) / count;
  const squares = samples.reduce((sum, sample) => sum + (sample - value) * (sample - value), 0);
  const off = (T[count] ?? NORMAL) * Math.sqrt(squares / Math.max(1, count - 1) / count);
  // A single sample gives no confidence interval.
  return [value, count < 2 ? [-Infinity, Infinity] : [value - off, value + off]];
}

/** Estimates a percentile, with a confidence interval based on ranks. */
function quantile(samples: readonly number[], percent: number): Estimate {
  const sorted = samples.toSorted((a, b) => a - b);
  const count = sorted.length;
  const share = percent / 100;
  const at = (rank: number): number =>
    sorted[Math.min(count - 1, Math.max(0, Math.round(rank) - 1))]!;
  const off = NORMAL * Math.sqrt(count * share * (1 - share));
  return [at(count * share), [at(count * share - off), at(count * share + off + 1)]];
}

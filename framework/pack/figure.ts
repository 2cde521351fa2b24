import type { JsonObject } from '../definitions/define/plan.ts';

/** A point of a curve in the paper: the x value and the paper's y value. */
export type FigurePoint = readonly [x: number, expected: number];

/**
 * The source of a figure's reference values, and how the simulation relates to them.
 * - `predicted`: the paper's measurements, reproduced without fitting any constant.
 * - `calibrated`: the paper's measurements, after fitting constants to some of them.
 * - `formula`: values of a formula, which the simulator's counts must match.
 * - `bound`: a limit that the simulator's measurements must respect.
 * - `recorded`: earlier results of the simulator, which only detect a regression and are not drawn.
 */
export type FigureKind = 'predicted' | 'calibrated' | 'formula' | 'bound' | 'recorded';

/** One curve of a figure: its scenario parameters, reference values and tolerance. */
export interface FigureCurve {
  readonly name: string;
  /** The scenario parameters that distinguish this curve from the others. */
  readonly set: JsonObject;
  /**
   * The allowed deviation from the paper's value, as a fraction: 0.04 allows 4% in either
   * direction. A pair gives separate fractions for deviations below and above the paper's value.
   */
  readonly tolerance: number | readonly [below: number, above: number];
  /**
   * Why the curve differs from the paper's measurements by more than 25%. Reports show such a curve
   * as "does not match" with this reason, even if it is within its tolerance.
   */
  readonly mismatch?: string | undefined;
  /**
   * The simulator's own earlier measurement of each point, for a curve that misses its tolerance or
   * whose tolerance a flat line meets. The figure then fails if a point differs from that value by
   * more than 5%, or by more than a quarter of the relative rise of the recorded curve.
   */
  readonly recorded?: readonly FigurePoint[] | undefined;
  /** The x values of the points that must be within the tolerance. Default: all points. */
  readonly judged?: readonly number[] | undefined;
  readonly runs?: number | undefined;
  /** The values that the paper reports. */
  readonly points: readonly FigurePoint[];
}

/**
 * A figure from a paper that Faultlab can reproduce. Each measurement is an ordinary run of a
 * scenario, so it can be replayed and viewed like any other run.
 */
export interface Figure {
  /** The figure's number or name in the paper. */
  readonly name: string;
  readonly title: string;
  /** One sentence that says what a reader should learn from the figure. Default: none. */
  readonly takeaway?: string | undefined;
  /** Citation for the reference values. */
  readonly source: string;
  /**
   * Where the reference values come from, and whether the simulation was fitted to them. Required
   * for the figures of built-in systems.
   */
  readonly kind?: FigureKind | undefined;
  /**
   * For a `calibrated` figure, the paper's results that the constants were fitted to. The text
   * completes the sentence "Calibrated on ...".
   */
  readonly calibratedOn?: string | undefined;
  /**
   * The ID of a known bug that pushes the figure out of tolerance. This shows that the figure
   * measures the protocol. `figure --bug ID` demonstrates it.
   */
  readonly brokenBy?: string | undefined;
  /** Name of the scenario to run. It must belong to the same pack. */
  readonly scenario: string;
  /** Name of the counter to plot; see {@link Tester.count}. */
  readonly measure: string;
  /** Labels of the axes. */
  readonly axes: { readonly x: string; readonly y: string };
  /**
   * The scenario parameter on the x axis. Each point is the mean of the runs with that value. If
   * unset, each curve shows the distribution of one set of runs: the point (x, y) means that x% of
   * the runs measured less than y.
   */
  readonly vary?: string | undefined;
  /** Number of runs per point (per curve for a distribution), unless the curve overrides it. */
  readonly runs: number;
  readonly curves: readonly FigureCurve[];
  /** Divides the curves among several plots. Default: one plot for up to six curves. */
  readonly panels?: readonly FigurePanel[] | undefined;
}

/** One plot of a figure. */
export interface FigurePanel {
  readonly title: string;
  /** The names of the plot's curves. A curve may be in several plots. */
  readonly curves: readonly string[];
}

/**
 * Returns the label for a figure's reference values: `paper` if they are the paper's measurements,
 * and otherwise the figure's kind.
 */
export function referenceLabel({
  kind,
}: Pick<Figure, 'kind'>): 'paper' | 'formula' | 'bound' | 'recording' {
  if (kind === 'recorded') return 'recording';
  return kind === 'formula' || kind === 'bound' ? kind : 'paper';
}

/** Returns a sentence that explains the figure's `kind`, or undefined if it has no kind. */
export function describeKind({ kind, calibratedOn }: Figure): string | undefined {
  const sentences: Readonly<Record<FigureKind, string>> = {
    predicted: "Predicted: no constant was fitted to the paper's results.",
    calibrated: `Calibrated on ${calibratedOn}.`,
    formula: 'Formula: counts from the simulator are compared with a formula.',
    bound: 'Bound: measurements from the simulator are compared with a limit.',
    recorded: 'Recorded: the measurements are not compared with a paper.',
  };
  return kind === undefined ? undefined : sentences[kind];
}

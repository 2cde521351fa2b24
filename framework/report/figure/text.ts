import pc from 'picocolors';
import { describeKind, type Figure, referenceLabel } from '../../pack/figure.ts';
import { alignColumns } from '../text/table.ts';
import {
  admitsFlatLine,
  FLAT_LINE,
  isExpected,
  type MeasuredCurve,
  type MeasuredPoint,
  worstOf,
} from './measured.ts';

/** Formats a value with at least three significant digits. */
export function short(value: number): string {
  return Math.abs(value) >= 100 ? value.toFixed(0) : value.toPrecision(3);
}

export function percent(fraction: number): string {
  return `${(100 * fraction).toFixed(1)} %`;
}

/** Formats a deviation as a signed percentage. It is infinite if the paper's value is 0. */
export function signed(fraction: number): string {
  if (Math.abs(fraction) === Infinity) return 'not 0';
  return `${fraction < 0 ? '-' : '+'}${percent(Math.abs(fraction))}`;
}

/** Formats the points of a curve as a table. `reference` is the heading of the expected values. */
function pointLines(points: readonly MeasuredPoint[], reference: string): string[] {
  const rows = points.map(({ x, measured, between: [low, high], expected, deviation }) => {
    const interval = Number.isFinite(high - low) ? `${short(low)} to ${short(high)}` : '';
    return [String(x), short(measured), short(expected), signed(deviation), interval];
  });
  const table = [['', 'measured', reference, 'deviation', '95 % interval'], ...rows];
  const [heading = '', ...lines] = alignColumns(table, { isRight: () => true });
  return [pc.dim(heading), ...lines].map((line) => `  ${line}`);
}

/** Formats one line that says whether a curve matches the paper. */
export function verdictOf(measured: MeasuredCurve): string {
  const { curve, points, checked, tolerance, isWithin, isAsRecorded, mismatch } = measured;
  const worst = signed(worstOf(points) ?? 0);
  const deviation = `${curve.padEnd(24)} worst deviation ${worst.padStart(9)}`;
  if (measured.worst === undefined) return `${deviation}, not checked`;
  const [below, above] = tolerance.map(percent);
  const range = below === above ? above : `-${below} to +${above}`;
  if (isExpected(measured) && mismatch !== undefined) {
    const missed = isWithin ? '' : `, outside ${range}`;
    return `${deviation}${missed}, ${pc.yellow('does not match')}: ${mismatch}`;
  }
  const verdict = isWithin ? pc.green('within') : pc.red('outside');
  const scope = checked === undefined ? '' : ` at ${checked.join(', ')}; no other point is checked`;
  const change = isAsRecorded === false ? `, and ${pc.red('differs from the recorded curve')}` : '';
  return `${deviation}, ${verdict} ${range}${scope}${change}`;
}

/** Formats the overall verdict, one line per curve and, optionally, each curve's points. */
export function figureText(
  figure: Figure,
  curves: readonly MeasuredCurve[],
  withPoints: boolean,
  bug?: string,
): string {
  const { title, axes, source, brokenBy } = figure;
  const reference = referenceLabel(figure);
  const notes = [
    describeKind(figure),
    bug === undefined
      ? brokenBy && `Add --bug ${brokenBy} to see a bug change the result.`
      : pc.yellow(`Known bug ${bug.toUpperCase()} is enabled.`),
  ];
  const checked = curves.filter(({ worst }) => worst !== undefined);
  const matching = checked.filter(
    ({ isWithin, mismatch }) => isWithin && mismatch === undefined,
  ).length;
  const summary = [
    `${pc.bold(title)}: ${matching} of ${checked.length} curves match the ${reference}`,
    ...curves.flatMap((curve) => [
      verdictOf(curve),
      ...(admitsFlatLine(curve) ? [`  ${FLAT_LINE}`] : []),
    ]),
    pc.dim(`${reference}: ${source}`),
    ...notes.filter((note) => note !== undefined),
  ];
  if (!withPoints) return [...summary, pc.dim('Add --points to see the values.')].join('\n');
  const tables = curves.flatMap((curve) => [
    '',
    pc.bold(curve.curve),
    ...pointLines(curve.points, reference),
  ]);
  return [...summary, '', pc.dim(`${axes.y}, by ${axes.x}`), ...tables].join('\n');
}

/** Formats the curves as CSV with one row per point. */
export function figureCsv(curves: readonly MeasuredCurve[]): string {
  const rows = curves.flatMap(({ curve, points }) =>
    points.map(({ x, measured, between, expected, deviation }) =>
      [`"${curve.replaceAll('"', '""')}"`, x, measured, ...between, expected, deviation].join(','),
    ),
  );
  return ['curve,x,measured,least,most,paper,deviation', ...rows, ''].join('\n');
}

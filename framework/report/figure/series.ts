/** Draws the curves of a chart. All coordinates are in px. */

export interface Place {
  readonly x: number;
  readonly y: number;
}

/** A point of a curve: the places of its measured value and of its reference value. */
export interface Plotted {
  readonly measured: Place;
  readonly reference: Place;
  readonly isChecked: boolean;
}

/** The radii of a measurement's dot and of a reference value's ring. */
const DOT = 2.75;
const RING = 5.5;
/** The growth of a mark's radius for each mark that is drawn on top of it. */
const GROWTH = 1.75;
/** Marks that are closer than this hide each other. */
const NEAR = 2.5;

export function dot({ x, y }: Place, radius: number = DOT): string {
  return `<circle class="dot" cx="${x}" cy="${y}" r="${radius}"/>`;
}

export function ring({ x, y }: Place, isChecked: boolean = true, radius: number = RING): string {
  const classes = isChecked ? 'reference' : 'reference unchecked';
  return `<circle class="${classes}" cx="${x}" cy="${y}" r="${radius}"/>`;
}

export function pointsOf(places: readonly Place[]): string {
  return places.map(({ x, y }) => `${x},${y}`).join(' ');
}

function distance(a: Place, b: Place): number {
  return Math.hypot(a.x - b.x, a.y - b.y);
}

/** Draws a curve with many points as a line, and its reference values as a dashed line. */
export function drawDenseCurve(points: readonly Plotted[]): string {
  const checked = points.filter(({ isChecked }) => isChecked);
  return [
    `<polyline class="dashed" points="${pointsOf(points.map(({ reference }) => reference))}"/>`,
    `<polyline points="${pointsOf(points.map(({ measured }) => measured))}"/>`,
    ...checked.map(({ measured }) => dot(measured, 2.25)),
  ].join('');
}

/**
 * Draws a curve as a line with dots, and its reference values as rings. Its lines and marks are
 * wider where later curves are drawn on top of them, so that every curve stays visible.
 */
export function drawCurve(
  points: readonly Plotted[],
  later: readonly (readonly Plotted[])[],
  hasReference: boolean,
): { svg: string; isCovered: boolean } {
  const coversOf = (key: 'measured' | 'reference', ...own: Plotted[]): number =>
    later.filter((other) => own.every((a) => other.some((b) => distance(a[key], b[key]) < NEAR)))
      .length;
  const widened = points.slice(1).flatMap((to, i) => {
    const from = points[i]!;
    const width = 2 + 2 * GROWTH * coversOf('measured', from, to);
    const path = `M${pointsOf([from.measured, to.measured])}`;
    return width > 2 ? [`<path d="${path}" stroke-width="${width}"/>`] : [];
  });
  const marks = points.map((point) => {
    const { measured, reference, isChecked } = point;
    if (!hasReference) return dot(measured);
    // A thin line joins a measurement to a reference value that is far from it.
    const isFar = distance(measured, reference) > 9;
    return (
      (isFar ? `<path class="gap" d="M${pointsOf([measured, reference])}"/>` : '') +
      ring(reference, isChecked, RING + GROWTH * coversOf('reference', point)) +
      dot(measured, DOT + GROWTH * coversOf('measured', point))
    );
  });
  const line = `<polyline points="${pointsOf(points.map(({ measured }) => measured))}"/>`;
  return { svg: [line, ...widened, ...marks].join(''), isCovered: widened.length > 0 };
}

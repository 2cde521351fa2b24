import { describeKind, referenceLabel, type Figure } from '../../pack/figure.ts';
import { html, htmlDocument, Markup } from '../page/document.ts';
import {
  admitsFlatLine,
  FLAT_LINE,
  isChecked,
  isExpected,
  type MeasuredCurve,
} from './measured.ts';
import { figureSvg } from './svg.ts';
import { percent, short, signed } from './text.ts';

/** Renders a figure and its points as a self-contained HTML page. */
export function figurePage(figure: Figure, curves: readonly MeasuredCurve[]): string {
  const body = html`<main>
    <h1>${figure.title}</h1>
    <p>${figure.takeaway}</p>
    <p class="dim">${sourceSentence(figure)} ${describeKind(figure)}</p>
    ${figureChart(figure, curves)}
    ${curves.map(
      (curve) =>
        html`<h2>${curve.curve}</h2>
          ${pointsTable(figure, curve)}`,
    )}
  </main>`;
  return htmlDocument(`Faultlab: ${figure.title}`, body);
}

/** Returns a sentence that names the source of a figure's reference values. */
export function sourceSentence({ source }: Figure): string {
  return `Reference values: ${source.replace(/\.$/, '')}.`;
}

/** The widths in px at which a page's charts are drawn. Its style shows one of them. */
const WIDTHS = { wide: 540, narrow: 340 };

export function figureChart(figure: Figure, curves: readonly MeasuredCurve[]): Markup {
  return chartByWidth((width) => figureSvg(figure, curves, width));
}

/** Renders a chart for a wide screen and for a phone, so that its text is readable on both. */
export function chartByWidth(svgOf: (width: number) => string): Markup {
  const charts = Object.entries(WIDTHS).map(
    ([name, width]) => html`<div class="${name}">${new Markup(svgOf(width))}</div>`,
  );
  return html`<div class="charts-by-width">${charts}</div>`;
}

/** Describes the values that a tolerance allows, such as `within 5.0 %`. */
function toleranceText(figure: Figure, [below, above]: MeasuredCurve['tolerance']): string {
  const reference = `the ${referenceLabel(figure)}`;
  if (below === 0 && above === 0) return `equal to ${reference}`;
  if (below >= 1 && above === 0) return `at most ${reference}`;
  if (below === 0 && above === Infinity) return `at least ${reference}`;
  if (below === above) return `within ${percent(above)}`;
  if (below === 0) return `from ${reference} to ${percent(above)} above it`;
  return `within -${percent(below)} to +${percent(above)}`;
}

/** Renders whether a curve is within its tolerance, and at which points that was checked. */
function toleranceVerdict(figure: Figure, measured: MeasuredCurve): Markup {
  const { curve, points, worst, isWithin, tolerance, mismatch } = measured;
  if (worst === undefined) return html`<span class="dim">not checked</span>`;
  if (isExpected(measured) && mismatch !== undefined) {
    return html`<span class="bad">does not match</span>: ${mismatch}`;
  }
  const verdict = `${isWithin ? '' : 'not '}${toleranceText(figure, tolerance)}`;
  const xs = points.map(({ x }) => x).filter((x) => isChecked(figure, curve, x));
  const scope =
    xs.length === points.length ? '' : ` at ${xs.join(', ')}; the other points are not checked`;
  return html`<span class="${isWithin ? 'good' : 'bad'}">${verdict}</span>${scope}`;
}

/** Renders the measured and reference values of a curve. */
export function pointsTable(figure: Figure, curve: MeasuredCurve): Markup {
  const caveat = admitsFlatLine(curve) ? `; ${FLAT_LINE}` : '';
  return html`<p>${toleranceVerdict(figure, curve)}${caveat}</p>
    <div class="scroll" tabindex="0">
      <table>
        <tr>
          <th class="n">${figure.axes.x}</th>
          <th class="n">measured</th>
          <th class="n">${referenceLabel(figure)}</th>
          <th class="n">deviation</th>
        </tr>
        ${curve.points.map(
          ({ x, measured, expected, deviation }) =>
            html`<tr>
              <td class="n">${x}</td>
              <td class="n">${short(measured)}</td>
              <td class="n">${short(expected)}</td>
              <td class="n">
                ${signed(deviation)}${isChecked(figure, curve.curve, x) ? '' : ' (not checked)'}
              </td>
            </tr>`,
        )}
      </table>
    </div>`;
}

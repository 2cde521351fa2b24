import type { Figure } from '../../harness/define/figure.ts';
import { html, htmlDocument, Markup } from '../page/document.ts';
import type { MeasuredCurve } from './measured.ts';
import { figureSvg } from './svg.ts';
import { percent, short, signed } from './text.ts';

/** Renders a figure and its points as a self-contained HTML page. */
export function figurePage(figure: Figure, curves: readonly MeasuredCurve[]): string {
  const body = html`<h1>${figure.title}</h1>
    <p class="dim">Compared with ${figure.source}</p>
    <figure>${new Markup(figureSvg(figure, curves))}</figure>
    ${curves.map((curve) => table(figure, curve))}`;
  return htmlDocument(`Faultlab: ${figure.title}`, body);
}

function table(
  { axes }: Figure,
  { curve, points, worst, isWithin, tolerance }: MeasuredCurve,
): Markup {
  const most = tolerance.map(percent);
  const verdict =
    worst === undefined
      ? html`<span class="dim">not checked</span>`
      : html`<span class="${isWithin ? 'good' : 'bad'}">
          ${isWithin ? 'within' : 'outside'} -${most[0]} to +${most[1]}
        </span>`;
  return html`<h2>${curve}</h2>
    <p>${verdict}</p>
    <div class="scroll">
      <table>
        <tr>
          <th class="n">${axes.x}</th>
          <th class="n">measured</th>
          <th class="n">paper</th>
          <th class="n">deviation</th>
        </tr>
        ${points.map(
          ({ x, measured, expected, deviation }) =>
            html`<tr>
              <td class="n">${x}</td>
              <td class="n">${short(measured)}</td>
              <td class="n">${short(expected)}</td>
              <td class="n">${signed(deviation)}</td>
            </tr>`,
        )}
      </table>
    </div>`;
}

import { chartByWidth } from '../figure/page.ts';
import { html, type Markup } from '../page/document.ts';
import { spreadText } from '../text/measurements.ts';
import { comparisonSvg } from './chart.ts';
import { captionOf, failuresOf, notesOf, verdictCell, type Comparison } from './comparison.ts';

/** Renders a comparison for a page: its table, its failures, and one chart per quantity. */
export function comparisonSection(comparison: Comparison): Markup {
  const { title, variables, columns } = comparison;
  const failures = failuresOf(comparison).map(
    ({ text, command }) =>
      html`<div class="card bad-edge">
        <p>${text}</p>
        <pre>${command}</pre>
      </div>`,
  );
  const charts = columns.map((column) =>
    chartByWidth((width) => comparisonSvg(comparison, column, width)),
  );
  const key = html`<p class="dim">
    Each point is the median over the seeds, and its bar is their range. Times are virtual.
  </p>`;
  return html`<section class="comparison">
    <h1>${title} <span class="dim">by ${variables.join(' and ')}</span></h1>
    <p class="dim">${captionOf(comparison)}</p>
    ${table(comparison)} ${notesOf(comparison).map((note) => html`<p class="odd">${note}</p>`)}
    ${failures} ${charts.length > 0 ? key : undefined}
    <div class="plots">${charts}</div>
  </section>`;
}

function table({ variables, rows, columns }: Comparison): Markup {
  const headings = [...variables, 'verdict', ...columns.map(({ heading }) => heading)];
  const lines = rows.map((row) => {
    const { failures, verdict } = row.summary;
    const kind = failures > 0 ? 'bad' : verdict === 'pass' ? 'good' : 'odd';
    const spreads = columns.map(({ key }) => row.spreads.get(key));
    return html`<tr>
      ${row.values.map(([, value]) => html`<td>${value}</td>`)}
      <td class="${kind}">${verdictCell(row)}</td>
      ${spreads.map((one) => html`<td>${one === undefined ? '-' : spreadText(one)}</td>`)}
    </tr>`;
  });
  return html`<div class="scroll" tabindex="0">
    <table>
      <tr>
        ${headings.map((heading) => html`<th>${heading}</th>`)}
      </tr>
      ${lines}
    </table>
  </div>`;
}

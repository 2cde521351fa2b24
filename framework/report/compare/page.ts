import { chartByWidth } from '../figure/page.ts';
import { html, type Markup } from '../page/document.ts';
import { verdictMark } from '../page/verdict-mark.ts';
import { spreadText } from '../text/measurements.ts';
import { commandId, comparisonFile, comparisonSvg } from './chart.ts';
import {
  captionOf,
  failuresOf,
  notesOf,
  verdictCell,
  verdictOf,
  type Comparison,
} from './comparison.ts';
import { sweepLine } from '../repro.ts';
import { rowName } from './row.ts';

/** Renders a comparison for a page: its table, its failures, and one chart per quantity. */
export function comparisonSection(comparison: Comparison): Markup {
  const { title, variables, rows, columns } = comparison;
  const failures = failuresOf(comparison).map(
    ({ text, command }) =>
      html`<div class="card bad-edge">
        <p>${text}</p>
        <pre>${command}</pre>
      </div>`,
  );
  const charts = columns.map((column) => {
    const file = `data:image/svg+xml,${encodeURIComponent(comparisonFile(comparison, column))}`;
    return html`<div>
      ${chartByWidth((width) => comparisonSvg(comparison, column, width))}
      <a download="${column.key}.svg" href="${file}">Download as SVG</a>
    </div>`;
  });
  const commands = rows.map(
    (row) =>
      html`<div class="card row-command" id="${commandId(row)}">
        <p>${rowName(row)} <a href="#closed">Close</a></p>
        <pre>${sweepLine(row.header)}</pre>
      </div>`,
  );
  // A terminal gets the headers' notes when the code is loaded.
  const notes = [
    ...new Set(rows.flatMap(({ header }) => header.notes ?? [])),
    ...notesOf(comparison),
  ];
  const key = html`<p class="dim">
    Each point is the median over the seeds, and its bar is their range. Times are virtual. Click a
    point or a row for its command.
  </p>`;
  const verdict = verdictOf(comparison);
  const mark = verdict ? verdictMark(verdict) : html`<span class="odd">incomplete</span>`;
  return html`<section class="comparison">
    <h1>${mark} &middot; ${title} <span class="dim">by ${variables.join(' and ')}</span></h1>
    ${captionOf(comparison).map((line) => html`<p class="dim">${line}</p>`)} ${table(comparison)}
    ${notes.map((note) => html`<p class="odd">${note}</p>`)} ${failures}
    ${charts.length > 0 ? key : undefined}
    <div class="plots">${charts}</div>
    ${commands}
  </section>`;
}

function table({ variables, rows, columns }: Comparison): Markup {
  const headings = [...variables, 'verdict', ...columns.map(({ heading }) => heading)];
  const lines = rows.map((row) => {
    const { failures, verdict } = row.summary;
    const kind = failures > 0 ? 'bad' : verdict === 'pass' ? 'good' : 'odd';
    const spreads = columns.map(({ key }) => row.spreads.get(key));
    return html`<tr>
      ${row.values.map(([, value]) => html`<td><a href="#${commandId(row)}">${value}</a></td>`)}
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

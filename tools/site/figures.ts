import { describeKind, referenceLabel, type Figure } from '../../framework/pack/figure.ts';
import type { Pack } from '../../framework/pack/pack.ts';
import {
  admitsFlatLine,
  FLAT_LINE,
  type MeasuredCurve,
} from '../../framework/report/figure/measured.ts';
import { figureChart, pointsTable, sourceSentence } from '../../framework/report/figure/page.ts';
import { percent, signed } from '../../framework/report/figure/text.ts';
import { html, type Markup } from '../../framework/report/page/document.ts';
import { byTopic } from '../../framework/report/page/playground-config.ts';
import { counted } from '../../framework/report/text/run.ts';
import { bugAddress, embedded, widePage } from './page.ts';

/** A figure with its saved measurements. */
export interface MeasuredFigure {
  readonly pack: Pack;
  readonly figure: Figure;
  readonly curves: readonly MeasuredCurve[];
}

/** Returns the ID of a figure in a page. It is also the name of the figure's files in the docs. */
export function figureId({ pack, figure }: MeasuredFigure): string {
  return `${pack.name}-${figure.name}`;
}

function isFromPaper({ figure }: MeasuredFigure): boolean {
  return referenceLabel(figure) === 'paper';
}

/** Renders the page that shows the figures of all systems. */
export function figuresPage(figures: readonly MeasuredFigure[]): string {
  // Start with the figures that have the most points to compare, and end with those that differ.
  const weightOf = ({ curves }: MeasuredFigure): number =>
    curves.filter(({ mismatch }) => mismatch === undefined).flatMap(({ points }) => points).length;
  const fromPapers = figures.filter(isFromPaper).toSorted((a, b) => weightOf(b) - weightOf(a));
  const others = inTopics(figures.filter((one) => !isFromPaper(one)));
  const calibrated = fromPapers.filter(({ figure }) => figure.kind === 'calibrated');
  const index = html`<nav class="index" aria-label="Charts">
    ${indexGroup('Compared with a paper', fromPapers)}
    ${others.map(({ topic, systems }) => indexGroup(topic, systems))}
  </nav>`;
  return widePage(`# The systems, measured
Every point here comes from runs in the simulator. Of the ${figures.length} charts,
${fromPapers.length} are compared with measurements in a paper, and
${figures.length - fromPapers.length} with a formula, a bound or their own earlier results.
${embedded(index)}
## Compared with a paper's measurements
In ${calibrated.length} of these charts, constants of the simulation were fitted to the paper, so
their agreement is not an independent prediction. Each chart says what was fitted, and where it does
not match. The [manual](docs/figures.md) explains the method.
${embedded(html`${fromPapers.map((one) => figureCard(one, ''))}`)}
## Not compared with a paper
These charts show that the code costs what its design says that it should. They say nothing about
the speed of the original systems.
${embedded(html`${others.map(({ topic, systems }) => collapsedTopic(topic, systems))}`)}`);
}

/** Renders the charts of a topic collapsed. A link to one of them opens the topic. */
function collapsedTopic(topic: string, figures: readonly MeasuredFigure[]): Markup {
  return html`<details>
    <summary>${topic}: ${counted(figures.length, 'chart')}</summary>
    <div class="figure-grid">${figures.map((one) => figureCard(one, ''))}</div>
  </details>`;
}

function inTopics(figures: readonly MeasuredFigure[]) {
  return byTopic(figures.map((one) => ({ ...one, topic: one.pack.topic })));
}

/** Renders one line of the index, with a link to the first chart of each system. */
function indexGroup(title: string, figures: readonly MeasuredFigure[]): Markup {
  const links = [...Map.groupBy(figures, ({ pack }) => pack.title)].map(
    ([system, own]) =>
      html`<a href="#${figureId(own[0]!)}"
        >${system}${own.length > 1 ? ` (${own.length})` : ''}</a
      >`,
  );
  return html`<div>
    <span class="eyebrow">${title}</span>
    <p class="jump">${links}</p>
  </div>`;
}

/**
 * Renders a chart with what it shows, how well it agrees with its reference values, and where those
 * come from.
 * @param up the path to the root of the site. If it is empty, the card also links to its system.
 */
export function figureCard(measured: MeasuredFigure, up: string): Markup {
  const { pack, figure, curves } = measured;
  const system = html`<a class="eyebrow" href="systems/${pack.name}.html">${pack.title}</a>`;
  const sourceNote = html`<p>${sourceSentence(figure)} ${describeKind(figure)}</p>`;
  return html`<section class="figure" id="${figureId(measured)}">
    <header>
      ${up === '' ? system : ''}
      <h3>${figure.title}</h3>
      <p>${figure.takeaway}</p>
    </header>
    ${figureChart(figure, curves)}
    <div class="figure-notes">
      ${agreement(figure, curves)} ${isFromPaper(measured) ? sourceNote : ''}
      <details>
        <summary>Method and values</summary>
        ${isFromPaper(measured) ? '' : sourceNote} ${bugSentence(measured, up)}
        <pre>npx faultlab figure ${pack.name}/${figure.name}</pre>
        ${curves.map(
          (curve) =>
            html`<h4>${curve.curve}</h4>
              ${pointsTable(figure, curve)}`,
        )}
      </details>
    </div>
  </section>`;
}

/** Says how close the curves are to their reference values, and why some of them are not close. */
function agreement(figure: Figure, curves: readonly MeasuredCurve[]): Markup {
  const checked = curves.filter(({ worst }) => worst !== undefined);
  const close = checked.filter(({ isWithin, mismatch }) => isWithin && mismatch === undefined);
  const far = Map.groupBy(
    checked.filter((curve) => !close.includes(curve)),
    ({ mismatch }) => mismatch ?? 'the difference is outside the tolerance',
  );
  const mismatches = [...far].map(([reason, same]) => {
    const names = same.map(({ curve, worst = 0 }) => `${curve} (${signed(worst)})`).join(' and ');
    return html`<p><span class="bad">Does not match</span> for ${names}: ${reason}.</p>`;
  });
  const subject =
    far.size === 0
      ? 'Every checked point'
      : `In ${close.length} of ${checked.length} curves, every checked point`;
  const closeness =
    close.length === 0 ? '' : html`<p>${subject} ${closenessOf(figure, close)}.</p>`;
  const caveats = curves
    .filter(admitsFlatLine)
    .map(({ curve }) => html`<p>For “${curve}”, ${FLAT_LINE}.</p>`);
  return html`${closeness} ${mismatches} ${caveats}`;
}

function closenessOf(figure: Figure, curves: readonly MeasuredCurve[]): string {
  const reference = referenceLabel(figure);
  if (reference === 'bound') return 'respects the bound';
  // A curve that may lie anywhere below its reference values is compared with a limit.
  const compared = curves.filter(({ tolerance: [below] }) => below < 1);
  const limit = compared.length < curves.length ? ', or below its limit' : '';
  const points = compared.flatMap((curve) =>
    curve.points.filter(({ x }) => curve.checked?.includes(x) !== false),
  );
  const largest = Math.max(0, ...points.map(({ deviation }) => Math.abs(deviation)));
  if (largest < 1e-9) return `is equal to the ${reference}${limit}`;
  return `is within ${percent(Math.ceil(largest * 1000) / 1000)} of the ${reference}${limit}`;
}

function bugSentence({ pack, figure }: MeasuredFigure, up: string): Markup | undefined {
  const bug = pack.bugs.find(({ id }) => id === figure.brokenBy);
  if (bug === undefined) return undefined;
  const address = bugAddress(bug);
  const id = address === undefined ? bug.id : html`<a href="${up}${address}">${bug.id}</a>`;
  return html`<p>
    With the known bug ${id} (“${bug.title}”) enabled, the measurements differ from the reference
    values by more than the tolerance.
  </p>`;
}

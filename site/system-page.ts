import { bugsOf, type Pack } from '../harness/define/pack.ts';
import type { KnownBug } from '../harness/define/known-bug.ts';
import type { Lesson } from '../harness/live/lesson.ts';
import { isPlayable } from '../harness/live/playground-spec.ts';
import { html, type Markup } from '../report/page/document.ts';
import { figureCard, type MeasuredFigure } from './figures.ts';
import { counted } from '../report/text/run.ts';
import { bugLink, layout, PLAY, playgroundFrame } from './layout.ts';
import { anchorOf } from './markdown.ts';
import type { ReadmeParts } from './readme-parts.ts';

/**
 * Renders the page of one system: its introduction, the playground, and its lessons, figures, known
 * bugs, code and scenarios.
 * @param readme the rendered README of the system's folder, or undefined if it has none
 */
export function systemPage(
  pack: Pack,
  readme: ReadmeParts<Markup> | undefined,
  figures: readonly MeasuredFigure[],
): string {
  const { name, title, topic = '', summary, lessons = [] } = pack;
  const bugs = bugsOf(pack);
  const address = lessons[0] === undefined ? `system=${name}` : `lesson=${lessons[0].name}`;
  const measurements = html`<h2>Measurements</h2>
    ${figures.map((figure) => figureCard(figure, '../'))}
    <div class="prose">${readme?.figures}</div>`;
  const code = html`<div class="prose">${readme?.rest}</div>`;
  const body = html`<header>
      <a class="eyebrow" href="../index.html#${anchorOf(topic)}">${topic}</a>
      <h1>${title}</h1>
      <div class="lead">${readme?.introduction ?? summary}</div>
    </header>
    ${isPlayable(pack) ? playgroundFrame(address, `${title} in the playground`, '../') : ''}
    ${lessons.length > 0 ? html`<h2>Lessons and challenges</h2>` : ''}
    <div class="gallery">${lessons.map(lessonCards)}</div>
    ${figures.length > 0 ? measurements : ''} ${bugs.length > 0 ? bugTable(bugs) : ''}
    ${readme && code} ${scenarioTable(pack)}`;
  return layout({ title: `${title} · Faultlab`, body, up: '../', current: 'Systems' });
}

function lessonCards({ name, title, source, challenge }: Lesson): Markup {
  const card = (address: string, kind: string, heading: string, note: string): Markup =>
    html`<a class="lesson-card" href="../${PLAY}#${address}">
      <span class="eyebrow">${kind}</span>
      <h3>${heading}</h3>
      <p class="dim">${note}</p>
    </a>`;
  return html`${card(`lesson=${name}`, 'Lesson', title, source)}
  ${challenge && card(`challenge=${name}`, 'Challenge', challenge.title, `After “${title}”`)}`;
}

/** Renders the table of a system's known bugs, with links that run each bug in the playground. */
function bugTable(bugs: readonly KnownBug[]): Markup {
  const rows = bugs.map((bug) => {
    return html`<tr>
      <td>${bugLink(bug, '../')}</td>
      <td>${bug.title}</td>
      <td class="dim">${bug.guarantee}</td>
    </tr>`;
  });
  return html`<h2>Known bugs</h2>
    <p class="dim">
      Each link enables the bug, and searches for a run in which it causes a failure.
    </p>
    ${table(counted(bugs.length, 'known bug'), ['ID', 'Bug', 'Violated guarantee'], rows)}`;
}

function scenarioTable({ scenarios }: Pack): Markup {
  const rows = scenarios.map(({ name, description, once }) => {
    const link = once === true ? name : html`<a href="../${PLAY}#scenario=${name}">${name}</a>`;
    return html`<tr>
      <td><code>${link}</code></td>
      <td>${description}</td>
    </tr>`;
  });
  return html`<h2>Scenarios</h2>
    ${table(counted(scenarios.length, 'scenario'), ['Name', 'Description'], rows)}`;
}

/** A table with more rows than this is collapsed at first. */
const MAX_OPEN_ROWS = 12;

function table(summary: string, headings: readonly string[], rows: readonly Markup[]): Markup {
  const content = html`<div class="scroll" tabindex="0">
    <table>
      <tr>
        ${headings.map((heading) => html`<th>${heading}</th>`)}
      </tr>
      ${rows}
    </table>
  </div>`;
  if (rows.length <= MAX_OPEN_ROWS) return content;
  return html`<details>
    <summary>Show ${summary}</summary>
    ${content}
  </details>`;
}

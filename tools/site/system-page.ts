import type { Pack } from '../../framework/pack/pack.ts';
import type { Lesson } from '../../framework/pack/lesson.ts';
import { isPlayable } from '../../framework/loader/live/playground-spec.ts';
import { escaped } from '../../framework/report/export/xml.ts';
import { html, type Markup } from '../../framework/report/page/document.ts';
import { counted } from '../../framework/report/text/run.ts';
import { figureCard, type MeasuredFigure } from './figures.ts';
import { PLAY } from '../../framework/report/page/site-links.ts';
import { bugAddress, embedded, frame, widePage } from './page.ts';
import type { ReadmeParts } from './readme-parts.ts';

/** A table with more rows than this is collapsed at first. */
const MAX_OPEN_ROWS = 12;

/**
 * Returns the page of one system: its introduction, the playground, and its lessons, figures, known
 * bugs, code and scenarios.
 * @param readme the README of the system's folder, or undefined if it has none
 */
export function systemPage(
  pack: Pack,
  readme: ReadmeParts | undefined,
  figures: readonly MeasuredFigure[],
): string {
  const { name, title, summary, lessons = [] } = pack;
  const address = lessons[0] === undefined ? `system=${name}` : `lesson=${lessons[0].name}`;
  const cards = embedded(html`<div class="cards">${lessons.map(lessonCards)}</div>`);
  const charts = embedded(html`${figures.map((figure) => figureCard(figure, '../'))}`);
  const sections = [
    `# ${title}\n${readme?.introduction ?? summary}`,
    isPlayable(pack) ? frame(`../${PLAY}#${address}`, `${title} in the playground`) : '',
    lessons.length > 0 ? `## Lessons and challenges\n${cards}` : '',
    figures.length > 0 ? `## Measurements\n${charts}\n${readme?.figures ?? ''}` : '',
    bugTable(pack),
    withBugLinks(readme?.rest ?? '', pack),
    scenarioTable(pack),
  ];
  return widePage(sections.join('\n\n'));
}

function lessonCards({ name, title, source, challenge }: Lesson): Markup {
  const card = (address: string, heading: string, note: string): Markup =>
    html`<a href="../${PLAY}#${address}"><strong>${heading}</strong><span>${note}</span></a>`;
  return html`${card(`lesson=${name}`, `Lesson: ${title}`, source)}
  ${challenge && card(`challenge=${name}`, `Challenge: ${challenge.title}`, `After “${title}”`)}`;
}

/** Turns the IDs of a system's bugs in the rows of tables into links that run the bugs. */
function withBugLinks(markdown: string, pack: Pack): string {
  const link = (word: string): string => {
    const bug = pack.bugs.find(({ id }) => id === word);
    const address = bug && bugAddress(bug);
    return address === undefined ? word : `[${word}](../${address})`;
  };
  return markdown.replaceAll(/^\|.*/gm, (row) => row.replaceAll(/`[^`]*`|\b[A-Z]+\d+\b/g, link));
}

function bugTable(pack: Pack): string {
  const rows = pack.bugs.map(({ id, title, guarantee }) => [id, cell(title), cell(guarantee)]);
  if (rows.length === 0) return '';
  return `## Known bugs
Each link enables the bug, and searches for a run in which it causes a failure.

${withBugLinks(table('known bug', ['ID', 'Bug', 'Violated guarantee'], rows), pack)}`;
}

function scenarioTable({ scenarios }: Pack): string {
  const rows = scenarios.map(({ name, description, once }) => [
    once === true ? `\`${name}\`` : `[\`${name}\`](../${PLAY}#scenario=${name})`,
    cell(description),
  ]);
  return `## Scenarios\n${table('scenario', ['Name', 'Description'], rows)}`;
}

/** Escapes plain text for a cell of a Markdown table. */
function cell(text: string): string {
  return escaped(text).replaceAll(/[|*_[\\]/g, String.raw`\$&`);
}

function table(noun: string, headings: string[], rows: readonly string[][]): string {
  const lines = [headings, headings.map(() => '---'), ...rows].map((row) => `|${row.join('|')}|`);
  const text = lines.join('\n');
  if (rows.length <= MAX_OPEN_ROWS) return text;
  return `::: details Show ${counted(rows.length, noun)}\n${text}\n:::`;
}

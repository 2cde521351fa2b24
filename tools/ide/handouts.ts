/** Converts the handouts to HTML for the page. */
import { Marked, type Tokens } from 'marked';
import { escaped } from '../../framework/report/export/xml.ts';
import { labPacks } from '../../scenarios/labs.ts';
import { FREE_PLAY } from './page-data.ts';

/** Matches the list items that name the command for a lab, for which the page has a button. */
const RUN_ITEM = /^- \*\*Run:\*\*.*\n/gm;

/** Matches the command that opens a lesson or free play, for which the page has a link. */
const PLAY_COMMAND = /\s\(`npx faultlab play [^`]*`\)/g;

/** Matches a section with its subsections, and captures its heading. */
const SECTION = /^(## .*\n)(?:(?!## ).*\n)*/gm;

const LESSONS = new Map(
  labPacks.flatMap(({ lessons = [] }) => lessons).map(({ title, name }) => [`"${title}"`, name]),
);

/** A table whose rows are longer than this is shown as a list, because the pane is narrow. */
const MAX_ROW_LENGTH = 130;

/** A table with more columns is shown in the same way, because each would have a word per line. */
const MAX_COLUMNS = 3;

/**
 * Replaces a handout's commands for a terminal with their counterparts in the page.
 * @param sections the page's own sections. Each replaces the section with the same heading
 * @param lessons the address of the page with the lessons
 */
export function withoutCommands(markdown: string, sections: string, lessons: string): string {
  const own = new Map([...sections.matchAll(SECTION)].map(([text, heading]) => [heading, text]));
  return markdown
    .replaceAll(SECTION, (text, heading: string) => `${own.get(heading) ?? text}\n`)
    .replaceAll(RUN_ITEM, '')
    .replaceAll(PLAY_COMMAND, '')
    .replaceAll(/\bfree play\b/g, `[Free play](#${FREE_PLAY})`)
    .replaceAll(/"[^"\n]+"/g, (quoted) => {
      const lesson = LESSONS.get(quoted);
      return lesson ? `[${quoted.slice(1, -1)}](${lessons}#lesson=${lesson})` : quoted;
    });
}

/** Returns each step of lab 0 as a handout of its own. The first also gets the introduction. */
export function stepsOf(markdown: string): Map<string, string> {
  const introduction = markdown.slice(0, markdown.indexOf('\n## '));
  const sections = [...markdown.matchAll(SECTION)].filter(([text]) => /^## 0\w:/.test(text));
  return new Map(
    sections.map(([text, heading], i) => {
      const own = i === 0 ? `${introduction}\n${text}` : text.slice(1);
      return [heading!.slice(3, 5), own];
    }),
  );
}

/**
 * Renders a handout. A link to a handout gets the attribute `data-handout`, such as `guide#rpcs`.
 * @param names the names of all handouts. Links to other files become plain text
 */
export function renderHandout(markdown: string, name: string, names: readonly string[]): string {
  const ids = new Map<string, number>();
  const marked = new Marked({
    renderer: {
      heading({ tokens, depth, text }: Tokens.Heading) {
        // These are GitHub's anchors, which the links in the handouts use.
        const slug = text
          .toLowerCase()
          .replaceAll(/[^\w -]/g, '')
          .replaceAll(' ', '-');
        const count = ids.get(slug) ?? 0;
        ids.set(slug, count + 1);
        const id = count === 0 ? slug : `${slug}-${count}`;
        return `<h${depth} id="${id}">${this.parser.parseInline(tokens)}</h${depth}>`;
      },
      link({ href, tokens }: Tokens.Link) {
        const content = this.parser.parseInline(tokens);
        if (href.startsWith('https:') || href.includes('#lesson='))
          return `<a href="${escaped(href)}" target="_blank" rel="noopener">${content}</a>`;
        const [file = '', anchor = ''] = href.split('#');
        const target = file === '' ? name : file.replace(/^.*\/handouts\/|\.md$/g, '');
        if (target.startsWith('lab0')) return `<a href="#0A">${content}</a>`;
        if (!names.includes(target)) return content;
        return `<a href="#" data-handout="${escaped(`${target}#${anchor}`)}">${content}</a>`;
      },
      table({ header, rows }: Tokens.Table) {
        const html = ({ tokens }: Tokens.TableCell): string => this.parser.parseInline(tokens);
        const isWide =
          header.length > MAX_COLUMNS ||
          rows.some((row) => row.map(({ text }) => text).join('').length > MAX_ROW_LENGTH);
        const heads = header.map((cell) => `<th>${html(cell)}</th>`).join('');
        const cells = (row: Tokens.TableCell[]): string =>
          row
            .map((cell, i) => `<td data-label="${escaped(header[i]!.text)}">${html(cell)}</td>`)
            .join('');
        // An empty first cell continues the one above it, which a stacked row cannot show.
        const firstCell = (i: number): Tokens.TableCell =>
          rows.slice(0, i + 1).findLast(([cell]) => cell!.text !== '')?.[0] ?? rows[i]![0]!;
        const body = rows
          .map((row, i) => `<tr>${cells(isWide ? row.with(0, firstCell(i)) : row)}</tr>`)
          .join('');
        const content = `<thead><tr>${heads}</tr></thead>${body}`;
        const table = `<table class="${isWide ? 'stacked' : ''}">${content}</table>`;
        return `<div class="scroll" tabindex="0">${table}</div>`;
      },
    },
  });
  const html = marked.parse(markdown, { async: false });
  // Code scrolls sideways, which must also be possible with the keyboard.
  return html.replaceAll('<pre>', '<pre tabindex="0">');
}

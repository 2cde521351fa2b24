/** Converts the handouts to HTML for the course page. */
import { Marked, type Tokens } from 'marked';
import { escaped } from '../../report/export/xml.ts';

/** Matches the list items that name the command for a lab, for which the page has a button. */
const RUN_ITEM = /^- \*\*Run:\*\*.*\n/gm;

const COMMANDS_NOTE =
  '<p class="aside">Commands in this text are for an exported project. ' +
  'Here, <b>Test</b> does what <code>grade --watch</code> does.</p>';

/** A table whose rows are longer than this is shown as a list, because the pane is narrow. */
const MAX_ROW_LENGTH = 130;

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
        const note = depth === 1 && markdown.includes('npx faultlab') ? COMMANDS_NOTE : '';
        return `<h${depth} id="${id}">${this.parser.parseInline(tokens)}</h${depth}>${note}`;
      },
      link({ href, tokens }: Tokens.Link) {
        const content = this.parser.parseInline(tokens);
        if (href.startsWith('https:'))
          return `<a href="${escaped(href)}" target="_blank" rel="noopener">${content}</a>`;
        const [file = '', anchor = ''] = href.split('#');
        const target = file === '' ? name : file.replace(/^.*\/handouts\/|\.md$/g, '');
        if (!names.includes(target)) return content;
        return `<a href="#" data-handout="${escaped(`${target}#${anchor}`)}">${content}</a>`;
      },
      table({ header, rows }: Tokens.Table) {
        const html = ({ tokens }: Tokens.TableCell): string => this.parser.parseInline(tokens);
        const isWide = rows.some(
          (row) => row.map(({ text }) => text).join('').length > MAX_ROW_LENGTH,
        );
        const heads = header.map((cell) => `<th>${html(cell)}</th>`).join('');
        const cells = (row: Tokens.TableCell[]): string =>
          row
            .map((cell, i) => `<td data-label="${escaped(header[i]!.text)}">${html(cell)}</td>`)
            .join('');
        const body = rows.map((row) => `<tr>${cells(row)}</tr>`).join('');
        const content = `<thead><tr>${heads}</tr></thead>${body}`;
        const table = `<table class="${isWide ? 'stacked' : ''}">${content}</table>`;
        return `<div class="scroll" tabindex="0">${table}</div>`;
      },
    },
  });
  const html = marked.parse(markdown.replaceAll(RUN_ITEM, ''), { async: false });
  // Code scrolls sideways, which must also be possible with the keyboard.
  return html.replaceAll('<pre>', '<pre tabindex="0">');
}

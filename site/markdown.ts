import { Marked, type Tokens } from 'marked';
import { escaped } from '../report/export/xml.ts';
import { Markup } from '../report/page/document.ts';

/** The HTML of a Markdown file, and the text of its first heading. */
export interface Rendered {
  readonly title: string;
  readonly body: Markup;
}

/** Inline code up to this length stays on one line. Longer code may wrap, so that tables fit. */
const MAX_UNBROKEN_CODE = 28;

/**
 * Converts Markdown to HTML.
 * @param hrefOf translates a link's target. If it returns undefined, the link becomes plain text
 */
export function renderMarkdown(text: string, hrefOf: (to: string) => string | undefined): Rendered {
  let title = '';
  const ids = new Set<string>();
  const marked = new Marked({
    renderer: {
      heading({ tokens, depth, text: plain }: Tokens.Heading) {
        if (title === '') title = plain;
        const id = anchorOf(plain);
        const own = ids.has(id) ? '' : ` id="${escaped(id)}"`;
        ids.add(id);
        return `<h${depth}${own}>${this.parser.parseInline(tokens)}</h${depth}>\n`;
      },
      link({ href, tokens }: Tokens.Link) {
        const content = this.parser.parseInline(tokens);
        const to = hrefOf(href);
        return to === undefined ? content : `<a href="${escaped(to)}">${content}</a>`;
      },
      image({ href, text: description }: Tokens.Image) {
        const src = /^https?:/.test(href) ? undefined : hrefOf(href);
        const alt = escaped(description);
        return src === undefined ? alt : `<img src="${escaped(src)}" alt="${alt}">`;
      },
      codespan({ text: code }: Tokens.Codespan) {
        const tag = code.length > MAX_UNBROKEN_CODE ? '<code class="long">' : '<code>';
        return `${tag}${escaped(code)}</code>`;
      },
      table(token: Tokens.Table) {
        const cell = (one: Tokens.TableCell, name: string): string =>
          `<${name}>${this.parser.parseInline(one.tokens)}</${name}>`;
        const head = token.header.map((one) => cell(one, 'th')).join('');
        const rows = token.rows.map((row) => row.map((one) => cell(one, 'td')).join(''));
        const body = rows.map((row) => `<tr>${row}</tr>`).join('\n');
        return `<div class="scroll" tabindex="0"><table><tr>${head}</tr>${body}</table></div>\n`;
      },
      // The docs contain no HTML, so anything that looks like a tag is escaped and shown as text.
      html: ({ text: markup }: Tokens.HTML | Tokens.Tag) => escaped(markup),
    },
  });
  const html = marked.parse(text, { async: false });
  return { title, body: new Markup(html) };
}

/** Returns the anchor that GitHub generates for a heading, so that links work in both places. */
export function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
}

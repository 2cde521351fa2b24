import { Marked, type Token, type Tokens } from 'marked';
import { escaped } from '../report/export/xml.ts';
import { Markup } from '../report/page/document.ts';

/** The HTML of a Markdown file, and the text of its first heading. */
export interface Rendered {
  readonly title: string;
  readonly body: Markup;
}

/** The place in the site that a link in a Markdown file leads to. */
export interface LinkTarget {
  readonly href: string;
  /** The title of the page. It replaces the link's text if that is a file name. */
  readonly title?: string;
  /** The address of the file, if it is an image. */
  readonly image?: string;
}

/** Inline code up to this length stays on one line. Longer code may wrap, so that tables fit. */
const MAX_UNBROKEN_CODE = 28;

/**
 * Converts Markdown to HTML.
 * @param targetOf translates a link's target. If it returns undefined, the link becomes plain text
 * @param inTables renders a word in a table that looks like the ID of a bug. Default: as text
 */
export function renderMarkdown(
  text: string,
  targetOf: (to: string) => LinkTarget | undefined,
  inTables: (id: string) => Markup | undefined = () => undefined,
): Rendered {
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
      link({ href, tokens, text: label }: Tokens.Link) {
        const content = this.parser.parseInline(tokens);
        const to = targetOf(href);
        if (to === undefined) return withPath(content, href);
        const shown = /^\S+\.md`?$/.test(label) && to.title ? escaped(to.title) : content;
        return `<a href="${escaped(to.href)}">${shown}</a>`;
      },
      image({ href, text: description }: Tokens.Image) {
        const src = targetOf(href)?.image;
        const alt = escaped(description);
        return src === undefined ? alt : `<img src="${escaped(src)}" alt="${alt}">`;
      },
      codespan({ text: code }: Tokens.Codespan) {
        const tag = code.length > MAX_UNBROKEN_CODE ? '<code class="long">' : '<code>';
        return `${tag}${escaped(code)}</code>`;
      },
      table(token: Tokens.Table) {
        const inline = (part: Token): string => {
          const markup = this.parser.parseInline([part]);
          if (part.type !== 'text') return markup;
          return markup.replaceAll(/\b[A-Z]+\d+\b/g, (id) => inTables(id)?.text ?? id);
        };
        const cell = (one: Tokens.TableCell, name: string): string =>
          `<${name}>${one.tokens.map(inline).join('')}</${name}>`;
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
  // Code scrolls sideways, which must also be possible with the keyboard.
  return { title, body: new Markup(html.replaceAll('<pre>', '<pre tabindex="0">')) };
}

/** Adds the path of a file that the site lacks to a link's text, so that readers can find it. */
function withPath(content: string, href: string): string {
  const file = escaped(href.replaceAll(/^(\.\.?\/)+|#.*/g, ''));
  return content.includes(file) ? content : `${content} (<code class="long">${file}</code>)`;
}

/** Returns the anchor that GitHub generates for a heading, so that links work in both places. */
export function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
}

import path from 'node:path/posix';
import { html } from '../report/page/document.ts';
import { layout } from './layout.ts';
import { renderMarkdown } from './markdown.ts';

/** A Markdown file of the manual. */
export interface Source {
  /** The path from the root of the project. */
  readonly file: string;
  readonly text: string;
}

/** Returns the path of the page for a Markdown file, such as `docs/faults.html`. */
function pathOf(file: string): string {
  if (file === 'README.md') return 'docs/index.html';
  return `docs/${path.basename(file, '.md').toLowerCase()}.html`;
}

/** Renders the manual, and returns each page by its path in the site. */
export function manual(sources: readonly Source[]): Map<string, string> {
  return new Map(
    sources.map(({ file, text }) => {
      const { title, body } = renderMarkdown(text, linkResolver(file, 'docs', sources));
      const contents = sources.map((other) => {
        const href = path.basename(pathOf(other.file));
        const current = other.file === file ? html` aria-current="page"` : '';
        return html`<li><a href="${href}" ${current}>${titleOf(other)}</a></li>`;
      });
      const page = html`<div class="manual">
        <article class="prose">${body}</article>
        <nav aria-label="Manual">
          <ul>
            ${contents}
          </ul>
        </nav>
      </div>`;
      return [pathOf(file), layout({ title: `${title} · Faultlab`, body: page, up: '../' })];
    }),
  );
}

/** Matches the path of an image in the docs. The site stores each image under the same path. */
export const IMAGE: RegExp = /^docs\/.+\.(png|svg)$/;

/**
 * Returns a function that translates a link in a Markdown file to a link in the site. It returns
 * undefined for a target that the site does not have, such as a source file.
 * @param folder the folder of the site that the rendered page is in
 */
export function linkResolver(
  from: string,
  folder: string,
  sources: readonly Source[],
): (href: string) => string | undefined {
  return (href) => {
    if (/^https?:/.test(href) || href.startsWith('#')) return href;
    const [relative = '', anchor] = href.split('#');
    const file = path.join(path.dirname(from), relative);
    if (IMAGE.test(file)) return path.relative(folder, file);
    if (!sources.some((source) => source.file === file)) return undefined;
    return path.relative(folder, pathOf(file)) + (anchor === undefined ? '' : `#${anchor}`);
  };
}

function titleOf({ text, file }: Source): string {
  return /^# (.+)$/m.exec(text)?.[1] ?? file;
}

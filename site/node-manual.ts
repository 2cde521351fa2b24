import path from 'node:path/posix';
import { html, type Markup } from '../report/page/document.ts';
import { labPacks } from '../scenarios/labs.ts';
import { layout, PLAY } from './layout.ts';
import { renderMarkdown, type LinkTarget } from './markdown.ts';

/** A Markdown file of the manual. */
export interface Source {
  /** The path from the root of the project. */
  readonly file: string;
  readonly text: string;
}

const inDocs = (...names: string[]): string[] => names.map((name) => `docs/${name}.md`);

const HANDOUTS = ['guide', ...labPacks.map(({ name }) => name)].map(
  (name) => `docs/handouts/${name}.md`,
);

/** The groups of the manual's pages. Each of the four kinds of reader starts with a guide. */
export const GROUPS: Readonly<Record<string, readonly string[]>> = {
  'Getting started': ['README.md', ...inDocs('installation', 'tutorial')],
  'Doing the labs in TypeScript': [...HANDOUTS, ...inDocs('grading', 'labs', 'from-go')],
  'Testing labs in Go': inDocs('go', 'go-grading', 'go-simulator', 'libraries'),
  'Testing your own protocol': inDocs(
    'testing',
    'api',
    'scenarios',
    'node',
    'systems',
    'defining-systems',
    'gallery',
    'checker',
    'consistency',
  ),
  Teaching: inDocs('teaching', 'playground', 'questions', 'known-bugs', 'figures', 'views'),
  Reference: inDocs(
    'commands',
    'debugging',
    'sweeps',
    'faults',
    'determinism',
    'metrics',
    'environment',
    'glossary',
  ),
  'The project': ['ARCHITECTURE.md', 'CONTRIBUTING.md', 'CHANGELOG.md'],
};

/** The group of a page that {@link GROUPS} does not list. */
const DEFAULT_GROUP = 'Reference';

/** Returns the path of the page for a Markdown file, such as `docs/faults.html`. */
function pathOf(file: string): string {
  if (file === 'README.md') return 'docs/index.html';
  return `docs/${path.basename(file, '.md').toLowerCase()}.html`;
}

/** Renders the manual, and returns each page by its path in the site. */
export function manual(sources: readonly Source[]): Map<string, string> {
  return new Map(
    sources.map(({ file, text }) => {
      const linked = HANDOUTS.includes(file) ? withLessonLinks(text) : text;
      const { title, body } = renderMarkdown(linked, linkResolver(file, 'docs', sources));
      const page = html`<div class="manual">
        <article class="prose">${body}</article>
        <nav aria-label="Manual">${contents(sources, file)}</nav>
      </div>`;
      const framed = { title: `${title} · Faultlab`, body: page, up: '../', current: 'Manual' };
      return [pathOf(file), layout(framed)];
    }),
  );
}

/** Turns the titles of lessons in a handout into links, which its copy in a project cannot have. */
function withLessonLinks(handout: string): string {
  return labPacks
    .flatMap(({ lessons = [] }) => lessons)
    .reduce(
      (text, { name, title }) => text.replaceAll(title, `[${title}](../../${PLAY}#lesson=${name})`),
      handout,
    );
}

function contents(sources: readonly Source[], current: string): Markup[] {
  const groupOf = (file: string): string =>
    Object.keys(GROUPS).find((group) => GROUPS[group]!.includes(file)) ?? DEFAULT_GROUP;
  return Object.keys(GROUPS).map((group) => {
    const items = sources
      .filter(({ file }) => groupOf(file) === group)
      .map((source) => {
        const mark = source.file === current ? html`aria-current="page"` : '';
        const href = path.basename(pathOf(source.file));
        return html`<li><a href="${href}" ${mark}>${titleOf(source)}</a></li>`;
      });
    return html`<h2 class="eyebrow">${group}</h2>
      <ul>
        ${items}
      </ul>`;
  });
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
): (href: string) => LinkTarget | undefined {
  return (href) => {
    if (/^https?:/.test(href) || href.startsWith('#')) return { href };
    const [relative = '', anchor] = href.split('#');
    const file = path.join(path.dirname(from), relative);
    const to = (page: string): string => path.relative(folder, page);
    if (file === PLAY) return { href: `${to(PLAY)}#${anchor}` };
    const [, chart] = /^docs\/charts\/(.+)\.svg$/.exec(file) ?? [];
    if (chart !== undefined) return { href: `${to('figures.html')}#${chart}`, image: to(file) };
    if (IMAGE.test(file)) return { href: to(file), image: to(file) };
    if (file === 'systems/README.md') {
      return { href: `${to('index.html')}#systems`, title: 'The systems' };
    }
    const [, system] = /^systems\/([\w-]+)\/README\.md$/.exec(file) ?? [];
    if (system !== undefined) return { href: to(`systems/${system}.html`) };
    const source = sources.find((each) => each.file === file);
    const fragment = anchor === undefined ? '' : `#${anchor}`;
    return source && { href: to(pathOf(file)) + fragment, title: titleOf(source) };
  };
}

function titleOf({ text, file }: Source): string {
  return file === 'README.md' ? 'Overview' : (/^# (.+)$/m.exec(text)?.[1] ?? file);
}

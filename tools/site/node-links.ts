/** Maps the project's files to pages of the site, and translates the links between them. */
import path from 'node:path/posix';
import type { SiteOptions } from './page.ts';

/** The files whose pages are not named after them. */
const RENAMED: Readonly<Record<string, string>> = {
  'README.md': 'index.md',
  'docs/README.md': 'docs/index.md',
  'docs/api.md': 'api/index.md',
  'tools/bench/README.md': 'docs/benchmarks.md',
  'porcupine-ts/README.md': 'docs/porcupine-ts.md',
  'systems/CONTRIBUTING.md': 'docs/add-a-system.md',
  'systems/README.md': 'systems/index.md',
};

/** Matches the path of an image in the docs. The site stores each image under the same path. */
export const IMAGE: RegExp = /^docs\/.+\.(png|svg)$/;

/** Returns the path of a file's page, such as `docs/faults.md`, or undefined if it has none. */
export function pageOf(file: string): string | undefined {
  if (file in RENAMED) return RENAMED[file];
  if (/^(docs\/.+|ARCHITECTURE|CONTRIBUTING|CHANGELOG)\.md$/.test(file))
    return `docs/${path.basename(file).toLowerCase()}`;
  const [, system] = /^systems\/([\w-]+)\/README\.md$/.exec(file) ?? [];
  return system === undefined ? undefined : `systems/${system}.md`;
}

export interface LinkContext extends SiteOptions {
  /** Returns the first heading of a Markdown file. */
  titleOf(file: string): string;
  /** Adds a page that shows an example, and returns its path. Returns undefined for a folder. */
  addExample(file: string): string | undefined;
}

/** Matches a block or span of code, which stays unchanged, or else a link or an image. */
const CODE_OR_LINK = /^```[^]*?^```$|`[^`\n]*`|(!?)\[((?:`[^`]*`|[^\]`])*)\]\(([^)\s]+)\)/gm;

/**
 * Translates the links in a Markdown file for its page in the site. A link to a file that the site
 * lacks leads to the repository, or else becomes the file's path.
 */
export function withSiteLinks(file: string, text: string, context: LinkContext): string {
  const folder = path.dirname(pageOf(file)!);
  return text.replaceAll(CODE_OR_LINK, (all, bang: string, label: string, href?: string) => {
    if (href === undefined || /^(https?:|#)/.test(href)) return all;
    const [relative = '', anchor] = href.split('#');
    const target = path.join(path.dirname(file), relative);
    const fragment = anchor === undefined ? '' : `#${anchor}`;
    const address = bang === '' ? addressOf(target, label, context) : target;
    if (address !== undefined) {
      const isFileName = pageOf(target) !== undefined && /^\S+\.md`?$/.test(label);
      const shown = isFileName ? context.titleOf(target) : label;
      return `${bang}[${shown}](${path.relative(folder, address)}${fragment})`;
    }
    if (context.repository !== undefined)
      return `[${label}](${context.repository}/blob/HEAD/${target}${fragment})`;
    return label.includes(target) ? label : `${label} (\`${target}\`)`;
  });
}

function addressOf(file: string, label: string, context: LinkContext): string | undefined {
  const [, chart] = /^docs\/charts\/(.+)\.svg$/.exec(file) ?? [];
  if (chart !== undefined) return `figures.md#${chart}`;
  if (file.startsWith('examples/')) return context.addExample(file);
  const exported =
    file === 'docs/api.md' && context.api.find(({ name }) => label === `\`${name}\``);
  return exported ? exported.url : pageOf(file);
}

/** Collects the Markdown pages of the site, from the manual and from the systems. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path/posix';
import type { Pack } from '../../framework/pack/pack.ts';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { packs } from '../../scenarios/catalogue.ts';
import { labPacks } from '../../scenarios/labs.ts';
import { figuresPage } from './figures.ts';
import { frontPage } from './front-page.ts';
import { IMAGE, pageOf, withSiteLinks, type LinkContext } from './node-links.ts';
import { measuredFigures } from './node-figures.ts';
import { sketchOf } from './node-sketches.ts';
import { PLAY } from '../../framework/report/page/site-links.ts';
import { frame, type SiteOptions } from './page.ts';
import { splitReadme, type ReadmeParts } from './readme-parts.ts';
import type { RunSketch } from './run-picture.ts';
import { systemPage } from './system-page.ts';
import { systemsPage } from './systems-page.ts';

/** The list of the manual's pages, from which the sidebar is generated. */
const CONTENTS = 'docs/README.md';

const read = (file: string): string => readFileSync(packageFile(file), 'utf8');

/** Returns the Markdown of every page except those of the API's modules, by path. */
export async function pages(options: SiteOptions): Promise<ReadonlyMap<string, string>> {
  const files = new Map<string, string>();
  const context: LinkContext = {
    ...options,
    titleOf: (file) => /^# (.+)$/m.exec(read(file))?.[1] ?? file,
    addExample(file) {
      if (!statSync(packageFile(file)).isFile()) return undefined;
      const code = `\`\`\`\`${path.extname(file).slice(1) || 'sh'}\n${read(file)}\`\`\`\``;
      files.set(`${file}.md`, `---\nsearch: false\naside: false\n---\n# ${file}\n${code}\n`);
      return `${file}.md`;
    },
  };
  const listed = contents().flatMap((group) => group.pages.map(({ file }) => file));
  for (const file of [CONTENTS, 'porcupine-ts/README.md', ...listed])
    files.set(
      pageOf(file)!,
      withAdditions(file, withSiteLinks(file, read(file), context), options),
    );
  const sketches = new Map<Pack, RunSketch | undefined>();
  // oxlint-disable-next-line no-await-in-loop -- only one simulation can run at a time
  for (const pack of packs) sketches.set(pack, await sketchOf(pack));
  const figures = measuredFigures();
  for (const pack of packs) {
    const own = figures.filter((figure) => figure.pack === pack);
    files.set(`systems/${pack.name}.md`, systemPage(pack, readmeOf(pack, context), own));
  }
  // Tests compare the README's samples with the commands' output and with the examples.
  const samples = read('README.md')
    .split(/^(?=## )/m)
    .filter((section) => /^## (Run an|Write a|Replay a|How well) /.test(section))
    .join('');
  return files
    .set('index.md', frontPage(withSiteLinks('README.md', samples, context), options))
    .set('systems/index.md', systemsPage(sketches))
    .set('figures.md', figuresPage(figures));
}

/** A heading of the manual's contents, with the pages below it. */
export interface PageGroup {
  readonly title: string;
  readonly pages: readonly { readonly title: string; readonly file: string }[];
}

export function contents(): PageGroup[] {
  return Array.from(read(CONTENTS).matchAll(/^## (.+)\n((?:- .+\n)+)/gm), ([, title, items]) => ({
    title: title!,
    pages: Array.from(items!.matchAll(/\[(.+)\]\((.+)\)/g), ([, label, href]) => ({
      title: label!,
      file: path.join('docs', href!),
    })),
  }));
}

/** Adds the links and frames whose targets exist only in the site. */
function withAdditions(file: string, text: string, { tarball, api }: SiteOptions): string {
  if (file.startsWith('docs/handouts/')) {
    return labPacks
      .flatMap(({ lessons = [] }) => lessons)
      .reduce(
        (all, { name, title }) => all.replaceAll(title, `[$&](../${PLAY}#lesson=${name})`),
        text,
      );
  }
  if (file === 'docs/gallery.md') {
    const example = frame('../runs/redlock-restart.html', "The shrunk run of Redlock's bug");
    return text
      .replaceAll(
        /^Code: .*\/([\w-]+)\.scenario\.ts/gm,
        '**[Open the shrunk run in the viewer](../runs/$1.html)**\n\n$&',
      )
      .replace('\n## ', `\nThis is [Redlock's bug](#redlock-after-a-restart):\n${example}$&`);
  }
  if (file === 'docs/api.md') {
    return text.replaceAll(/`([\w/-]+)`/g, (code, name) => {
      const url = api.find((one) => one.name === name)?.url;
      return url === undefined ? code : `[${code}](../${url})`;
    });
  }
  return text
    .replace(
      'Create it by running',
      `<a href="../${tarball}" download>Download it</a>, or create it by running`,
    )
    .replace("site's page **Check a history**", 'page [Check a history](../check.html)')
    .replace("site's page **Figures**", 'page [Figures](../figures.md)')
    .replaceAll('faultlab-VERSION.tgz', tarball);
}

/** Returns the images of the manual, by path. */
export function images(): ReadonlyMap<string, Buffer> {
  const files = readdirSync(packageFile('docs'), { recursive: true, encoding: 'utf8' })
    .map((name) => `docs/${name.replaceAll('\\', '/')}`)
    .filter((file) => IMAGE.test(file));
  return new Map(files.map((file) => [file, readFileSync(packageFile(file))]));
}

/** Returns the README and the details in a system's folder, or undefined if it has none. */
function readmeOf(pack: Pack, context: LinkContext): ReadmeParts | undefined {
  const folder = path.dirname(pack.file ?? '');
  const file = `${folder}/README.md`;
  if (!existsSync(packageFile(file))) return undefined;
  const details = `${folder}/DETAILS.md`;
  const parts = splitReadme(read(file), existsSync(packageFile(details)) ? read(details) : '');
  const linked = (text: string): string => withSiteLinks(file, text, context);
  return {
    introduction: linked(parts.introduction),
    figures: linked(parts.figures),
    rest: linked(parts.rest),
  };
}

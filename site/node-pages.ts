import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { packageFile } from '../harness/user-code/node-user-code.ts';
import type { Figure } from '../harness/define/figure.ts';
import type { Pack } from '../harness/define/pack.ts';
import type { MeasuredCurve } from '../report/figure/measured.ts';
import { figureSvg } from '../report/figure/svg.ts';
import { Markup } from '../report/page/document.ts';
import { packs } from '../scenarios/catalogue.ts';
import { frontPage } from './front-page.ts';
import { manual, type Source } from './node-manual.ts';
import { rendered } from './markdown.ts';
import { systemPage } from './system-page.ts';

/** The pages that the manual lists first, in the order in which a new user needs them. */
const FIRST_PAGES = [
  'README.md',
  'docs/tutorial.md',
  'docs/go.md',
  'docs/commands.md',
  'docs/glossary.md',
];

/** The pages about the project itself, which the manual lists last. */
const LAST_PAGES = ['ARCHITECTURE.md', 'CONTRIBUTING.md', 'CHANGELOG.md'];

/** All pages of the site that are there to be read, by their place. */
export function pages(): ReadonlyMap<string, string> {
  const files = new Map([['index.html', frontPage(packs)], ...manual(manualSources())]);
  for (const pack of packs) {
    const readme = readmeOf(path.dirname(pack.file ?? ''));
    files.set(`systems/${pack.name}.html`, systemPage(pack, readme, plotsOf(pack)));
  }
  return files;
}

/** The figures of a system, as `npx faultlab figure NAME --json` has measured them. */
function plotsOf({ name: pack, figures = [] }: Pack): ReadonlyMap<Figure, Markup> {
  return new Map(
    figures.flatMap((figure): [Figure, Markup][] => {
      const file = packageFile(`docs/figures/${pack}-${figure.name}.json`);
      if (!existsSync(file)) return [];
      const { curves } = JSON.parse(readFileSync(file, 'utf8')) as Measured;
      return [[figure, new Markup(figureSvg(figure, curves))]];
    }),
  );
}

interface Measured {
  readonly curves: readonly MeasuredCurve[];
}

function manualSources(): Source[] {
  const docs = readdirSync(packageFile('docs')).filter((name) => name.endsWith('.md'));
  const files = new Set([...FIRST_PAGES, ...docs.map((name) => `docs/${name}`), ...LAST_PAGES]);
  return [...files].map(source);
}

function source(file: string): Source {
  return { file, text: readFileSync(packageFile(file), 'utf8') };
}

/** The page beside the code of a system, without its title. */
function readmeOf(folder: string): Markup | undefined {
  const file = `${folder}/README.md`;
  if (!existsSync(packageFile(file))) return undefined;
  return rendered(source(file).text.replace(/^# .+$/m, ''), () => undefined).body;
}

/**
 * Writes the site as static files for any web server. They load nothing from other hosts.
 * Usage: `npm run site -- [FOLDER] [OPTIONS]`. The default folder is `.faultlab/site`.
 * - `--base /PATH/` is the path under which the site is served. Default: `/`.
 * - `--repository URL` adds links to the repository's web pages.
 * - `--no-api` leaves out the generated API reference.
 * - `--no-course` leaves out the page on which students can do the labs.
 *
 * This folder generates Markdown, and VitePress, which is configured in `render/`, renders it.
 */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { copyPath } from '../../framework/common/node-copy.ts';
import { VERSION } from '../../framework/common/version.ts';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { checkerPage, playgroundFiles } from '../../framework/report/page/node-html-page.ts';
import { SITE_LINKS, type SiteLinks } from '../../framework/report/page/site-links.ts';
import { TOKENS } from '../../framework/report/page/tokens.ts';
import { writeIde } from '../ide/node-build.ts';
import { pageOf } from './node-links.ts';
import { contents, images, pages } from './node-pages.ts';
import { viewedRuns } from './node-runs.ts';
import { PLAY } from '../../framework/report/page/site-links.ts';
import { CHECK, FIRST_SYSTEM, type ApiName, type SiteOptions } from './page.ts';

const { values, positionals } = parseArgs({
  options: {
    base: { type: 'string', default: '/' },
    repository: { type: 'string' },
    'no-api': { type: 'boolean', default: false },
    'no-course': { type: 'boolean', default: false },
  },
  allowPositionals: true,
});
if (values.repository !== undefined && !/^https?:\/\/\S+$/.test(values.repository))
  throw new Error(`--repository: expected an https address, got "${values.repository}"`);
const out = path.resolve(positionals[0] ?? path.join('.faultlab', 'site'));
const repository = values.repository?.replace(/(\.git)?\/?$/, '');
const links: SiteLinks = [
  ...SITE_LINKS,
  ...(values['no-course'] ? [] : [['Labs', 'course/index.html'] as const]),
  ...(repository === undefined ? [] : [['Source', repository] as const]),
];

/** Runs a Node.js script in the root of the project, and returns its output. */
async function node(script: string, ...args: string[]): Promise<string> {
  const command = [path.resolve(packageFile('.'), script), ...args];
  return (await promisify(execFile)(process.execPath, command, { cwd: packageFile('.') })).stdout;
}

function writeFiles(folder: string, files: Iterable<readonly [string, string | Buffer]>): void {
  for (const [name, content] of files) {
    const file = path.join(folder, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, content);
  }
}

/** Writes the Markdown of the API reference, and returns its names. */
async function writeApi(folder: string): Promise<ApiName[]> {
  await node('tools/site/render/api.mjs', folder);
  return JSON.parse(readFileSync(path.join(folder, 'names.json'), 'utf8')) as ApiName[];
}

/** Writes the pages that VitePress renders. `work` is an empty folder for its input and output. */
async function writeManual(work: string): Promise<void> {
  const source = path.join(work, 'pages');
  const options: SiteOptions = {
    tarball: `faultlab-${VERSION}.tgz`,
    repository,
    hasCourse: !values['no-course'],
    api: values['no-api'] ? [] : await writeApi(path.join(source, 'api')),
  };
  const settings = {
    ...options,
    base: path.posix.join('/', values.base, '/'),
    links: links.slice(1),
    tokens: TOKENS,
    contents: contents().map(({ title, pages: items }) => ({
      text: title,
      items: items.map(({ title: text, file }) => ({ text, link: `/${pageOf(file)}` })),
    })),
  };
  writeFiles(source, await pages(options));
  writeFiles(work, [['settings.json', JSON.stringify(settings)]]);
  process.env['FAULTLAB_SITE_WORK'] = work;
  await node(
    'tools/site/render/node_modules/vitepress/bin/vitepress.js',
    'build',
    'tools/site/render',
  );
  // VitePress empties its output folder, so it must not write to a folder that the user names.
  copyPath(path.join(work, 'built'), out);
  writeFiles(out, images());
}

/** Writes the package, and the pages that run Faultlab's own code. */
async function writeProduct(): Promise<void> {
  for (const [page, run] of viewedRuns()) {
    const file = path.join(out, page);
    // oxlint-disable-next-line no-await-in-loop -- the manual is built on another core meanwhile
    const json = await node('cli/faultlab.js', 'view', ...run, '--out', file, '--json');
    if ((JSON.parse(json) as { verdict: string }).verdict !== 'violation')
      throw new Error(`${run.join(' ')} no longer fails; save a new failure in its place`);
  }
  const npm = process.env['npm_execpath'];
  if (npm === undefined) throw new Error('Start this script with "npm run site".');
  await node(npm, 'pack', '--ignore-scripts', '--silent', '--pack-destination', out);
  const { scripts, page } = playgroundFiles('Playground · Faultlab', FIRST_SYSTEM);
  const checker = checkerPage('Check a history · Faultlab', links);
  writeFiles(out, [...scripts, [PLAY, page], [CHECK, checker]]);
  if (!values['no-course']) await writeIde(out);
}

mkdirSync(path.join(out, 'runs'), { recursive: true });
// The pages must be inside `tools/site/render/`, so that the bundler finds Vue from them.
const work = mkdtempSync(packageFile('tools/site/render/dist-'));
const results = await Promise.allSettled([writeManual(work), writeProduct()]);
rmSync(work, { recursive: true, force: true });
for (const result of results) if (result.status === 'rejected') throw result.reason;
process.stdout.write(`${path.join(out, 'index.html')}\n`);

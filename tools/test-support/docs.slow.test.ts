/** Checks the documentation's links, paths and counts against the project. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import picomatch from 'picomatch';
import { describe, expect, test } from 'vitest';
import { folders } from '../../cli/folders.mjs';
import { Registry } from '../../framework/pack/registry.ts';
import { packs } from '../../scenarios/catalogue.ts';

const root = path.join(import.meta.dirname, '../..');

function filesOf(folder: string, recursive: boolean): string[] {
  return readdirSync(path.join(root, folder), { recursive, encoding: 'utf8' })
    .map((name) => path.posix.join(folder, name.replaceAll('\\', '/')))
    .filter((name) => !/(^|\/)(node_modules|dist)\//.test(name));
}

const files = [
  ...filesOf('.', false),
  ...[...folders(), 'docs']
    .filter((folder) => existsSync(path.join(root, folder)))
    .flatMap((folder) => filesOf(folder, true)),
];
const pages = files.filter((name) => name.endsWith('.md'));
const read = (file: string): string => readFileSync(path.join(root, file), 'utf8');
const withoutCode = (text: string): string => text.replaceAll(/^```[^]*?^```$/gm, '');

/** Returns the anchors that GitHub generates for the headings of a page. */
function anchorsOf(text: string): string[] {
  const headings = withoutCode(text).matchAll(/^#+ (.+)$/gm);
  return Array.from(headings, ([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

/** Returns a page's links to project files, except the placeholders in skeletons. */
function linksOf(page: string): { page: string; file: string; anchor: string | undefined }[] {
  return Array.from(withoutCode(read(page)).matchAll(/\]\(([^)\s]+)\)/g), ([, to = '']) => to)
    .filter((to) => !/^https?:|^\{\{/.test(to))
    .map((to) => {
      const [file = '', anchor] = to.split('#');
      const target = file === '' ? page : path.posix.join(path.posix.dirname(page), file);
      return { page, file: target, anchor };
    });
}

/** Returns the links whose file or heading does not exist. */
function deadLinks(page: string): unknown[] {
  return linksOf(page).filter(({ file, anchor }) => {
    if (!existsSync(path.join(root, file))) return true;
    return anchor !== undefined && !anchorsOf(read(file)).includes(anchor);
  });
}

const topFolders = new Set([...folders(), 'docs'].map((folder) => folder.split('/')[0]));

/** Returns the paths in code spans that start with a project folder but do not exist. */
function deadPaths(page: string): string[] {
  const spans = withoutCode(read(page)).matchAll(/`([\w-]+)(\/[\w./-]*)`/g);
  return Array.from(spans, ([, folder = '', rest = '']) => ({ folder, name: folder + rest }))
    .filter(({ folder, name }) => topFolders.has(folder) && /\.\w+$|\/$/.test(name))
    .map(({ name }) => name)
    .filter((name) => !existsSync(path.join(root, name)));
}

describe.each(pages)('%s', (page) => {
  test('has no broken links', () => expect(deadLinks(page)).toEqual([]));
  test('mentions only files that exist', () => expect(deadPaths(page)).toEqual([]));
});

test('published pages link only to published files', () => {
  const { files: packed } = JSON.parse(read('package.json')) as { files: string[] };
  const patterns = packed.filter((name) => !name.startsWith('!'));
  const isPacked = picomatch(patterns.flatMap((name) => [name, `${name}/**`]));
  const links = pages.filter((page) => isPacked(page)).flatMap(linksOf);
  expect(links.length).toBeGreaterThan(50);
  expect(links.filter(({ file }) => !isPacked(file))).toEqual([]);
});

test('ARCHITECTURE.md describes every folder', () => {
  const text = read('ARCHITECTURE.md');
  const present = folders().filter((folder) => existsSync(path.join(root, folder)));
  // The row of a package of the framework starts with a link to its README.
  const hasRow = (folder: string): boolean =>
    text.includes(`\n| \`${folder}/\` |`) || text.includes(`/\`](${folder}/README.md) |`);
  expect(present.filter((folder) => !hasRow(folder))).toEqual([]);
});

test('the contents of the manual list every page', () => {
  const listed = linksOf('docs/README.md').map(({ file }) => file);
  const others = pages.filter(
    (page) => /^(docs\/|[^/]+$)/.test(page) && !page.endsWith('README.md'),
  );
  expect(others.filter((page) => !listed.includes(page))).toEqual([]);
});

test('messages and comments mention only pages that exist', () => {
  // The site has more pages than the manual, and its own test checks the links to them.
  const sources = files.filter((name) => /^(?!tools\/(site|ide)\/).*\.(tsx?|mjs)$/.test(name));
  const pattern = /\bdocs\/[\w-]+\.md\b|\b[\w-]+\.md(?= §)/g;
  const named = sources.flatMap((name) => read(name).match(pattern) ?? []);
  expect(named.length).toBeGreaterThan(10);
  expect([...new Set(named)].filter((name) => !files.includes(name))).toEqual([]);
});

test('docs/figures/ has measurements for every figure, so that the site can plot it', () => {
  const expected = packs.flatMap(({ name, figures = [] }) =>
    figures.map((figure) => `docs/figures/${name}-${figure.name}.json`),
  );
  expect(filesOf('docs/figures', false).toSorted()).toEqual(expected.toSorted());
});

test('docs/known-bugs.md gives the current number of bugs in the labs', () => {
  const count = new Registry(packs).bugs.filter(({ lab }) => lab !== undefined).length;
  expect(read('docs/known-bugs.md')).toContain(`${count} are in the five labs`);
});

describe.each(packs.filter(({ lab }) => lab !== undefined))('the handout of $name', (pack) => {
  const text = read(`docs/handouts/${pack.name}.md`);

  test.each(pack.labParts!)('has the section and the command of part $name', (part) => {
    const [file, anchor] = part.handout.split('#');
    expect(file).toBe(`handouts/${pack.name}.md`);
    if (anchor !== undefined) expect(anchorsOf(text)).toContain(anchor);
    expect(text).toContain(`--lab ${part.name}\``);
  });

  test('names every lesson, and only tests that exist', () => {
    for (const { title } of pack.lessons ?? []) expect(text).toContain(title);
    const named = text.match(/(?<=`)(Test\w+|(?!faultlab)\w+\/[\w-]+)(?=`)/g)!;
    const known = pack.scenarios.flatMap((scenario) => [scenario.name, scenario.test]);
    expect(named.filter((name) => !known.includes(name))).toEqual([]);
  });
});

test('anchorsOf generates the same anchors as GitHub', () => {
  expect(anchorsOf('# Lab 3\n## `a` of b, c\n```\n# no\n```\n')).toEqual(['lab-3', 'a-of-b-c']);
});

import path from 'node:path/posix';
import { expect, test } from 'vitest';
import { TOPICS } from '../../framework/report/page/playground-config.ts';
import { packs } from '../../scenarios/catalogue.ts';
import { withSiteLinks } from './node-links.ts';
import { images, pages } from './node-pages.ts';
import { viewedRuns } from './node-runs.ts';
import { PLAY } from '../../framework/report/page/site-links.ts';
import { CHECK } from './page.ts';

const options = { tarball: 'faultlab.tgz', hasCourse: false, api: [] };
const files = await pages(options);

test('every link and frame has a target', () => {
  const others = new Set([CHECK, options.tarball, ...images().keys(), ...viewedRuns().keys()]);
  const links = [...files].flatMap(([from, text]) => {
    const prose = text.replaceAll(/^(`{3,})[^]*?^\1$/gm, '');
    const found = prose.matchAll(/(?<= (?:href|src)=")[^"]+|(?<=\]\()[^)\s]+/g);
    return Array.from(found, ([to]) => ({ from, to }));
  });
  const dead = links.filter(({ from, to }) => {
    if (/^(https?:|#)/.test(to)) return false;
    const [file = '', anchor = ''] = to.split(/[#&]/);
    const target = path.join(path.dirname(from), file);
    if (target === PLAY) return !isAddress(anchor);
    return !others.has(target) && !files.has(target.replace(/\.html$/, '.md'));
  });
  expect(dead).toEqual([]);
  expect(links.length).toBeGreaterThan(300);
});

function isAddress(address: string): boolean {
  if (address === '') return true;
  const [kind, name] = address.split('=');
  return packs.some(({ name: pack, lessons = [], bugs, scenarios }) => {
    if (kind === 'lesson') return lessons.some((lesson) => lesson.name === name);
    if (kind === 'system') return pack === name;
    if (kind === 'challenge') return lessons.some((one) => one.name === name && one.challenge);
    if (kind === 'bug') return bugs.some(({ id }) => id === name);
    return kind === 'scenario' && scenarios.some((scenario) => scenario.name === name);
  });
}

test.each([
  ['[faults.md](faults.md#kinds)', undefined, '[Title](faults.md#kinds)'],
  ['`[a](b.md)`', undefined, '`[a](b.md)`'],
  ['[the kernel](../sim/a.ts)', undefined, 'the kernel (`sim/a.ts`)'],
  ['[the kernel](../sim/a.ts)', 'https://r', '[the kernel](https://r/blob/HEAD/sim/a.ts)'],
])('translates %s, with the repository %s', (link, repository, expected) => {
  const context = { ...options, repository, titleOf: () => 'Title', addExample: () => undefined };
  expect(withSiteLinks('docs/go.md', link, context)).toBe(expected);
});

test('the site offers the package, and a run for each bug of the gallery', () => {
  expect(files.get('docs/installation.md')).toContain('<a href="../faultlab.tgz" download>');
  const runs = files.get('docs/gallery.md')!.match(/\]\(\.\.\/runs\//g)!;
  expect(runs).toHaveLength(viewedRuns().size - 1);
});

test('every system is listed with a sentence, and with a picture if it has a lesson', () => {
  const list = files.get('systems/index.md')!;
  expect(packs.filter(({ topic = '' }) => !TOPICS.includes(topic))).toEqual([]);
  expect(packs.filter(({ summary = '' }) => !/^[A-Z][^.]+\.$/.test(summary))).toEqual([]);
  const pictures = list.match(/<svg class="run-picture"[^]*?<\/svg>/g)!;
  expect(new Set(pictures).size).toBe(packs.filter(({ lessons }) => lessons?.length).length);
});

test('every figure says what to learn from it, and its panels name its curves', () => {
  for (const { takeaway, panels = [], curves } of packs.flatMap(({ figures = [] }) => figures)) {
    expect(takeaway).toMatch(/^[A-Z].+\.$/);
    const names = curves.map(({ name }) => name);
    expect(names).toEqual(expect.arrayContaining(panels.flatMap((panel) => panel.curves)));
  }
});

import path from 'node:path/posix';
import { expect, test } from 'vitest';
import { packs } from '../scenarios/catalogue.ts';
import { CHECK, PLAY } from './layout.ts';
import { renderMarkdown } from './markdown.ts';
import { images, pages } from './node-pages.ts';

const files = pages();
const imageFiles = images();

/** The targets of all links, frames and images. */
const links = [...files].flatMap(([from, text]) =>
  Array.from(text.matchAll(/ (?:href|src)="([^"]+)"/g), ([, to = '']) => ({ from, to })),
);

test('every link has a target', () => {
  const dead = links.filter(({ from, to }) => {
    if (/^https?:/.test(to)) return false;
    const [file = '', anchor = ''] = to.split('#');
    const target = file === '' ? from : path.join(path.dirname(from), file);
    if (target === PLAY) return !isAddress(decodeURIComponent(anchor));
    if (target === CHECK || imageFiles.has(target)) return false;
    const text = files.get(target);
    return text === undefined || (anchor !== '' && !text.includes(` id="${anchor}"`));
  });
  expect(dead).toEqual([]);
  expect(links.length).toBeGreaterThan(300);
});

function isAddress(address: string): boolean {
  if (address === '') return true;
  const [kind, name] = address.split('=');
  return packs.some(({ name: pack, lessons = [], specimens, scenarios }) => {
    if (kind === 'lesson') return lessons.some((lesson) => lesson.name === name);
    if (kind === 'system') return pack === name;
    if (kind === 'challenge') return lessons.some((one) => one.name === name && one.challenge);
    if (kind === 'bug') return specimens.some(({ id }) => id === name);
    return kind === 'scenario' && scenarios.some((scenario) => scenario.name === name);
  });
}

test('no page runs a script or loads anything from another host', () => {
  for (const text of files.values()) {
    expect(text).not.toMatch(/<script|<link|src="http|url\(/);
    expect(text).toContain('Content-Security-Policy');
  }
});

test('HTML in Markdown is escaped', () => {
  const { body, title } = renderMarkdown(
    '# A `<b>`\n\nx <script>alert(1)</script> [y](z.md)\n',
    () => 'q',
  );
  expect(title).toBe('A `<b>`');
  expect(body.text).toContain('x &lt;script&gt;alert(1)&lt;/script&gt; <a href="q">y</a>');
  expect(body.text).not.toContain('<b>');
});

/** Bounds the sizes of the playground's downloads, in bytes after gzip. */
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { isPlayable } from '../../framework/loader/live/playground-spec.ts';
import { playgroundFiles } from '../../framework/report/page/node-html-page.ts';
import { CORE_SCRIPT } from '../../framework/report/page/playground-config.ts';
import { packs } from '../../scenarios/catalogue.ts';
import { FIRST_SYSTEM } from './page.ts';

/**
 * The size limit for the page and the core script (simulator and checker), which every visitor
 * loads.
 */
const MAX_FIRST_DOWNLOAD = 400_000;
/** The size limit for the script of one system, including the protocols that it builds on. */
const MAX_SYSTEM = 130_000;

const { page, scripts } = playgroundFiles('Playground', FIRST_SYSTEM);
const scriptOf = (name: string): string => scripts.get(`scripts/${name}.js`)!;

test('the first download is small, and contains no system', () => {
  const first = page + scriptOf(CORE_SCRIPT);
  const names = packs.flatMap(({ scenarios }) => scenarios.map(({ name }) => name));
  expect(names.filter((name) => first.includes(`\`${name}\``))).toEqual([]);
  expect(gzipSync(first).length).toBeLessThan(MAX_FIRST_DOWNLOAD);
});

test.each(packs.filter(isPlayable))('the script of $name is small', ({ name }) => {
  expect(gzipSync(scriptOf(name)).length).toBeLessThan(MAX_SYSTEM);
});

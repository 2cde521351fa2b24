/** Opens the pages of the built site. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { packageFile } from '../harness/files/node-package-file.ts';
import { packs } from '../scenarios/catalogue.ts';
import { problemsIn } from './testing/node-axe.ts';
import { describePages, TIMEOUT_MS } from './testing/node-pages.ts';

describePages('the site', (pages) => {
  let folder: string;
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'faultlab-site-'));
    execFileSync(process.execPath, [
      packageFile('dist/site/node-main.js'),
      folder,
      '--no-api',
      '--no-course',
    ]);
  }, TIMEOUT_MS);
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  test('starts with a running Raft cluster, and loads no other system', async () => {
    const page = await pages.open(join(folder, 'check.html'), { isAnimated: true });
    const urls: string[] = [];
    page.on('request', (request) => urls.push(request.url()));
    await page.getByRole('link', { name: 'Faultlab', exact: true }).click();
    await page
      .frameLocator('iframe')
      .getByRole('button', { name: /leader, term 1/ })
      .waitFor();
    const files = urls.filter((url) => !url.startsWith('blob:')).map((url) => new URL(url));
    expect(new Set(files.map(({ protocol }) => protocol))).toEqual(new Set(['file:']));
    const names = files.map(({ pathname }) => basename(pathname));
    expect(names.toSorted()).toEqual(['core.js', 'index.html', 'lab3-raft.js', 'play.html']);
    await page.mouse.move(700, 450);
    await page.mouse.wheel(0, 300);
    await expect.poll(() => page.evaluate(() => scrollY)).toBeGreaterThan(0);
  });

  test('searches the manual, and keeps the query when the reader comes back', async () => {
    const page = await pages.open(join(folder, 'search.html'));
    await page.getByRole('searchbox').fill('exit codes');
    await page.getByRole('link', { name: 'Sweeps › Exit codes' }).click();
    await page.waitForURL(/sweeps\.html#exit-codes$/);
    await page.goBack();
    await page.getByRole('link', { name: 'Sweeps › Exit codes' }).waitFor();
    expect(await problemsIn(page)).toEqual([]);
  });

  test('loads the timeline when it is opened', async () => {
    const page = await pages.open(`${join(folder, 'play.html')}#system=raft&t=600`);
    await page.getByRole('button', { name: 'Timeline', exact: true }).click();
    await page.locator('canvas.diagram').waitFor();
    expect(await page.locator('.clock').innerText()).toBe('600.0 ms');
  });

  test.each([1440, 390])('draws every figure at a readable size at %i px', async (width) => {
    const page = await pages.open(join(folder, 'figures.html'), { width });
    await page
      .locator('main > details')
      .evaluateAll((topics) => topics.forEach((topic) => topic.setAttribute('open', '')));
    const charts = await page.locator('svg.chart:visible').evaluateAll((all) =>
      all.map((chart) => ({
        right: chart.getBoundingClientRect().right,
        height: chart.getBoundingClientRect().height,
        textHeight: chart.querySelector('text')!.getBoundingClientRect().height,
        points: chart.querySelectorAll('polyline ~ .dot').length,
      })),
    );
    expect(charts).toHaveLength(packs.flatMap(({ figures = [] }) => figures).length);
    expect(Math.max(...charts.map(({ right }) => right))).toBeLessThanOrEqual(width);
    expect(Math.min(...charts.map(({ height }) => height))).toBeGreaterThan(250);
    expect(Math.min(...charts.map(({ textHeight }) => textHeight))).toBeGreaterThan(10);
    expect(Math.min(...charts.map(({ points }) => points))).toBeGreaterThan(0);
  });

  test.each(['index.html', 'systems/chain-replication.html', 'docs/playground.html'])(
    '%s is accessible, and fits a phone',
    async (file) => {
      const page = await pages.open(join(folder, file), { width: 390 });
      expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390);
      expect(await problemsIn(page)).toEqual([]);
    },
  );
});

/** Opens the site that `npm run site` has built. It takes too long to build it again here. */
import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { packs } from '../../scenarios/catalogue.ts';
// This module declares the value that `describePages` injects.
import '../viewer/testing/browser-setup.ts';
import { problemsIn } from '../viewer/testing/node-axe.ts';
import { describePages } from '../viewer/testing/node-pages.ts';
import { serveSite, type ServedSite } from './testing/node-serve.ts';

const FOLDER = packageFile('.faultlab/site');

describePages('the site', (pages) => {
  let site: ServedSite;
  beforeAll(async () => {
    site = await serveSite(FOLDER);
  });
  beforeEach(({ skip }) => skip(!existsSync(`${FOLDER}/index.html`), 'run "npm run site" first'));
  afterAll(() => site.close());

  test('starts with a Raft cluster that has a leader, and loads no other system', async () => {
    const page = await pages.open(`${site.url}check.html`, { isAnimated: true });
    const urls: string[] = [];
    page.on('request', (request) => urls.push(request.url()));
    await page.getByRole('link', { name: 'Faultlab', exact: true }).click();
    await page
      .frameLocator('iframe')
      .getByRole('button', { name: /leader, term 1/ })
      .waitFor();
    await page
      .frameLocator('iframe')
      .getByRole('button', { name: /^Pause/ })
      .waitFor();
    const files = urls.filter((url) => !url.startsWith('blob:'));
    expect(files.filter((url) => !url.startsWith(site.url))).toEqual([]);
    const scripts = files
      .filter((url) => url.includes('/scripts/'))
      .map((url) => basename(new URL(url).pathname));
    expect(scripts.toSorted()).toEqual(['core.js', 'lab3-raft.js']);
    const tarball = await page.locator('a[download]').getAttribute('href');
    expect(existsSync(`${FOLDER}/${tarball}`)).toBe(true);
  });

  test('finds a member of the API from a page of the manual', async () => {
    const page = await pages.open(`${site.url}docs/concepts.html`);
    await page.waitForLoadState('networkidle');
    await page.getByRole('button', { name: 'Search' }).click();
    await page.getByRole('searchbox').fill('env.sleep');
    await page.getByRole('link', { name: /> Env > .*sleep/ }).click();
    await page.waitForURL(/api\/.*#sleep/);
    expect(await page.locator(new URL(page.url()).hash).innerText()).toContain('sleep');
  });

  test('opens a bug of the gallery in the viewer', async () => {
    const page = await pages.open(`${site.url}docs/gallery.html`);
    await page.waitForLoadState('networkidle');
    await page.getByRole('link', { name: 'Open the shrunk run' }).first().click();
    await page.locator('canvas.diagram').waitFor();
    expect(await page.title()).toContain('VIOLATION abd-read');
  });

  test('loads the timeline when it is opened', async () => {
    const page = await pages.open(`${site.url}play.html#system=raft&t=600`);
    await page.getByRole('button', { name: 'Timeline', exact: true }).click();
    await page.locator('canvas.diagram').waitFor();
    expect(await page.locator('.clock').innerText()).toBe('0.600 s');
  });

  test.each([1440, 390])('draws every figure at a readable size at %i px', async (width) => {
    const page = await pages.open(`${site.url}figures.html`, { width });
    await page
      .locator('.embedded > details')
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

  test.each(['index.html', 'systems/chain-replication.html', 'docs/testing.html'])(
    '%s is accessible, and fits a phone',
    async (file) => {
      const page = await pages.open(site.url + file, { width: 390 });
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
      expect(await problemsIn(page)).toEqual([]);
    },
  );

  test.each(['index.html', 'docs/debugging.html'])(
    '%s shows whole reports on a laptop',
    async (file) => {
      const page = await pages.open(site.url + file, { width: 1366 });
      const blocks = await page.locator('.vp-doc pre:has(code)').evaluateAll((all) =>
        all.map((pre) => {
          const line = pre
            .querySelector('code')!
            .appendChild(pre.ownerDocument.createElement('span'));
          line.before('\n');
          line.textContent = 'x'.repeat(100);
          const hidden = pre.scrollWidth - pre.clientWidth;
          return `${hidden} px hidden, ${line.getClientRects().length} line`;
        }),
      );
      expect(new Set(blocks)).toEqual(new Set(['0 px hidden, 1 line']));
    },
  );

  test('the sidebar of the reference is accessible', async () => {
    const page = await pages.open(`${site.url}api/index.html`, { width: 1280 });
    expect(await problemsIn(page, { part: '.VPSidebar' })).toEqual([]);
  });
});

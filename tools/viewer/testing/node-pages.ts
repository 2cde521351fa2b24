import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromium, type Browser, type Page } from 'playwright-core';
import { afterAll, beforeAll, describe, inject } from 'vitest';

/** The viewport and colour scheme in which a page is opened. */
export interface Look {
  readonly width?: number;
  readonly height?: number;
  readonly scheme?: 'light' | 'dark';
  /** If true, animations run. By default the page is asked for reduced motion. */
  readonly isAnimated?: boolean;
}

/** The timeout of one browser action, in ms. It is long so that a busy machine fails no test. */
export const TIMEOUT_MS = 120_000;

/**
 * Opens pages from files. All pages share one tab, because each new tab starts a browser process.
 */
export interface Pages {
  /** @param html the content of the page, or its path or URL with an optional fragment */
  open(html: string, look?: Look): Promise<Page>;
}

/**
 * Defines a suite of browser tests. If there is no browser, it is skipped and its title says so.
 */
export function describePages(name: string, body: (pages: Pages) => void): void {
  const endpoint = inject('browser');
  const title = endpoint === '' ? `${name} (no Chromium)` : name;
  // oxlint-disable-next-line vitest/valid-title -- the caller provides the title
  describe.skipIf(endpoint === '')(title, () => {
    let browser: Browser;
    let page: Page;
    let folder: string;
    let count = 0;
    beforeAll(async () => {
      browser = await chromium.connect(endpoint);
      page = await browser.newPage();
      page.setDefaultTimeout(TIMEOUT_MS);
      page.on('pageerror', (error) => {
        throw error;
      });
      folder = mkdtempSync(join(tmpdir(), 'faultlab-pages-'));
    });
    afterAll(async () => {
      await browser?.close();
      rmSync(folder, { recursive: true, force: true });
    });
    body({
      async open(html, { width = 1280, height = 800, scheme = 'light', isAnimated = false } = {}) {
        const isContent = html.includes('<');
        const [file = '', fragment] = isContent
          ? [join(folder, `${++count}.html`)]
          : html.split('#');
        if (isContent) writeFileSync(file, html);
        await page.setViewportSize({ width, height });
        await page.emulateMedia({
          colorScheme: scheme,
          reducedMotion: isAnimated ? 'no-preference' : 'reduce',
        });
        // Reset the pointer, which the previous test may have left over an element.
        await page.mouse.move(0, 0);
        // Navigate away first. If only the URL's fragment changed, the browser would not reload.
        await page.goto('about:blank');
        const url = file.startsWith('http:') ? file : pathToFileURL(file).href;
        await page.goto(url + (fragment === undefined ? '' : `#${fragment}`));
        return page;
      },
    });
  });
}

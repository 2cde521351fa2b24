import { pathToFileURL } from 'node:url';
import { chromium, type Browser, type Page } from 'playwright-core';

/** Runs `work` with a headless Chromium: FAULTLAB_CHROMIUM, or /usr/bin/chromium. */
export async function withBrowser<T>(work: (browser: Browser) => Promise<T>): Promise<T> {
  const executablePath = process.env['FAULTLAB_CHROMIUM'] ?? '/usr/bin/chromium';
  const browser = await chromium.launch({ executablePath, args: ['--no-sandbox'] });
  try {
    return await work(browser);
  } finally {
    await browser.close();
  }
}

/** Opens a viewer page and waits until its first diagram has been drawn. */
export async function openPage(browser: Browser, file: string): Promise<Page> {
  const page = await browser.newPage({ viewport: { width: 1600, height: 1000 } });
  await page.goto(pathToFileURL(file).href);
  await page.waitForSelector('canvas.diagram');
  await page.evaluate('new Promise((done) => requestAnimationFrame(() => setTimeout(done)))');
  return page;
}

import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';

/** Opens a viewer page and waits until its first diagram has been drawn. */
export async function openPage(browser: Browser, file: string): Promise<Page> {
  const page = await browser.newPage({ viewport: { width: 1600, height: 1000 } });
  await page.goto(pathToFileURL(file).href);
  await page.waitForSelector('canvas.diagram');
  await page.evaluate('new Promise((done) => requestAnimationFrame(() => setTimeout(done)))');
  return page;
}

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll } from 'vitest';
import { playgroundPage } from '../../../framework/report/page/node-html-page.ts';
import type { Look, Pages } from './node-pages.ts';

/**
 * Writes the playground to a temporary file for the current suite.
 * @returns a function that opens it at a URL fragment, and waits until it shows a run
 */
export function usePlayground(pages: Pages): (fragment: string, look?: Look) => Promise<Page> {
  let folder: string;
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'faultlab-play-'));
    writeFileSync(join(folder, 'play.html'), playgroundPage('Playground', 'lab3-raft'));
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  return async (fragment, look) => {
    const page = await pages.open(`${join(folder, 'play.html')}#${fragment}`, look);
    await page.locator('.shell').waitFor();
    return page;
  };
}

export function clickButton(page: Page, name: string): Promise<void> {
  return page.getByRole('button', { name, exact: true }).click();
}

export function waitForText(page: Page, selector: string, text: string | RegExp): Promise<void> {
  return page.locator(selector, { hasText: text }).first().waitFor();
}

/** Returns the fragment of the URL that the Share button offers. */
export async function sharedFragment(page: Page): Promise<string> {
  await clickButton(page, 'Share');
  const url = await page.getByLabel('Link', { exact: true }).inputValue();
  await page.keyboard.press('Escape');
  return new URL(url).hash.slice(1);
}

/** Clicks a button that starts a download, and returns the path of the file in `folder`. */
export async function downloadFile(page: Page, button: string, folder: string): Promise<string> {
  const [download] = await Promise.all([page.waitForEvent('download'), clickButton(page, button)]);
  const file = join(folder, download.suggestedFilename());
  await download.saveAs(file);
  return file;
}

import { chromium, type BrowserServer } from 'playwright-core';
import type { TestProject } from 'vitest/node';
import { CHROMIUM_ARGS, chromiumPath } from './node-chromium.ts';

declare module 'vitest' {
  interface ProvidedContext {
    /** The endpoint of the browser that all tests share, or `''` if there is no browser. */
    browser: string;
  }
}

let server: BrowserServer | undefined;

/** Starts one browser for all browser tests. */
export async function setup(project: TestProject): Promise<void> {
  const executablePath = chromiumPath();
  if (executablePath === undefined) {
    const hint = 'set FAULTLAB_CHROMIUM to its path';
    process.stderr.write(`Chromium was not found, so the browser tests are skipped; ${hint}.\n`);
    project.provide('browser', '');
    return;
  }
  server = await chromium.launchServer({ executablePath, args: [...CHROMIUM_ARGS] });
  project.provide('browser', server.wsEndpoint());
}

export async function teardown(): Promise<void> {
  await server?.close();
}

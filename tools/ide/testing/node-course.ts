/** Builds and serves the course page for a suite of browser tests. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { packageFile } from '../../../framework/common/node-package-file.ts';
import { serveSite, type ServedSite } from '../../site/testing/node-serve.ts';
// This module declares the value that `describePages` injects.
import '../../viewer/testing/browser-setup.ts';
import { writeIde } from '../node-build.ts';

export interface ServedCourse extends ServedSite {
  /** The site's folder. `close` deletes it. */
  readonly folder: string;
}

export async function serveCourse(): Promise<ServedCourse> {
  if (!existsSync(packageFile('tools/ide/node_modules')))
    execFileSync('npm', ['run', 'install:ide'], { cwd: packageFile('.') });
  const folder = mkdtempSync(join(tmpdir(), 'faultlab-ide-'));
  await writeIde(folder);
  const served = await serveSite(folder);
  const close = (): void => {
    served.close();
    rmSync(folder, { recursive: true });
  };
  return { ...served, folder, close };
}

/** Returns the example solution of a lab. */
export function example(lab: string): string {
  return readFileSync(packageFile(`examples/${lab}-async.ts`), 'utf8');
}

export async function replaceCode(page: Page, text: string): Promise<void> {
  await page.locator('.cm-content').focus();
  await page.keyboard.press('Control+a');
  await page.keyboard.insertText(text);
}

export function storedFile(page: Page, name: string): Promise<string | null> {
  return page.evaluate(`localStorage.getItem('faultlab.course.file.${name}')`);
}

/** Measures the time from saving a TypeScript Raft until `faultlab play` shows the new run. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { packageFile } from '../harness/files/node-package-file.ts';
import { median, repeat, time, withTempFolder } from './measure.ts';
import { withBrowser } from './open-page.ts';
import type { Table } from './table.ts';

const SAVES = 7;
const SOURCE = readFileSync(packageFile('examples/raft-async.ts'), 'utf8');

/** Saves a new version of the file, and returns the time in ms until its run has been drawn. */
async function timeOfSave(page: Page, file: string, version: number): Promise<number> {
  const { wallMs } = await time(async () => {
    writeFileSync(file, `${SOURCE}\nexport const version = ${version};\n`);
    const status = await page.evaluate<string>(`(async () => {
      const status = () => document.querySelector('.code-status');
      while (status() === null) await new Promise(requestAnimationFrame);
      await new Promise((done) => setTimeout(done));
      return status().textContent;
    })()`);
    if (!status.includes('passes')) throw new Error(`the edited code must pass, but: ${status}`);
  });
  await page.locator('.code-status').getByLabel('Dismiss').click();
  return wallMs;
}

async function measureSaves(page: Page, cwd: string): Promise<Table> {
  const file = join(cwd, 'raft.ts');
  writeFileSync(file, SOURCE);
  const startedAt = performance.now();
  const args = [packageFile('dist/cli/main.js'), 'play', '--impl', file, '--no-open'];
  const child = spawn(process.execPath, args, { cwd, stdio: ['ignore', 'pipe', 'inherit'] });
  const exited = once(child, 'exit');
  try {
    const [line] = await Promise.race([once(child.stdout, 'data'), exited]);
    const [url] = /^http\S+/.exec(String(line)) ?? [];
    if (url === undefined) throw new Error('"faultlab play" served no page');
    await page.goto(url);
    await page.locator('[data-node]').first().waitFor();
    const startMs = performance.now() - startedAt;
    const saves = await repeat(SAVES, (round) => timeOfSave(page, file, round), 0);
    return {
      title: 'Wall time until "faultlab play" shows the run of examples/raft-async.ts',
      columns: ['after', 'ms'],
      rows: [
        ['starting the command', startMs],
        [`a save (median of ${SAVES})`, median(saves)],
        ['the slowest save', Math.max(...saves)],
      ],
    };
  } finally {
    child.kill('SIGINT');
    await exited;
  }
}

export function run(): Promise<Table[]> {
  return withBrowser(async (browser) => {
    const page = await browser.newPage({ reducedMotion: 'reduce' });
    return [await withTempFolder((folder) => measureSaves(page, folder))];
  });
}

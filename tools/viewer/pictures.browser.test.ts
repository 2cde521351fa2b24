/** Opens the pages that the manual has pictures of. `UPDATE_DOCS=1` saves those pictures again. */
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { run, SHRINKING } from '../../cli/testing/built-command.ts';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { folderWith } from './testing/node-own-code.ts';
import { describePages, type Look } from './testing/node-pages.ts';
import { usePlayground, waitForText } from './testing/node-playground.ts';

const STALE_READ =
  'run kvraft --bug K11 --partition leader@1s..3s --time 3s --servers 3 --clients 2 --rate 10';

async function savePicture(page: Page, name: string): Promise<void> {
  if (process.env['UPDATE_DOCS'] === '1')
    await page.screenshot({ path: packageFile(`docs/images/${name}.png`) });
}

describePages("the manual's pictures", (pages) => {
  const openPlayground = usePlayground(pages);

  /** Runs a command that fails, and opens the page that `view` then writes. */
  async function viewFailure(command: string, look: Look): Promise<Page> {
    const cwd = folderWith('examples');
    await run(command, { cwd, env: SHRINKING });
    await run('view --out run.html --no-open', { cwd, env: SHRINKING });
    const page = await pages.open(join(cwd, 'run.html'), look);
    await page.locator('.gutter-row').first().waitFor();
    return page;
  }

  test('the stale read has its two operations', async () => {
    const page = await viewFailure(STALE_READ, { width: 1366, height: 768 });
    await waitForText(page, 'button', 'KV on Raft');

    expect(await page.locator('#violation').innerText()).toMatch(/read version 1.*version 2/s);
    await savePicture(page, 'stale-read');
  });

  test('the duplicated order has its statement', async () => {
    const command = 'run examples/orders/orders.scenario.ts --seed 6';
    const page = await viewFailure(command, { width: 1440, height: 940 });
    await waitForText(page, '.source-line', 'const writes = new Map()');

    expect(await page.locator('#violation').innerText()).toContain('ann-0 is stored 2 times');
    await savePicture(page, 'source');
  });

  test('Figure 8 has its entry on a majority', async () => {
    const look = { width: 1600, height: 900 };
    const page = await openPlayground('lesson=figure-8&step=3&t=2180', look);
    await waitForText(page, '.panel-note', '3 of 5');

    expect(await page.locator('.clock').innerText()).toContain('2.180');
    await savePicture(page, 'playground');
  });
});

import { spawnSync } from 'node:child_process';
import { copyFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { folderWith, serve } from './testing/node-own-code.ts';
import { describePages, TIMEOUT_MS } from './testing/node-pages.ts';
import { clickButton, downloadFile, waitForText } from './testing/node-playground.ts';

const hasGo = spawnSync('go', ['version']).status === 0;

const DOOR = `import { defineScenario } from 'faultlab/scenarios';
function mayEnter(age) {
  return age > 1;
}
export default defineScenario({ name: 'door', description: 'only adults enter', setup(t) {
  t.addNode('door', (env) => env.serve({ enter({ age }) {
    const isAllowed = mayEnter(age);
    return { isAllowed };
  } }));
  t.addClient('child', async (env) => {
    const reply = await env.call('door', 'enter', { age: 7 });
    if (reply.isAllowed) throw new Error('a child has entered');
  });
} });`;

/** Moves the cursor to `atMs`, and makes a move in the menu of a node. */
async function move(page: Page, atMs: number, node: string, action: string): Promise<void> {
  const runOf = (url: string): string | undefined => /run=([\w-]+)/.exec(url)?.[1];
  await page.locator('.play-bar').waitFor();
  const before = runOf(page.url());
  const moves = await page.locator('.moves li').count();
  await page.evaluate((t) => {
    const address = new URLSearchParams(location.hash.slice(1));
    address.set('t', t);
    location.hash = address.toString();
  }, String(atMs));
  await waitForText(page, '.play-bar', `${(atMs / 1000).toFixed(3)} s`);
  await page.getByRole('button', { name: new RegExp(`^${node}\\b`) }).click();
  await clickButton(page, action);
  await page.locator('.moves li').nth(moves).waitFor();
  // The next move starts from the URL, to which the page adds this move after a short delay.
  await page.waitForURL((url) => runOf(url.href) !== before);
}

describePages("a user's code", (pages) => {
  test('moves expose a bug in a TypeScript Raft, and saving the fix removes it', async () => {
    const folder = folderWith('examples/raft-async.ts');
    const file = join(folder, 'raft-async.ts');
    const correct = readFileSync(file, 'utf8');
    writeFileSync(file, correct.replace(' && isUpToDate', ''));
    const page = await pages.open(await serve(['play', '--impl', 'raft-async.ts'], folder));
    await move(page, 500, 's0', 'Isolate');
    await move(page, 1300, 's2', 'Isolate');
    await clickButton(page, 'Show why');
    await waitForText(page, '.failure', 'Leader Completeness');
    await clickButton(page, 'Show the code');
    await page.locator('.source-line.has-run').first().waitFor();
    await clickButton(page, 'Cluster');
    await clickButton(page, 'Try all attacks');
    await waitForText(page, '.stories button', /lacks a committed entry\s*✗ Failed/);

    writeFileSync(file, `${correct}const broken = ;`);
    await waitForText(page, '.code-status pre', /raft-async\.ts:\d+:\d+/);
    expect(await page.locator('.moves li').count()).toBe(2);

    writeFileSync(file, correct.replace('const term = ++this.currentTerm;', '$& for (;;);'));
    await waitForText(page, '.code-status pre', 'suggests an infinite loop');

    writeFileSync(file, correct.replace('++this.currentTerm;', '$& throw new Error("boom");'));
    await waitForText(page, '.code-status', /uncaught error: .*boom/);

    writeFileSync(file, correct);
    await waitForText(page, '.code-status', /The violation is gone\..*diverges at/);
    await waitForText(page, '.stories button', /lacks a committed entry\s*✓ Held/);
    await waitForText(page, '.stories button', /A split vote\s*✓ Held/);
    await page.getByRole('button', { name: /^Log repair/ }).click();
    const stage = page.getByRole('button', { name: /^✓ [1-9]/ }).last();
    await stage.click();
    await waitForText(page, '.clock', (await stage.innerText()).slice(2));
    expect(readdirSync(folder)).toEqual(['raft-async.ts']);
  });

  test('no verdict is shown for a save that has not run', async () => {
    const folder = folderWith('examples/raft-async.ts');
    const file = join(folder, 'raft-async.ts');
    const correct = readFileSync(file, 'utf8');
    const page = await pages.open(await serve(['play', '--impl', 'raft-async.ts'], folder));
    await waitForText(page, '.run-outcome', 'This run passes');
    writeFileSync(file, `${correct}// saved`);
    await waitForText(page, '.code-status', 'The run still passes');

    writeFileSync(file, correct.replace('const term = ++this.currentTerm;', '$& for (;;);'));
    await page.locator('.busy').waitFor();
    expect(await page.locator('.shell').innerText()).not.toContain('passes');
    await waitForText(page, '.code-status pre', 'suggests an infinite loop');
    await clickButton(page, 'Dismiss');
    await waitForText(page, '.code-status', 'Your last save has not run');
    expect(await page.locator('.shell').innerText()).not.toContain('passes');

    writeFileSync(file, correct);
    await waitForText(page, '.run-outcome', 'This run passes');
  });

  test('a dragged fault is named by its new time, also in the downloaded plan', async () => {
    const cwd = folderWith('LICENSE');
    const view = ['view', 'kvraft', '--crash', 'leader@2s', '--time', '3s', '--serve'];
    const page = await pages.open(await serve(view, cwd));
    const { x, y, width } = (await page.locator('canvas.diagram').boundingBox())!;
    await page.mouse.move(x + width * 0.8, y + 58);
    await page.mouse.down();
    await page.mouse.move(x + width * 0.6, y + 58);
    await page.mouse.up();
    await page.getByRole('tab', { name: 'Run' }).click();
    const moved = /crash leader@1[34]\d\dms: no answer/;
    await waitForText(page, '[role=tabpanel]', moved);

    const plan = await downloadFile(page, 'Download the plan', cwd);
    const args = [packageFile('dist/cli/main.js'), 'run', plan];
    const { stdout } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
    expect(stdout).toMatch(moved);
  });

  test('a stored result leads into its call, and a link keeps the selected line', async () => {
    const cwd = folderWith('LICENSE');
    writeFileSync(join(cwd, 'door.ts'), DOOR);
    const page = await pages.open(await serve(['view', 'door.ts', '--serve'], cwd));
    const shown = (): Promise<string[]> =>
      page.locator('.moments > .is-current, .source-line.is-selected').allInnerTexts();
    await page.locator('.moment', { hasText: 'receives enter' }).first().click();
    await page.waitForURL(/event=/);
    const ofEvent = page.url();
    await page
      .locator('.source-line', { hasText: 'const isAllowed' })
      .getByRole('button', { name: 'isAllowed = true' })
      .click();
    await waitForText(page, '.source-line.is-selected', 'return age');
    const before = await shown();
    await page.waitForURL((url) => url.href !== ofEvent && url.hash.includes('code='));

    await pages.open(page.url());
    await expect.poll(shown).toEqual(before);
    await page.reload();
    await expect.poll(shown).toEqual(before);
  });

  test.skipIf(!hasGo)('a Go solution takes moves, and says if a story does not apply', async () => {
    const folder = folderWith('tools/go/testing/fixed-leader');
    const page = await pages.open(await serve(['play', '--impl', 'fixed-leader'], folder));
    await move(page, 50, 's2', 'Time out');
    await waitForText(page, '.notices', 's2 sent no request');
    await move(page, 100, 's1', 'Crash');
    await page.getByRole('slider').press('End');
    await waitForText(page, '.moves', 'when the test heals all faults');
    await page.getByRole('button', { name: 'A split vote' }).click();
    await waitForText(page, '.story-outcome', 'Could not be set up');
  });

  test('a page in a file says why its run cannot be changed, in both views', async () => {
    const cwd = join(folderWith('examples/orders'), 'orders');
    const args = ['view', 'orders.scenario.ts', '--seed', '11', '--out', 'run.html'];
    spawnSync(process.execPath, [packageFile('dist/cli/main.js'), ...args], { cwd });
    const page = await pages.open(join(cwd, 'run.html'));
    await clickButton(page, 'Cluster');
    await page.locator('[data-node=shop]').click();
    await waitForText(page, '.notices', 'faultlab view --serve');
    await clickButton(page, 'Dismiss');
    await clickButton(page, 'Timeline');
    await expect
      .poll(
        async () => {
          await page.keyboard.press('x');
          return await page.locator('.notices').innerText();
        },
        { timeout: TIMEOUT_MS },
      )
      .toContain('A file cannot run your code');
  });

  test('view changes a run of a Node.js service, and repeats it after an edit', async () => {
    const folder = join(folderWith('examples/orders'), 'orders');
    const args = ['view', 'orders.scenario.ts', '--seed', '11', '--serve'];
    const page = await pages.open(await serve(args, folder));
    await waitForText(page, '#violation', 'is stored 2 times');
    await clickButton(page, 'Cluster');
    await waitForText(page, '.panels', 'POST /orders');
    await move(page, 950, 'shop', 'Crash');
    copyFileSync(join(folder, 'server-fixed.js'), join(folder, 'server.js'));
    await waitForText(page, '.code-status', 'The violation is gone.');
  });
});

test('the process that runs the code accepts requests only from its own page', async () => {
  const url = new URL(
    await serve(['play', 'orders/orders.scenario.ts'], folderWith('examples/orders')),
  );
  const status = async (path: string, origin: string, body: string = '-1'): Promise<number> =>
    (await fetch(new URL(path, url), { method: 'POST', headers: { origin }, body })).status;
  expect(await status('edits', url.origin)).toBe(200);
  expect(await status('edits', 'null')).toBe(403);
  expect(await status('/edits', url.origin)).toBe(404);
  expect(await status('request', url.origin, '{')).toBe(400);
  for (const wrong of [url.origin, url.href.slice(0, -1)]) {
    const response = await fetch(wrong);
    expect(response.status).toBe(404);
    expect(await response.text()).toContain('Open the whole URL that Faultlab has printed');
  }
  const headers = { host: 'other.test' };
  expect(await new Promise((done) => get(url, { headers }, (r) => done(r.statusCode)))).toBe(403);
});

/** Tests that a page keeps the run that it shows, and hands that run to a terminal or a link. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { run, SHRINKING } from '../../cli/testing/built-command.ts';
import { CONFIG_ID, type PlaygroundConfig } from '../../framework/report/page/playground-config.ts';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { encodeRun } from './play/address.ts';
import { folderWith, serve } from './testing/node-own-code.ts';
import { describePages } from './testing/node-pages.ts';
import {
  clickButton,
  downloadFile,
  sharedFragment,
  usePlayground,
  waitForText,
} from './testing/node-playground.ts';

const STALE_READ =
  'sweep kvraft --bug K11 --partition leader@1s..3s --time 3s --servers 3 --clients 2 --rate 10';

async function faultlab(cwd: string, line: string): Promise<string> {
  const { out, err } = await run(line.replace('npx faultlab ', ''), { cwd, env: SHRINKING });
  return out + err;
}

async function openTab(page: Page, name: string): Promise<void> {
  await page.locator('header').waitFor();
  await page.getByRole('tab', { name, exact: true }).click();
}

async function digestOf(page: Page): Promise<string> {
  await openTab(page, 'Run');
  return /digest\s+(\w{16})/.exec(await page.getByRole('tabpanel').innerText())![1]!;
}

/** Downloads the plan, and checks that each of the page's commands prints the page's digest. */
async function expectRepeatable(page: Page, cwd: string): Promise<string> {
  const digest = await digestOf(page);
  expect(readFileSync(await downloadFile(page, 'Download the plan', cwd), 'utf8')).not.toContain(
    cwd,
  );
  const commands = await page.locator('.details pre').allInnerTexts();
  const outputs = await Promise.all(commands.map((command) => faultlab(cwd, command)));
  for (const output of outputs) expect(output).toContain(`digest ${digest}`);
  return outputs.at(-1)!;
}

async function setTime(page: Page, label: RegExp, ms: string): Promise<void> {
  await openTab(page, 'Try');
  await page.getByLabel(label).first().fill(ms);
  await page.keyboard.press('Tab');
}

describePages('a run on a page', (pages) => {
  const openPlayground = usePlayground(pages);
  /** Writes a page with `view`, and opens it. */
  const view = async (cwd: string, command: string = 'view'): Promise<Page> => {
    const { file } = JSON.parse(await faultlab(cwd, `${command} --json`)) as { file: string };
    return await pages.open(join(cwd, file));
  };

  test('a moved fault changes the header and the plan, and Undo restores the page', async () => {
    const cwd = folderWith('LICENSE');
    await faultlab(cwd, `${STALE_READ} --bail --jobs 1`);
    const page = await view(cwd);
    const contentOf = async (): Promise<string[]> => {
      await openTab(page, 'Story');
      const story = await page.locator('h1, #violation').allInnerTexts();
      await openTab(page, 'Run');
      return [...story, await page.getByRole('tabpanel').innerText()];
    };
    const recorded = await contentOf();
    expect(recorded[0]).toMatch(/--partition.*shrunk/);
    await expectRepeatable(page, cwd);

    await setTime(page, /^End of/, '1');
    await waitForText(page, '.notices', /^A fault must end after it starts, but 1 ms is not/);
    await setTime(page, /^Start of/, '-5');
    await waitForText(page, '.notices', 'A fault must start at 0 ms or later.');
    await setTime(page, /^Start of/, '5');
    await waitForText(page, 'h1', 'kvraft (edited) seed');
    expect(await expectRepeatable(page, cwd)).not.toContain('--partition');

    await clickButton(page, 'Undo');
    await waitForText(page, 'h1', 'shrunk');
    expect(await contentOf()).toEqual(recorded);
    await page.keyboard.press('[');
    await page.waitForURL(/#t=[\d.]+&event=\d+$/);
    await page.reload();
    expect(await contentOf()).toEqual(recorded);
  });

  test('the verdicts of tried seeds last only while nothing but the seed changes', async () => {
    const cwd = folderWith('LICENSE');
    await faultlab(cwd, `${STALE_READ} --bail --jobs 1`);
    const page = await view(cwd);
    await openTab(page, 'Try');
    await clickButton(page, 'Try 60 seeds');
    await page.locator('.dot').nth(1).waitFor();
    await clickButton(page, 'Stop');
    await page.locator('.dot').nth(1).click();
    await waitForText(page, 'h1', 'seed 2');
    await waitForText(page, '.try', 'seeds fail');

    await page.getByRole('button', { name: /^Remove / }).click();
    await waitForText(page, 'h1', '(edited)');
    expect(await page.locator('.try').innerText()).not.toContain('seeds fail');
  });

  test('the cluster view of a failure draws its client, and names its bug', async () => {
    const cwd = folderWith('LICENSE');
    await faultlab(cwd, `${STALE_READ} --bail --jobs 1`);
    const page = await view(cwd);
    await clickButton(page, 'Cluster');

    await waitForText(page, '.guide', 'is running with the known bug K11');
    await waitForText(page, 'svg text', 'reader0');
  });

  test('an outage is named after the added crash, and a moved one may have no effect', async () => {
    const cwd = folderWith('LICENSE');
    const page = await view(cwd, 'view kvraft --time 4s --rate 20 --crash leader@1s --seed 1');
    const file = page.url().split('#')[0]!;
    const [, config] = RegExp(`"${CONFIG_ID}"[^>]*>([^<]*)`).exec(
      readFileSync(new URL(file), 'utf8'),
    )!;
    const { recorded } = JSON.parse(config!) as PlaygroundConfig;
    // This seed elects s2 after the first crash.
    const spec = { ...recorded!.wish, moves: [{ do: 'crash', node: 's2', atMs: 2500 }] };
    await pages.open(`${fileURLToPath(file)}#run=${await encodeRun(spec, '')}`);
    await waitForText(page, 'h1', '(edited)');
    const outage = /crash s2@2500ms:\s+no answer/;
    expect(await expectRepeatable(page, cwd)).toMatch(outage);
    expect(await page.getByRole('tabpanel').innerText()).toMatch(outage);

    await setTime(page, /^Start of/, '100');
    await waitForText(page, '.notices', 'The crash at 0.100 s had no effect');
  });

  test("a user's code keeps its source, and its original has a page of its own", async () => {
    const cwd = folderWith('examples/raft-async.ts');
    const file = join(cwd, 'raft-async.ts');
    writeFileSync(file, readFileSync(file, 'utf8').replace(' && isUpToDate;', ';'));
    await faultlab(cwd, 'sweep raft/chaos-3 --impl raft-async.ts --bail --jobs 1');
    const page = await view(cwd);
    const shrunk = page.url().split('#')[0]!;
    await page.getByRole('link', { name: 'Show the original run' }).click();
    await page.getByRole('link', { name: 'Show the shrunk run' }).waitFor();
    const [command] = /npx faultlab view \S+\.json/.exec(await page.locator('body').innerText())!;
    await view(cwd, command);
    await page.goto(shrunk);
    expect(await page.locator('h1').innerText()).toContain('shrunk');

    await pages.open(await serve(['view', '--serve'], cwd));
    await page.keyboard.press('[');
    await page.waitForURL(/#t=/);
    await page.reload();
    await waitForText(page, 'h1', 'shrunk');
    await page.locator('.source').waitFor();
    await setTime(page, /^Start of/, '5');
    await page.getByRole('button', { name: 'Undo' }).waitFor();
    await expectRepeatable(page, cwd);
  });

  test('a changed run says that it is edited, and why it has no code', async () => {
    const cwd = folderWith('examples/raft-async.ts');
    const file = join(cwd, 'raft-async.ts');
    writeFileSync(file, readFileSync(file, 'utf8').replace(' && isUpToDate;', ';'));
    await faultlab(cwd, 'sweep raft/chaos-3 --impl raft-async.ts --bail --jobs 1');
    const page = await pages.open(await serve(['view', '--serve'], cwd));
    await page.locator('.moments button').nth(2).click();
    await page.waitForURL(/event=/);
    const sent = await page.locator('.inspector').innerText();
    await pages.open(page.url());
    await expect.poll(() => page.locator('.inspector').innerText()).toBe(sent);

    await openTab(page, 'Try');
    const remove = page.getByRole('button', { name: /^Remove / }).first();
    await remove.click();
    await waitForText(page, 'h1', /pass\s+raft\/chaos-3 \(edited\)/i);
    await waitForText(page, '.notices', 'This run shows no code');
  });

  test("the tab Test of a property has each call's result, and the failure", async () => {
    const cwd = folderWith('LICENSE');
    const labs = pathToFileURL(packageFile('dist/tools/testing/labs.js')).href;
    const source = `import { withCluster } from '${labs}';
      await withCluster('kv', { seed: 1 }, async (cluster) => {
        if ((await cluster.client().put('k', 'v', 0)) === 'OK') throw new Error('not wanted');
      });`;
    writeFileSync(join(cwd, 'property.mjs'), source);
    spawnSync(process.execPath, ['property.mjs'], { cwd });
    const page = await view(cwd);
    await openTab(page, 'Test');

    await waitForText(
      page,
      '[role=tabpanel]',
      /c0\.put\("k", "v", 0\) returns "OK"[^]*✗ .*not wanted/,
    );
  });

  test('the logs of a long run show the entries at the index that has failed', async () => {
    const page = await view(folderWith('LICENSE'), 'view raft/chaos-3 --seed 1 --bug R11');
    const [, index] = /at index (\d+)/.exec(await page.locator('#violation').innerText())!;
    const logs = page.locator('.failed-state svg');
    await logs.waitFor();

    expect(await logs.locator('.axis-label').allTextContents()).toContain(index);
    expect(await logs.locator('.log-row').first().locator('.vacant').count()).toBe(0);
  });

  test('a request, and more damage than the system tolerates, reach the terminal', async () => {
    const wipe = { id: 'wipe', kind: 'crash', node: 'server', atMs: 900, untilMs: 950, wipe: true };
    const moves = [{ do: 'request', atMs: 700 }];
    const spec = { scenario: 'kv/chaos', seed: '1', edits: { faults: [wipe] }, moves };
    const page = await openPlayground(`view=timeline&run=${await encodeRun(spec, '')}`);

    expect(await expectRepeatable(page, folderWith('LICENSE'))).toContain('More servers are down');
  });

  test("a challenge's solution can be shared", async () => {
    const page = await openPlayground('challenge=figure-8');
    const hint = page.getByRole('button', { name: 'Hint', exact: true });
    await hint.waitFor();
    // oxlint-disable-next-line no-await-in-loop -- each click reveals the next hint
    while (await hint.isVisible()) await hint.click();
    await clickButton(page, 'Play the solution');
    await waitForText(page, '.guide', 'The solution');
    await page.locator('.moves').waitFor();
    const fragment = await sharedFragment(page);
    await clickButton(page, 'Timeline');
    const digest = await digestOf(page);

    await openPlayground(fragment);
    await clickButton(page, 'Timeline');
    expect(await digestOf(page)).toBe(digest);
  });

  test.each([1280, 390])('a notice covers no control at %i px', async (width) => {
    const page = await openPlayground('bug=R13&view=timeline&first=1&second=2', { width });
    await waitForText(page, '.notices', 'second');
    const covered = await page.evaluate(() => {
      const notices = document.querySelector('.notices')!.getBoundingClientRect();
      return [...document.querySelectorAll(':is(button, a):not(.notices *, .moment)')]
        .filter((control) => {
          const { left, right, top, bottom } = control.getBoundingClientRect();
          const isBeside = right <= notices.left || left >= notices.right;
          return !isBeside && bottom > notices.top && top < notices.bottom;
        })
        .map(({ textContent }) => textContent);
    });

    expect(covered).toEqual([]);
  });
});

/** Tests that the page of a failure has the parts of the terminal's report, with links. */
import { readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { run, SHRINKING } from '../../cli/testing/built-command.ts';
import { withCluster } from '../testing/cluster/with-cluster.ts';
import { folderWith } from './testing/node-own-code.ts';
import { describePages } from './testing/node-pages.ts';
import { clickButton, waitForText } from './testing/node-playground.ts';
import { expectSameParts } from './testing/report-parts.ts';
import { htmlOf, runOf } from './testing/views.ts';

const SHOP = `import { defineScenario } from 'faultlab';
function sell() {
  throw new Error('sold out');
}
export default defineScenario({ name: 'shop', description: 'throws', setup(t) {
  t.addNode('shop', (env) => env.serve({ buy: () => sell() }));
  t.addClient('c0', (env) => env.call('shop', 'buy', {}));
} });`;

describePages('the explanation of a failure', (pages) => {
  const faultlab = async (cwd: string, line: string): Promise<string> =>
    (await run(line, { cwd })).out;
  let out = '';
  const view = async (cwd: string, options: string = ''): Promise<Page> => {
    out = join(folderWith('LICENSE'), 'page.html');
    await run([...`view --no-open${options}`.split(' '), '--out', out], { cwd });
    const page = await pages.open(out);
    await page.locator('#violation').waitFor();
    return page;
  };
  const edited = (name: string, from: string, to: string): string => {
    const cwd = folderWith(`examples/${name}`);
    const text = readFileSync(join(cwd, name), 'utf8');
    expect(text).toContain(from);
    writeFileSync(join(cwd, name), text.replace(from, to));
    return cwd;
  };
  const selectedLine = (page: Page): Promise<string> =>
    page.locator('.source-line.is-selected').innerText();

  test('of an error has its stack', async () => {
    const cwd = folderWith('LICENSE');
    writeFileSync(join(cwd, 'shop.ts'), SHOP);
    const report = await faultlab(cwd, 'run shop.ts');
    const page = await view(cwd);

    await expectSameParts(page.locator('#violation'), report);
    await page.getByRole('link', { name: 'shop.ts:6' }).click();
    await expect.poll(() => selectedLine(page)).toContain('buy: () => sell()');
  });

  test('of a value that a restart has lost', async () => {
    const cwd = join(folderWith('examples/orders'), 'orders');
    const report = await faultlab(cwd, 'run orders.scenario.ts --seed 11');
    const page = await view(cwd);

    expect(await page.locator('.is-finding').count()).toBe(1);
    await expectSameParts(page.locator('#violation'), report);
  });

  test('of a wrong result leads to the functions that have replied', async () => {
    const cwd = edited('kv-async.ts', 'value: row.value,', "value: 'other',");
    const report = await faultlab(cwd, 'run kv/chaos --impl kv-async.ts --set clients=1');
    const page = await view(cwd);

    await expectSameParts(page.locator('#violation'), report);
    const ran = (): Promise<string[]> => page.locator('.source-line.has-run').allInnerTexts();
    expect(String(await ran())).toContain("value: 'other'");
    await page.locator('.is-task a').first().click();
    await expect.poll(async () => String(await ran())).toContain('this.table.set');
  });

  test('of a deadlock opens at the stuck task, which --no-source leaves out', async () => {
    const cwd = edited('kv-async.ts', 'request.value();', 'await new Promise(() => {});');
    const report = await faultlab(cwd, 'run kv/chaos --impl kv-async.ts --set clients=1');
    const page = await view(cwd);

    await expectSameParts(page.locator('#violation'), report);
    expect(report).toMatch(/it was locked in [^]*Polling: c0/);
    expect(await page.locator('.is-task').first().innerText()).toContain('writeRows');
    expect(await selectedLine(page)).toContain('await new Promise');
    await page.locator('.is-task', { hasText: 'saved' }).locator('a').last().click();
    await expect.poll(() => selectedLine(page)).toContain('group.wait()');

    await view(cwd, ' --no-source');
    await waitForText(page, '#violation', /--no-source.*list of waiting calls and tasks/);
    const [, data] = /id="faultlab-data".*?>(.*?)</.exec(readFileSync(out, 'utf8'))!;
    const content = String(gunzipSync(Buffer.from(data!, 'base64')));
    expect(content).toContain('A mutex of server has been locked');
    expect(content).not.toMatch(/writeRows|group\.wait|new Promise/);
  });

  test('of a hang of kvraft opens at a waiting line', async () => {
    const cwd = edited('kvraft-async.ts', 'operation.ended.signal();', ';');
    const report = await faultlab(
      cwd,
      'run kvraft/chaos-3 --impl kvraft-async.ts --set clients=1 --set chaosMs=500',
    );
    const page = await view(cwd);

    await expectSameParts(page.locator('#violation'), report);
    expect(await selectedLine(page)).toContain('await operation.ended.wait()');
    expect(await page.locator('.source').innerText()).not.toContain('ran none');
  });

  test('of a property has the line of its expect', async () => {
    const failed = withCluster('kv', { seed: 1 }, async (cluster) => {
      expect(await cluster.client().get('missing')).toBe('there');
    });
    const message = await failed.catch((error: Error) => error.message);
    const [, plan] = /faultlab view (\S+)/.exec(message!)!;
    const report = await faultlab(process.cwd(), `run ${plan}`);
    const page = await view(process.cwd(), ` ${plan}`);

    const [place] = /\S+explanation\.browser\.test\.ts:\d+/.exec(report)!;
    await page.getByRole('link', { name: place }).click();
    expect(await page.locator('.source').innerText()).toMatch(/threw\s+\d+\s+expect.*'missing'/);

    // The test has been edited since its plan was saved.
    utimesSync(plan!, 0, 0);
    await view(process.cwd(), ` ${plan}`);
    expect(await page.locator('#violation').innerText()).toContain(place);
    expect(await page.locator('.source').count()).toBe(0);
  });

  test('has a declared operation with its result in the cluster view', async () => {
    const report = await runOf('kv/chaos', '1');
    const scan = { label: 'scan("")', output: [['k2', { version: 2 }]] };
    const history = report.history.map((line) => ({ ...line, ...scan }));
    const page = await pages.open(htmlOf({ ...report, history }));
    await clickButton(page, 'Cluster');
    await page.getByLabel('Position in the run').press('End');

    const row = page.locator('.panels tr', { hasText: 'scan("")' }).first();
    expect(await row.innerText()).toContain('[[k2 {version:2}]]');
  });

  test("is tried with other seeds without an option's fault that was removed", async () => {
    const cwd = folderWith('LICENSE');
    const options = '--partition leader@1s..3s --time 3s --servers 3 --clients 2 --rate 10';
    await run(`run kvraft --bug K11 ${options}`, { cwd, env: SHRINKING });
    const page = await view(cwd);
    await clickButton(page, 'More controls');
    await page.getByRole('tab', { name: 'Try' }).click();
    await waitForText(page, '.try', 'Each seed draws a new plan');
    await page.getByRole('button', { name: /^Remove / }).click();
    await waitForText(page, '.try', 'This run has no faults');
    await clickButton(page, 'Try 60 seeds');
    await page.locator('.dot').nth(1).waitFor();
    await clickButton(page, 'Stop');

    expect(await page.locator('.dot.bad').count()).toBe(0);
  });
});

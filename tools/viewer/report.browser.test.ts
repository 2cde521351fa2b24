/** Compares the page that `faultlab view` writes with the report of the same failure. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { run, SHRINKING } from '../../cli/testing/built-command.ts';
import { folderWith } from './testing/node-own-code.ts';
import { describePages } from './testing/node-pages.ts';

const LAG = `import { raftInvariant } from 'faultlab/raft';
export const keepUp = raftInvariant('no follower lags', ({ node, nodes }) => {
  const slow = nodes.find((other) => node.commitIndex - other.commitIndex > 5);
  return slow === undefined || \`\${slow.id} lags\`;
});
export const unrelated = 1;
`;

const oneLine = (text: string): string => text.replaceAll(/\s+/g, ' ');

describePages('the page of a failure', (pages) => {
  const faultlab = async (cwd: string, line: string): Promise<string> =>
    (await run(line, { cwd, env: SHRINKING })).out;
  const view = async (cwd: string, options: string = ''): Promise<Page> => {
    await faultlab(cwd, `view --no-open --out page.html${options}`);
    const html = readFileSync(join(cwd, 'page.html'), 'utf8');
    const page = await pages.open(html, { width: 1366, height: 768 });
    await page.locator('#violation').waitFor();
    return page;
  };
  const commandOf = async (page: Page): Promise<string> => {
    await page.getByRole('button', { name: 'More controls' }).click();
    await page.getByRole('tab', { name: 'Run', exact: true }).click();
    return await page.locator('.details > pre').innerText();
  };

  test("has the shrunk run's command, the report's text, and the user's invariant", async () => {
    const cwd = folderWith('LICENSE');
    writeFileSync(join(cwd, 'lag.ts'), LAG);
    const options = '--servers 3 --partition leader@1s..3s --time 4s --rate 20 --invariants lag.ts';
    const report = await faultlab(cwd, `run kvraft ${options}`);
    const page = await view(cwd);

    const [shrinking] = /This is a shrunk run.*?than the options say\./.exec(oneLine(report))!;
    const card = oneLine(await page.locator('#violation').innerText());
    expect(card).toContain(shrinking);
    expect(card).toContain(/Not shown: .*?\./.exec(oneLine(report))![0]);
    const [, slow] = /(s\d) lags/.exec(report)!;
    expect(await page.locator('.failed-state').innerText()).toContain(`${slow} `);
    const source = await page.locator('.source').innerText();
    expect(source).toMatch(/^lag\.ts[^]*\.id\} lags`;\s+5\s+\}\);/);
    expect(source).not.toMatch(/unrelated|raft\/core/);
    expect(await commandOf(page)).toMatch(/^npx faultlab replay \S+\/shrunk\.json/);
    expect(await (await view(cwd, ' --no-source')).locator('.source').count()).toBe(0);
  });

  test('names the folder of a saved plan instead of the latest run', async () => {
    const cwd = folderWith('LICENSE');
    await faultlab(cwd, 'run kv/chaos --seed 3 --bug KV3 --no-shrink');
    await faultlab(cwd, 'run .faultlab/latest --no-shrink');

    expect(await commandOf(await view(cwd))).toContain(' .faultlab/kv/chaos/3/plan.json');
  });

  test('gives the original of a plan that was shrunk its own command', async () => {
    const cwd = folderWith('LICENSE');
    await faultlab(cwd, 'shrink kv/chaos --seed 3 --bug KV3');
    const page = await view(cwd);
    await page.getByRole('link', { name: 'Show the original run' }).click();
    await page.getByRole('link', { name: 'Show the shrunk run' }).waitFor();

    expect(await commandOf(page)).toContain('/3-shrunk/original.json');
  });

  test('has the source of only the shrunk run, and a command for the original', async () => {
    const cwd = folderWith('examples/raft-async.ts');
    const file = join(cwd, 'raft-async.ts');
    writeFileSync(file, readFileSync(file, 'utf8').replace(' && isUpToDate;', ';'));
    await faultlab(cwd, 'sweep raft/chaos-3 --impl raft-async.ts --bail --jobs 1');
    const page = await view(cwd);
    expect(await page.locator('.source').count()).toBe(1);
    await page.getByRole('link', { name: 'Show the original run' }).click();
    await page.getByRole('link', { name: 'Show the shrunk run' }).waitFor();

    expect(await page.locator('.source').count()).toBe(0);
    const text = await page.locator('body').innerText();
    const [, plan] = /no source code.*npx faultlab view (\S+\/\d+\/plan\.json)/.exec(text)!;
    expect(await (await view(cwd, ` ${plan}`)).locator('.source').count()).toBe(1);
  });

  test('opens its list at the put that a shard has lost', async () => {
    const cwd = folderWith('LICENSE');
    const [key] = /\bk\d+\b/.exec(await faultlab(cwd, 'run shardkv/chaos-3 --seed 1 --bug S1'))!;
    const list = (await view(cwd)).locator('.from-end');
    const inSight = (box: Element): string[] =>
      [...box.querySelectorAll('li')]
        .filter((line) => {
          const [own, outer] = [line, box].map((one) => one.getBoundingClientRect());
          return own!.top >= outer!.top - 1 && own!.bottom <= outer!.bottom + 1;
        })
        .map((line) => line.innerText);

    await expect.poll(async () => (await list.evaluate(inSight)).join()).toContain(`key:${key}`);
    expect(new Set((await list.innerText()).match(/\{shard:\d+/g)).size).toBe(1);
  });
});

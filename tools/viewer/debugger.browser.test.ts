import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { problemsIn, RULES } from './testing/node-axe.ts';
import { folderWith } from './testing/node-own-code.ts';
import { describePages } from './testing/node-pages.ts';

/** The ticket of 59 is never released, so the client polls forever. */
const SCENARIO = `import { defineScenario } from 'faultlab/scenarios';
export default defineScenario({ name: 'desk', description: 'a stall', maxSimMs: 3000, setup(t) {
  t.addNode('desk', (env) => {
    const seats = [{ holder: 0 }];
    env.serve({ book({ id }) {
      const [seat] = seats;
      if (seat.holder !== 0) return 'ErrBusy';
      if (id === 59) seat.holder = id;
      return 'OK';
    } });
  });
  t.addClient('client', async (env) => {
    for (let id = 1; id <= 60; id++)
      while ((await env.call('desk', 'book', { id })) !== 'OK') await env.sleep(50);
  });
} });`;

describePages('the page of a stall', (pages) => {
  test('opens where progress ended, and leads from the state to its writer', async () => {
    const cwd = folderWith('LICENSE');
    writeFileSync(join(cwd, 'desk.ts'), SCENARIO);
    const view = ['view', 'desk.ts', '--no-open', '--out', 'page.html'];
    execFileSync(process.execPath, [packageFile('dist/cli/main.js'), ...view], {
      cwd,
      stdio: 'pipe',
    });
    const page = await pages.open(readFileSync(join(cwd, 'page.html'), 'utf8'));
    const text = (selector: string) => expect.poll(() => page.locator(selector).innerText());

    await text('.moments > .is-current').toContain('receives book {id:59} from client: replies OK');
    await text('.from-end').not.toContain('{id:30}');
    await page.locator('.moment[aria-expanded]').click();
    await text('.from-end').toMatch(/\{id:30\}[^]*\{id:59\}[^]*these steps repeat/);

    await page.getByRole('button', { name: 'More controls' }).click();
    await page.locator('#search').fill('book {id:60}');
    await page.getByRole('region', { name: 'Search results' }).getByText('desk <-').first().click();
    await page.getByRole('tab', { name: 'State' }).click();
    for (const name of ['seats', '[0]'])
      await page.getByRole('button', { name, exact: true }).click();
    await page.locator('.state-tree').getByRole('button', { name: '59', exact: true }).click();
    await text('.source-line.is-selected').toContain('seat.holder: 0 -> 59');
    expect(await problemsIn(page, { rules: RULES.light })).toEqual([]);
  });
});

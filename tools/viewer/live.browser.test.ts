import type { Page } from 'playwright-core';
import { beforeAll, expect, test } from 'vitest';
import { checkerPage } from '../../framework/report/page/node-html-page.ts';
import { encodeRun } from './play/address.ts';
import { problemsIn } from './testing/node-axe.ts';
import { describePages } from './testing/node-pages.ts';
import { clickButton, usePlayground } from './testing/node-playground.ts';
import { livePageOf, runOf } from './testing/views.ts';
import { clockText } from './time/clock-text.ts';

const linkTo = async (spec: unknown, digest: string): Promise<string> =>
  `#run=${await encodeRun(spec, digest)}`;

describePages('the timeline of a run that can be changed', (pages) => {
  let html: string;
  beforeAll(async () => {
    html = await livePageOf('raft/initial-election', '1');
  });

  const opened = async (tab: string): Promise<Page> => {
    const page = await pages.open(html);
    await page.getByRole('tab', { name: tab }).click();
    return page;
  };
  /** Waits until a part of the page contains a string. */
  const says = (page: Page, part: string, text: string): Promise<void> =>
    page.locator(part, { hasText: text }).waitFor();

  test.each<[scenario: string, seed: string, bug?: string]>([
    ['raft/late-votes', '3', 'R9'],
    ['raft/chaos-3', '6'],
  ])('a link shows its run: %s seed %s', async (scenario, seed, bug) => {
    const { result } = await runOf(scenario, seed, bug);
    const page = await opened('Run');
    const link = await linkTo({ scenario, seed, bug }, result.digest);
    await page.goto(`${page.url().split('#')[0]}${link}`);
    await says(page, '[role=tabpanel]', result.digest);
    await says(page, 'header', `${scenario} seed ${seed}`);
    expect(await page.locator('.notices').innerText()).toBe('');
  });

  const spec = { scenario: 'raft/quiet', seed: '1' };

  test('the first run shown is the one in the URL', async () => {
    const page = await opened('Run');
    const [address] = page.url().split('#');
    await page.goto('about:blank');
    await page.goto(`${address}#experiment=raft/quiet`);
    expect(await page.locator('header').innerText()).toContain('raft/quiet');
  });

  test('a changed message in a link of 0.4.0 is listed, and can be taken back', async () => {
    const messages = [{ link: 's0>s1', type: 'RequestVote', n: 0, fate: 'drop' }];
    const page = await opened('Try');
    await page.goto(
      page.url().split('#')[0] + (await linkTo({ ...spec, edits: { messages } }, '0')),
    );
    await says(page, '.moves', 'from s0 to s1');
    await clickButton(page, 'Take back move 1');
    await page.getByRole('tab', { name: 'Run' }).click();
    await says(page, '[role=tabpanel]', (await runOf(spec.scenario, spec.seed)).result.digest);
  });

  test('an empty number of servers gets a plain message', async () => {
    const page = await opened('Try');
    await page.goto(`${page.url().split('#')[0]}#scenario=raft/quiet`);
    await page.getByLabel('Number of servers').fill('');
    await page.keyboard.press('Enter');
    await says(page, '.notices', 'Enter the number of servers as a positive integer');
  });

  test('runs the next seed, and undoes that', async () => {
    const page = await opened('Try');
    await page.getByRole('button', { name: 'Next seed' }).click();
    await says(page, 'header', 'seed 2');
    await page.waitForURL(/run=/);
    await page.getByRole('button', { name: 'Undo' }).click();
    await says(page, 'header', 'seed 1');
  });

  test('a click on a lane crashes a server; the fault can be dragged and removed', async () => {
    const page = await opened('Try');
    await page.keyboard.press('0');
    const canvas = page.locator('canvas.diagram');
    const { x, y, width } = (await canvas.boundingBox())!;
    await page.mouse.click(x + width / 2, y + 60);
    await page.getByRole('button', { name: 'Crash' }).click();
    await says(page, '.notices', 'The run is unchanged until');
    const start = page.getByLabel('Start of crash s0, in ms');
    const before = await start.inputValue();
    // Two notices make the top bar higher.
    const barY = (await canvas.boundingBox())!.y + 58;
    await page.mouse.move(x + width * 0.82, barY);
    await page.mouse.down();
    await page.mouse.move(x + width * 0.6, barY, { steps: 5 });
    await page.mouse.up();
    await expect.poll(() => start.inputValue()).not.toBe(before);
    const listed = async (): Promise<string> =>
      `s0 at ${clockText(Number(await start.inputValue()) * 1000)}`;
    await expect
      .poll(async () => (await page.locator('.moves').innerText()).includes(await listed()))
      .toBe(true);
    await page.getByRole('button', { name: 'Remove crash s0' }).click();
    await start.waitFor({ state: 'detached' });
  });

  test('both views offer the same moves, and list those of the other', async () => {
    const page = await opened('Try');
    await page.goto(`${page.url().split('#')[0]}#scenario=raft/quiet&t=100`);
    await says(page, '.clock', '0.100 s');
    await page.keyboard.press('x');
    await page.locator('.menu').waitFor();
    const offered = await page.locator('.menu button').allInnerTexts();
    await clickButton(page, 'Partition');
    await clickButton(page, 'Split');
    await page.getByRole('tab', { name: 'Try' }).click();
    await page.getByLabel(/^Start of partition/).fill('700');
    await page.keyboard.press('Tab');
    await says(page, '.moves', 's2 at 0.700 s');

    await clickButton(page, 'Cluster');
    expect(await page.locator('.moves li').count()).toBe(1);
    await clickButton(page, 'Take back move 1');
    await page.locator('.moves').waitFor({ state: 'detached' });
    await page.locator('[data-node=s0]').click();
    await page.locator('dialog').waitFor();
    const inCluster = await page.locator('dialog button, .move-buttons button').allInnerTexts();
    expect(offered.toSorted()).toEqual(inCluster.toSorted());
  });

  test.each([1024, 1366])('no tab is clipped at %i px', async (width) => {
    const page = await pages.open(html, { width });
    const last = (await page.getByRole('tab', { name: 'Learn' }).boundingBox())!;
    expect(last.x + last.width).toBeLessThanOrEqual(width);
  });

  test('enabling a bug finds a run that exposes it', async () => {
    const page = await opened('Try');
    await page.getByLabel('Known bug').selectOption('R13');
    await says(page, 'header', 'committed index 2 by counting replicas');
    await says(page, 'header', 'raft/figure-8-by-hand');
    await says(page, '.top-bar', 'Known bug R13');
    await says(page, '.try', "The scenario's script injects");
    await page.getByRole('button', { name: /^Try 60/ }).click();
    await page.getByRole('button', { name: /^seed 2: violation, .*a leader commits only/ }).click();
    await says(page, 'header', 'raft/figure-8-by-hand seed 2');
  });

  test('a fault can be injected with the keyboard', async () => {
    const page = await opened('Try');
    await page.keyboard.press('n');
    await page.keyboard.press('x');
    await page.locator('.menu button:focus').waitFor();
    expect(await problemsIn(page)).toEqual([]);
    await page.getByRole('button', { name: 'Pause' }).focus();
    await page.keyboard.press('Enter');
    await says(page, '.notices', 'The run is unchanged until');
    await says(page, '.try-faults', 'pause s');
    expect(await problemsIn(page)).toEqual([]);
  });

  test('a long run can be stopped, and the page still works', async () => {
    const page = await opened('Try');
    // These parameters give millions of events, so the run is still going when the test stops it.
    const params = { chaosMs: 3_000_000, servers: 9, clients: 5, operations: 10_000, pumpMs: 5 };
    const long = { ...spec, params };
    await page.goto(`${page.url().split('#')[0]}${await linkTo(long, '0')}`);
    await page.getByRole('button', { name: 'Stop' }).click();
    await says(page, '.notices', 'The run was stopped.');
    await page.getByRole('button', { name: 'Next seed' }).click();
    await says(page, 'header', 'raft/initial-election seed 2');
  });

  test('an invalid link is reported, and the rest is shown', async () => {
    const markup = '<img src=x onerror=alert(1)>';
    const crash = { id: markup, kind: 'crash', node: 's0', atMs: 100_000, untilMs: 100_001 };
    const page = await opened('Try');
    const [address] = page.url().split('#');
    for (const [notice, sent] of [
      [`no scenario "${markup}"`, { ...spec, scenario: markup }],
      ['seed: ', { ...spec, seed: 5 }],
      [`Bug ${markup} is unknown`, { ...spec, bug: markup }],
      [`fault ${markup}`, { ...spec, edits: { gone: [markup] } }],
      ['the run has already ended', { ...spec, edits: { faults: [crash] } }],
      [`unknown node "${markup}"`, { ...spec, edits: { faults: [{ ...crash, node: markup }] } }],
      ['differs from the one that was shared', spec],
    ] as const) {
      // oxlint-disable-next-line no-await-in-loop
      await page.goto(`${address}${await linkTo(sent, '0')}`);
      // oxlint-disable-next-line no-await-in-loop
      await says(page, '.notices', notice);
    }
    // Open a truncated link in a fresh page.
    await page.goto('about:blank');
    await page.goto(`${address}#run=H4sIAAAAAAAAAw3KSwqAMBAE0bv02h8`);
    await says(page, '.notices', 'truncated or damaged');
    await says(page, 'header', 'raft/initial-election seed 1');
    expect(await page.locator('img').count()).toBe(0);
  });
});

describePages('the timeline of a lesson', (pages) => {
  const openPlayground = usePlayground(pages);

  test("shares the lesson's names, the clock and the speed with the cluster view", async () => {
    const page = await openPlayground('lesson=figure-8&step=4');
    await page.getByLabel('Speed').selectOption('4');
    const clock = await page.locator('.clock').innerText();
    // Copy all text that is drawn on a canvas into the page's title.
    await page.evaluate(() => {
      CanvasRenderingContext2D.prototype.fillText = (text): void => {
        document.title = [...new Set([...document.title.split('|'), text])].join('|');
      };
    });
    await clickButton(page, 'Timeline');
    expect(await page.locator('.clock').innerText()).toBe(clock);
    expect(await page.getByLabel('Speed').inputValue()).toBe('4');
    for (const key of ['0', 'l', 'n', 'f']) await page.keyboard.press(key);
    const texts: string[] = [];
    for (const tab of ['1', '2', '3', '4', '6']) {
      await page.keyboard.press(tab);
      texts.push(await page.locator('.viewer').innerText());
    }
    await expect.poll(() => page.title()).toMatch(/crash S\d/);
    expect([...texts, await page.title()].join(' ')).not.toMatch(/\bs[0-4]\b|move-\d/);
  });
});

describePages('the checker page', (pages) => {
  test('reports a syntax error, says how it read a history, and keeps the input', async () => {
    const page = await pages.open(checkerPage('check'));
    await page
      .getByLabel('Open a file')
      .setInputFiles({ name: 'h.jsonl', mimeType: 'text/plain', buffer: Buffer.from('{"id":') });
    await page.getByRole('button', { name: 'Check' }).click();
    await page.getByRole('alert').getByText('line 1: not JSON').waitFor();
    await page.getByRole('button', { name: 'A stale read' }).click();
    expect(await problemsIn(page)).toEqual([]);
    const text = await page.getByRole('textbox', { name: 'History' }).inputValue();
    await page.getByRole('button', { name: 'Check' }).click();
    await page.locator('header', { hasText: 'violation' }).waitFor();
    await page.getByText('times are column numbers').waitFor();
    expect(await page.getByRole('link', { name: 'Manual' }).isVisible()).toBe(true);
    await page.getByRole('button', { name: 'Edit the history' }).click();
    await page.getByLabel('Model').selectOption('counter');
    await page.getByRole('button', { name: 'Check' }).click();
    await page.getByRole('alert').getByText('expected add or read').waitFor();
    expect(await page.getByRole('textbox', { name: 'History' }).inputValue()).toBe(text);
  });

  test('reads a table with its own names, and says how', async () => {
    const page = await pages.open(checkerPage('check'));
    const table = 'proc;start;end;op;key;value\n1;0;5;set;k;a\n1;6;9;del;k;\n2;10;12;get;k;a\n';
    await page.getByRole('textbox', { name: 'History' }).fill(table);
    await page.getByRole('button', { name: 'Check' }).click();
    await page.locator('header', { hasText: 'violation' }).waitFor();
    await page.getByLabel('How the history was read').getByText('"proc" as client').waitFor();
  });

  test('checks the level that the user selects', async () => {
    const staleRead = [
      { client: 'c0', input: { op: 'write', value: 1 }, output: {} },
      { client: 'c0', input: { op: 'write', value: 2 }, output: {} },
      { client: 'c1', input: { op: 'read' }, output: { value: 1 } },
    ].map((line, id) =>
      JSON.stringify({ id, status: 'ok', invoked: 2 * id, completed: 2 * id + 1, ...line }),
    );
    const page = await pages.open(checkerPage('check'));
    const check = async (level: string): Promise<void> => {
      await page.getByLabel('Level').selectOption(level);
      await page.getByRole('button', { name: 'Check' }).click();
    };
    await page.getByRole('textbox', { name: 'History' }).fill(staleRead.join('\n'));
    await page.getByLabel('Model').selectOption('register');
    await check('serializable');
    await page.getByRole('alert').getByText('has no level "serializable"').waitFor();
    await check('linearizable');
    expect(await page.locator('header .verdict').innerText()).toMatch(/violation/i);
    await page.goBack();
    await check('sequential');
    expect(await page.locator('header .verdict').innerText()).toMatch(/pass/i);
  });
});

import type { Page } from 'playwright-core';
import { beforeAll, expect, test } from 'vitest';
import { checkerPage } from '../report/page/node-html-page.ts';
import { encodeRun } from './play/address.ts';
import { problemsIn } from './testing/node-axe.ts';
import { describePages } from './testing/node-pages.ts';
import { livePageOf, runOf } from './testing/views.ts';

const linkTo = async (spec: unknown, digest: string): Promise<string> =>
  `#run=${await encodeRun(spec, digest)}`;

describePages('a page that runs worlds', (pages) => {
  let html: string;
  beforeAll(async () => {
    html = await livePageOf('raft/initial-election', '1');
  });

  const opened = async (tab: string): Promise<Page> => {
    const page = await pages.open(html);
    await page.getByRole('tab', { name: tab }).click();
    return page;
  };
  /** Waits until a part of the page says something. */
  const says = (page: Page, part: string, text: string): Promise<void> =>
    page.locator(part, { hasText: text }).waitFor();

  test.each<[scenario: string, seed: string, specimen?: string]>([
    ['kv/chaos', '3', 'KV3'],
    ['shardkv/join-basic', '6'],
  ])('a link shows its run: %s seed %s', async (scenario, seed, specimen) => {
    const { result } = await runOf(scenario, seed, specimen);
    const page = await opened('Run');
    const link = await linkTo({ scenario, seed, specimen }, result.digest);
    await page.goto(`${page.url().split('#')[0]}${link}`);
    await says(page, '[role=tabpanel]', result.digest);
    await says(page, 'header', `${scenario} seed ${seed}`);
    expect(await page.locator('.notices').innerText()).toBe('');
  });

  const wish = { scenario: 'raft/quiet', seed: '1' };

  test('what its address names is the first picture', async () => {
    const page = await opened('Run');
    const address = page.url();
    await page.goto('about:blank');
    await page.goto(`${address}#experiment=raft/quiet`);
    expect(await page.locator('header').innerText()).toContain('raft/quiet');
  });

  test('runs with the next seed, and back', async () => {
    const page = await opened('Try');
    await page.getByRole('button', { name: 'Next seed' }).click();
    await says(page, 'header', 'seed 2');
    await page.waitForURL(/#run=/);
    await page.getByRole('button', { name: 'Undo' }).click();
    await says(page, 'header', 'seed 1');
  });

  test('a click on a lane crashes a server; the fault is dragged, and taken out', async () => {
    const page = await opened('Try');
    await page.keyboard.press('0');
    const canvas = page.locator('canvas.diagram');
    const { x, y, width } = (await canvas.boundingBox())!;
    await page.mouse.click(x + width / 2, y + 60);
    await page.getByRole('button', { name: 'Crash' }).click();
    await says(page, '.notices', 'As it was until');
    const start = page.getByLabel('Start of crash s0, in seconds');
    const before = await start.inputValue();
    await page.mouse.move(x + width * 0.82, y + 58);
    await page.mouse.down();
    await page.mouse.move(x + width * 0.6, y + 58, { steps: 5 });
    await page.mouse.up();
    await expect.poll(() => start.inputValue()).not.toBe(before);
    await page.getByRole('button', { name: 'Take out crash s0' }).click();
    await start.waitFor({ state: 'detached' });
  });

  test('a mistake that is switched on is shown at a seed where it shows', async () => {
    const page = await opened('Try');
    await page.getByLabel('Mistake in the code').selectOption('R13');
    await says(page, 'header', 'committed index 2 by counting replicas');
    await says(page, 'header', 'raft/figure-8-by-hand');
    await page.getByRole('button', { name: /^Try 60/ }).click();
    await page.getByRole('button', { name: 'seed 2: violation, Commit Rule' }).click();
    await says(page, 'header', 'raft/figure-8-by-hand seed 2');
  });

  test('a lesson goes from step to step, by keys alone', async () => {
    const page = await opened('Learn');
    await page.getByRole('button', { name: 'Why a server must remember its vote' }).focus();
    await page.keyboard.press('Enter');
    for (const act of ['Watch', 'Cut the link', 'Crash s1', 'Do not write']) {
      const button = page.locator('.lesson-steps .primary', { hasText: act });
      await button.focus();
      await page.keyboard.press('Enter');
      await button.waitFor({ state: 'detached' });
    }
    await says(page, 'header', 'two leaders in term 1: s0 and s2');
    expect(await problemsIn(page)).toEqual([]);
  });

  test('keys alone suffice to let something happen', async () => {
    const page = await opened('Try');
    await page.keyboard.press('n');
    await page.keyboard.press('x');
    await page.locator('.menu button:focus').waitFor();
    expect(await problemsIn(page)).toEqual([]);
    await page.getByRole('button', { name: 'Pause' }).focus();
    await page.keyboard.press('Enter');
    await says(page, '.notices', 'As it was until');
    await says(page, '.try-faults', 'pause s');
    expect(await problemsIn(page)).toEqual([]);
  });

  test('a run that lasts too long is stopped, and the page goes on', async () => {
    const page = await opened('Try');
    // Millions of events: it must not end before the click.
    const params = { chaosMs: 3_000_000, servers: 9, clients: 5, operations: 10_000, pumpMs: 5 };
    const long = { ...wish, params };
    await page.goto(`${page.url().split('#')[0]}${await linkTo(long, '0')}`);
    await page.getByRole('button', { name: 'Stop' }).click();
    await says(page, '.notices', 'The run was stopped.');
    await page.getByRole('button', { name: 'Next seed' }).click();
    await says(page, 'header', 'raft/initial-election seed 2');
  });

  test('a link that cannot be followed is told of, and what can be shown is', async () => {
    const markup = '<img src=x onerror=alert(1)>';
    const crash = { id: markup, kind: 'crash', node: 's0', atMs: 100_000, untilMs: 100_001 };
    const page = await opened('Try');
    const address = page.url();
    for (const [told, sent] of [
      [`no scenario "${markup}"`, { ...wish, scenario: markup }],
      ['seed: ', { ...wish, seed: 5 }],
      [`Bug ${markup} is unknown`, { ...wish, specimen: markup }],
      [`fault ${markup}`, { ...wish, edits: { gone: [markup] } }],
      ['the run has already ended', { ...wish, edits: { faults: [crash] } }],
      [`unknown node "${markup}"`, { ...wish, edits: { faults: [{ ...crash, node: markup }] } }],
      ['not quite the run that was sent', wish],
    ] as const) {
      // oxlint-disable-next-line no-await-in-loop
      await page.goto(`${address}${await linkTo(sent, '0')}`);
      // oxlint-disable-next-line no-await-in-loop
      await says(page, '.notices', told);
    }
    // Opened with nothing on the page yet.
    await page.goto('about:blank');
    await page.goto(`${address}#run=H4sIAAAAAAAAAw3KSwqAMBAE0bv02h8`);
    await says(page, '.notices', 'cut short');
    await says(page, 'header', 'raft/initial-election seed 1');
    expect(await page.locator('img').count()).toBe(0);
  });
});

describePages('a page that judges histories', (pages) => {
  test('says what is wrong with a text, and shows a history; the way back keeps it', async () => {
    const page = await pages.open(checkerPage('check'));
    await page.getByLabel('History').fill('{"id":');
    await page.getByRole('button', { name: 'Check' }).click();
    await page.getByRole('alert').getByText('line 1: not JSON').waitFor();
    await page.getByRole('button', { name: 'An example' }).click();
    expect(await problemsIn(page)).toEqual([]);
    const text = await page.getByLabel('History').inputValue();
    await page.getByRole('button', { name: 'Check' }).click();
    await page.locator('header', { hasText: 'key not found after it existed' }).waitFor();
    await page.goBack();
    expect(await page.getByLabel('History').inputValue()).toBe(text);
  });
});

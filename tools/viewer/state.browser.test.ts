import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { describePages } from './testing/node-pages.ts';
import { line, reportOf } from './testing/recorded.ts';
import { htmlOf, pageOf } from './testing/views.ts';

describePages('node state over time', (pages) => {
  const opened = async (html: string): Promise<Page> => {
    const page = await pages.open(html, { width: 1600, height: 1250 });
    await page.locator('.viewer').waitFor();
    return page;
  };
  const names = async (page: Page): Promise<string[]> =>
    (await page.locator('.gutter-row.fact').allInnerTexts()).map((name) => name.trim());
  const where = (page: Page): Promise<string> => page.locator('.where').innerText();

  /**
   * Returns the [x, y] of a point in the row `name`. `share` is a fraction of the diagram's width.
   */
  async function placeIn(page: Page, name: string, share: number): Promise<[number, number]> {
    const row = page.locator('.gutter-row.fact').filter({ hasText: name }).first();
    const [box, canvas] = [
      await row.boundingBox(),
      await page.locator('canvas.diagram').boundingBox(),
    ];
    return [canvas!.x + canvas!.width * share, box!.y + box!.height / 2];
  }

  async function told(page: Page, name: string, share: number = 0.95): Promise<string> {
    await page.mouse.move(...(await placeIn(page, name, share)));
    return await page.locator('.tooltip').innerText();
  }

  test('a Raft server shows its term, vote, and the log with its marks', async () => {
    const page = await opened(await pageOf('raft/chaos-5', '1'));
    expect(await names(page)).toEqual([]);
    await page.getByRole('button', { name: 's1', exact: true }).click();
    await page.keyboard.press('0');
    expect(await names(page)).toEqual(['term', 'voted for', 'Log']);
    const [, term] = /^term: (\d+)\s+from /.exec(await told(page, 'term'))!;
    expect(await told(page, 'voted for')).toMatch(/^voted for: s\d\s/);
    const log = await told(page, 'Log');
    const [, first] = /^Log: (\d+) to \d+\s/.exec(log)!;
    expect(log).toContain(`a snapshot covers entries up to ${Number(first) - 1}`);
    expect(log).toMatch(/committed \d+, applied \d+\s/);
    expect(log).toContain(`term ${term} from `);
    // Clicking a value in a node's state row selects the event that set that value.
    await page.mouse.click(...(await placeIn(page, 'voted for', 0.95)));
    expect(await page.getByRole('tabpanel').innerText()).toMatch(/^s1 .*RequestVote/);
    await page.keyboard.press('l');
    expect((await names(page)).filter((name) => name === 'Log').length).toBeGreaterThan(3);
    await page.keyboard.press('l');
    expect(await names(page)).toEqual([]);
  });

  test('a key/value store shows the versions of pinned keys', async () => {
    const page = await opened(await pageOf('kv/chaos', '1'));
    expect(await names(page)).toEqual(['k0', 'k1', 'k2']);
    expect(await told(page, 'k1', 0.9)).toMatch(/^k1: version 17, value c\d+\.\d+\s+from /);
    await page.locator('.story-row:not(.rest)').last().click();
    await page.getByRole('tab', { name: 'State' }).click();
    const key = page.getByRole('rowheader').getByRole('button', { name: 'k1' });
    expect(await key.getAttribute('aria-pressed')).toBe('true');
    await key.click();
    expect(await names(page)).toEqual(['k0', 'k2']);
    await key.click();
    expect(await names(page)).toEqual(['k0', 'k1', 'k2']);
  });

  test('a job shows each task with its worker', async () => {
    const page = await opened(await pageOf('mapreduce/chaos-shared', '1'));
    // Closing the graphs makes room for the rows of the tasks.
    await page.keyboard.press('g');
    // Show the whole run with idle time to scale.
    for (const key of ['i', '0']) await page.keyboard.press(key);
    // The coordinator is the only node that publishes any state.
    expect((await names(page)).slice(0, 3)).toEqual([
      'maps done',
      'reduces done',
      'map text-0.txt 0',
    ]);
    expect(await told(page, 'map text-3.txt 0', 0.1)).toMatch(/: running, worker w3, attempts 1/);
    expect(await told(page, 'map text-3.txt 0')).toMatch(/: done, worker w3, attempts 1/);
  });

  test('shards are shown by shard or by group', async () => {
    const page = await opened(await pageOf('shardkv/join-basic', '1'));
    await page.keyboard.press('0');
    const shards = (): Promise<string> => page.locator('.gutter').innerText();
    expect(await shards()).toContain('shard 11');
    await page.getByRole('button', { name: 'by owner' }).click();
    expect(await names(page)).toEqual(['group 1', 'group 2', 'in transit']);
    expect(await shards()).not.toContain('shard 11');
    expect(await told(page, 'group 2')).toMatch(/^group 2: 6 of 12\s+shard 0, shard 1, /);
    await page.getByRole('button', { name: 'g1.s0', exact: true }).click();
    expect(await told(page, 'serves')).toMatch(/^serves: 6 of 12\s+6, 7, 8, 9, 10, 11\s/);
  });

  test('fields are shown even if no view lists them', async () => {
    const show = (payload: object): object => ({ kind: 'state', node: 'mine', payload });
    const records = [show({ mood: 'calm', depth: 3 }), show({ mood: '<b>' }), show({ depth: 4 })];
    const page = await opened(htmlOf(reportOf([...records, { kind: 'wake', node: 'mine' }])));
    expect(await names(page)).toEqual(['mood', 'depth']);
    expect(await told(page, 'mood', 0.6)).toMatch(/^mood: <b>\s/);
    expect(await told(page, 'depth', 0.6)).toMatch(/^depth: 3\s/);
  });

  test('a pass opens with graphs, which share the time axis and the pointer', async () => {
    const page = await opened(await pageOf('kv/chaos', '1'));
    const graphs = page.getByRole('img', { name: 'Graphs of messages' });
    const numbers = page.locator('.graph-names');
    expect(await numbers.innerText()).toMatch(/^Operations[^]*ErrVersion[^]*Latency[^]*Messages/);
    const before = await numbers.innerText();
    const box = (await page.locator('canvas.diagram').boundingBox())!;
    await page.mouse.move(box.x + box.width * 0.4, box.y + 10);
    await expect.poll(() => numbers.innerText()).not.toBe(before);
    const start = await where(page);
    await graphs.click({ position: { x: 400, y: 20 } });
    expect(await where(page)).not.toBe(start);
    await page.getByRole('button', { name: 'Graphs' }).click();
    expect(await graphs.count()).toBe(0);
  });

  test('the graphs say so if a run has no messages', async () => {
    const page = await opened(htmlOf(reportOf([{}], { history: [line(0, 0, undefined)] })));
    await page.keyboard.press('g');
    expect(await page.locator('.stage').innerText()).toContain('This run has no messages');
  });
});

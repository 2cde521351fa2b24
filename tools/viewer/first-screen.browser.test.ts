import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { legibilityProblems, overlapsAmong, timelineTexts } from './testing/legibility.ts';
import { describePages } from './testing/node-pages.ts';
import { pageOf } from './testing/views.ts';

describePages('the first screen of a run', (pages) => {
  const opened = async (scenario: string, seed: string, bug?: string): Promise<Page> => {
    const page = await pages.open(await pageOf(scenario, seed, bug), { width: 1366, height: 768 });
    await page.locator('.gutter-row').first().waitFor();
    return page;
  };
  /** Returns the diagram's texts, and expects that none covers another. */
  const legibleTexts = async (page: Page): Promise<string[]> => {
    const texts = await page.evaluate(timelineTexts);
    expect(overlapsAmong(texts)).toEqual([]);
    return texts.map(({ text }) => text);
  };
  const rowsInSight = (page: Page): Promise<string[]> =>
    page.locator('.gutter').evaluate((gutter) => {
      const { bottom } = gutter.getBoundingClientRect();
      return [...gutter.querySelectorAll('.gutter-row')]
        .filter((row) => row.getBoundingClientRect().bottom <= bottom + 1)
        .map((row) => row.textContent.replaceAll(/[▸▾✕]/g, '').trim());
    });

  test('of a Raft invariant has the logs, and the crashes of the script', async () => {
    const page = await opened('raft/forgotten-election', '1', 'R13');
    const faults = ['crash s0', 'crash s1', 'crash s2', 'clock of s1 50% too fast'];
    expect(await legibleTexts(page)).toEqual(expect.arrayContaining([...faults, '2.043 s']));
    expect(await page.locator('.axis-note').innerText()).toBe('idle time shortened');
    const logs = page.getByRole('region', { name: 'Logs at the failure' }).getByRole('img');
    expect(await logs.getAttribute('aria-label')).toBe('s0: T1; s1: T1; s2: T1');
  });

  test('of a failure with many faults is legible in both views', async () => {
    const page = await opened('raft/chaos-3', '5', 'R6');
    expect((await legibleTexts(page)).join()).toMatch(/vote, term \d+\?/);
    await page.getByRole('button', { name: 'Cluster', exact: true }).click();
    expect(await page.locator('.guide .failure').innerText()).toMatch(/Completeness[^]*fault/);
    expect(await page.evaluate(legibilityProblems, 11)).toEqual([]);
  });

  test('of a lost shard has its row, the controller and the labels of its messages', async () => {
    const page = await opened('shardkv/chaos-3', '1', 'S1');
    expect((await legibleTexts(page)).join()).toMatch(/install shard \d+/);
    const rows = await rowsInSight(page);
    expect(rows.filter((row) => row.startsWith('shard '))).toHaveLength(1);
    expect(rows.join()).toMatch(/,ctrl\d/);
  });

  test('of a busy service has the whole run in its legends, and no arrows', async () => {
    const page = await opened('kvraft/chaos-5', '1');
    expect((await legibleTexts(page)).join()).toContain('Zoom in for arrows');
    const legend = page.locator('.graph-name').first();
    expect(await legend.innerText()).toMatch(/overall\s+OK\s+[1-9]/);
    await page.locator('.story-row:not(.rest)').nth(5).click();
    expect((await legibleTexts(page)).join()).not.toContain('Zoom in for arrows');
    expect(await legend.innerText()).not.toContain('overall');
  });
});

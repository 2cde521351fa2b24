import type { Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { problemsIn, RULES } from './testing/node-axe.ts';
import { describePages, type Look } from './testing/node-pages.ts';
import { line, reportOf } from './testing/recorded.ts';
import { htmlOf, pageOf } from './testing/views.ts';

const showControls = (page: Page): Promise<void> =>
  page.getByRole('button', { name: 'More controls' }).click();

describePages('the timeline', (pages) => {
  const opened = async (html: string, look?: Look): Promise<Page> => {
    const page = await pages.open(html, look);
    await page.locator('.viewer').waitFor();
    return page;
  };
  const where = (page: Page): Promise<string> => page.locator('.where').innerText();
  const tab = (page: Page, name: string): Promise<void> => page.getByRole('tab', { name }).click();

  test.each([
    ['raft/chaos-5', 'is leader', 'committed'],
    ['kv/chaos', 'partition', 'version'],
    ['mapreduce/chaos-shared', 'pause', 'maps done'],
    ['shardkv/join-basic', 'is leader', 'Shards'],
  ])('shows the story and node state of %s', async (scenario, told, known) => {
    const page = await opened(await pageOf(scenario, '1'));
    expect(await page.locator('header').innerText()).toContain(scenario);
    expect(await page.getByRole('region', { name: 'Story' }).innerText()).toContain(told);
    // Jump to the last line of the run's summary. By then, every node has published its state.
    await page.locator('.story-row:not(.rest)').last().click();
    await tab(page, 'State');
    expect(await page.getByRole('tabpanel').innerText()).toContain(known);
    await tab(page, 'Operations');
    expect(await page.getByRole('region', { name: 'Operations' }).innerText()).not.toBe('');
  });

  describe('with a violation', () => {
    test('starts at the violation, and links to its operation and back', async () => {
      const page = await opened(await pageOf('kv/chaos', '3', 'KV3'));
      const card = page.locator('#violation');
      expect(await card.innerText()).toMatch(/put of that value.*ErrVersion[^]*linearizable/);
      expect(await where(page)).toContain('event 495');
      const numbers = (await card.locator('.moment-number').allInnerTexts())
        .map(Number)
        .filter(Boolean);
      expect(numbers).toEqual(numbers.map((_, i) => i + 1));
      expect(numbers.length).toBeGreaterThan(1);
      expect(numbers.length).toBeLessThanOrEqual(10);
      const current = (await card
        .locator('.is-current, .from-end li:last-child')
        .first()
        .boundingBox())!;
      expect(current.y + current.height).toBeLessThan(page.viewportSize()!.height);
      await card.getByRole('button', { name: 'The operation' }).click();
      const details = page.locator('.details-card');
      expect(await details.innerText()).toContain('cannot be linearized');
      await details.getByRole('button', { name: 'Event 495' }).click();
      expect(await page.getByRole('tabpanel').innerText()).toContain('get.reply');
      expect(await page.getByRole('tabpanel').innerText()).toContain('Operation of c3');
    });

    test('follows causes, and highlights the past and the future', async () => {
      const page = await opened(await pageOf('raft/late-votes', '1', 'R9'));
      expect(await page.locator('#violation').innerText()).toContain('two leaders in term 3');
      await showControls(page);
      await tab(page, 'Event');
      await page.getByRole('heading', { name: /RequestVote.reply/ }).waitFor();
      await page.keyboard.press('c');
      expect(await page.locator('.diagram-tools').innerText()).toMatch(/\d+ events before it/);
      const before = await where(page);
      await page.keyboard.press('u');
      expect(await where(page)).not.toBe(before);
      await page.keyboard.press('v');
      expect(await where(page)).toBe(before);
    });
  });

  test('handles the keys that its help lists', async () => {
    const page = await opened(await pageOf('kv/chaos', '1'));
    const tabs = ['Story', 'Event', 'State', 'Operations', 'Run'];
    for (const [i, name] of tabs.entries()) {
      await page.keyboard.press(String(i + 1));
      expect(await page.getByRole('tab', { name }).getAttribute('aria-selected')).toBe('true');
    }
    const start = await where(page);
    await page.keyboard.press('ArrowRight');
    const next = await where(page);
    expect(next).not.toBe(start);
    await page.keyboard.press('ArrowRight');
    await page.keyboard.press('ArrowLeft');
    expect(await where(page)).toBe(next);
    await tab(page, 'Story');
    await page.locator('.chip', { hasText: 'messages' }).click();
    await page.keyboard.press('n');
    expect(await where(page)).toContain('event 54 ');
    await page.keyboard.press('?');
    await page.getByRole('dialog').getByText('zoom to the selection').waitFor();
    await page.keyboard.press('Escape');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    await page.keyboard.press('/');
    await page.keyboard.type('ErrVersion');
    await page.keyboard.press('Enter');
    expect(await page.getByRole('status').innerText()).toMatch(/^\d+ of \d+$/);
  });

  test('handles keys again as soon as its help closes', async () => {
    const page = await opened(await pageOf('kv/chaos', '1'));
    await page.keyboard.press('?');
    await page.getByRole('dialog').waitFor();
    // Press a key in the same task that closes the dialog, before the browser fires its close
    // event.
    const focused = await page.evaluate(() => {
      document.querySelector('dialog')!.close();
      document.body.dispatchEvent(new KeyboardEvent('keydown', { key: '/', bubbles: true }));
      return document.activeElement!.id;
    });
    expect(focused).toBe('search');
  });

  test('plays, zooms to a microsecond, and selects what is clicked', async () => {
    const page = await opened(await pageOf('kv/chaos', '1'));
    const start = await where(page);
    await page.getByRole('button', { name: 'Play' }).click();
    await expect.poll(() => where(page)).not.toBe(start);
    await page.getByRole('button', { name: 'Pause' }).click();
    await page.keyboard.press('0');
    // The first line of the run's summary is about a message from c3 that a partition blocked.
    await page.keyboard.press('/');
    await page.keyboard.type('LOST');
    await page.keyboard.press('Enter');
    await page.keyboard.press('Escape');
    const box = (await page.locator('canvas.diagram').boundingBox())!;
    await page.mouse.move(box.x + box.width / 2, box.y + 300);
    await page.mouse.wheel(0, -6000);
    await expect.poll(() => page.locator('.clock').innerText()).toMatch(/^\d+\.\d{6} s/);
    await page.keyboard.press('0');
    const [x, y] = await message(page);
    await page.mouse.move(x, y);
    expect(await page.locator('.tooltip').innerText()).not.toBe('');
    await page.mouse.click(x, y);
    await expect
      .poll(() => page.getByRole('tab', { name: 'Event' }).getAttribute('aria-selected'))
      .toBe('true');
  });

  /**
   * Returns the [x, y] of a point in a node's timeline row at which an event or message is drawn.
   */
  async function message(page: Page): Promise<[number, number]> {
    const lane = await page.locator('.gutter-row', { hasText: 'server' }).boundingBox();
    const box = (await page.locator('canvas.diagram').boundingBox())!;
    const y = lane!.y + lane!.height / 2;
    for (let dx = 30; dx < box.width; dx += 10) {
      await page.mouse.move(box.x + dx, y);
      const text = await page.locator('.tooltip').allInnerTexts();
      if (/event \d+/.test(text.join())) return [box.x + dx, y];
    }
    throw new Error('there is nothing in the lane');
  }

  test('hides and restores messages and nodes', async () => {
    const page = await opened(await pageOf('kv/chaos', '1'));
    await page.getByRole('button', { name: 'Filter', exact: true }).click();
    const box = page.getByRole('dialog', { name: 'Filter' });
    await box.getByLabel('c0').uncheck();
    expect(await page.locator('.gutter').innerText()).not.toContain('c0');
    await box.getByLabel('c0').check();
    expect(await page.locator('.gutter').innerText()).toContain('c0');
  });

  test('never renders strings from a run as markup', async () => {
    const owned = `document.title='owned'`;
    const evil = `</script><script>${owned}</script><img src=x onerror="${owned}">`;
    const history = [{ ...line(0, 0, 20), client: evil, input: { key: evil }, output: evil }];
    const base = reportOf(
      [
        { kind: 'invocation', node: evil, payload: { key: evil } },
        { kind: 'message', node: evil, label: evil, from: 'a', to: evil, n: 0, payload: evil },
        { kind: 'fault', label: evil, text: evil, payload: { kind: evil } },
        { kind: 'state', node: evil, payload: { [evil]: evil } },
        { kind: 'log', node: evil, text: evil },
      ],
      { history, spans: [{ row: evil, what: evil, mark: '<', fromMs: 0, toMs: 1 }] },
    );
    const result = { ...base.result, seed: evil, reason: evil, check: evil, event: 2 };
    const page = await opened(htmlOf({ ...base, result }));
    for (const key of ['l', 'g']) await page.keyboard.press(key);
    for (const name of ['Event', 'State', 'Operations', 'Run', 'Story']) await tab(page, name);
    await page.getByRole('button', { name: 'Filter', exact: true }).click();
    expect(await page.title()).toContain('</script>');
    expect(await page.title()).not.toBe('owned');
    expect(await page.locator('img').count()).toBe(0);
    expect(await page.locator('#violation').innerText()).toContain(evil);
  });

  test('explains that a run has no trace or operations', async () => {
    const page = await opened(htmlOf(reportOf([])));
    expect(await page.getByRole('tabpanel').innerText()).toContain('no trace');
    for (const [name, words] of [
      ['Event', 'Nothing is selected'],
      ['State', 'expose no state'],
      ['Operations', 'No client'],
    ] as const) {
      await tab(page, name);
      expect(await page.getByRole('tabpanel').innerText()).toContain(words);
    }
  });

  test.each(['light', 'dark'] as const)('is accessible in %s', async (scheme) => {
    const page = await opened(await pageOf('raft/late-votes', '1', 'R9'), { scheme });
    const problems: string[] = [];
    const rules = RULES[scheme];
    problems.push(...(await problemsIn(page, { rules, part: '#violation' })));
    await showControls(page);
    for (const key of ['l', 'g']) await page.keyboard.press(key);
    problems.push(...(await problemsIn(page, { rules })));
    for (const name of ['Event', 'State', 'Operations', 'Run']) {
      await tab(page, name);
      problems.push(...(await problemsIn(page, { rules, part: '[role=tabpanel]' })));
    }
    await page.getByRole('button', { name: 'Filter', exact: true }).click();
    problems.push(...(await problemsIn(page, { rules, part: 'dialog, [role=dialog]' })));
    await page.keyboard.press('?');
    problems.push(...(await problemsIn(page, { rules, part: 'dialog, [role=dialog]' })));
    expect(problems).toEqual([]);
  });
});

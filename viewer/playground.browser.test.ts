/* oxlint-disable no-await-in-loop -- a user does one thing after the other */
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { problemsIn, RULES } from './testing/node-axe.ts';
import { describePages } from './testing/node-pages.ts';
import { clickButton, sharedFragment, usePlayground } from './testing/node-playground.ts';

/** A link that version 0.2.0 created: `raft/quiet`, with s0 crashed at 510 ms. */
const OLD_LINK =
  'run=H4sIAAAAAAAAAx2NQQ6CMBBF7_LXFYupgtzBExgXhQ46EUugQ1yQ3t2pu__f-5nZMfptksn36GCrU2Vh8OX0Qr' +
  'cjDRT9yrOq1Y9yXDYmUZ-IgrJaIwWWVLb_M5ruO7jID0c6lIWXm-JzbQ22KDyV1lxagzfHMhxWr98M4hxIa7LIj5wN' +
  'Aj8piZKGnLtSGwY3kuubHvkHGX1ED7UAAAA';

/** Returns the accessible name of each node, such as `s0, leader, term 1`. */
function nodesOf(page: Page): Promise<(string | null)[]> {
  return page.locator('[data-node]').evaluateAll((nodes) => nodes.map((node) => node.ariaLabel));
}

function waitForText(page: Page, selector: string, text: string | RegExp): Promise<void> {
  return page.locator(selector, { hasText: text }).first().waitFor();
}

/** Returns the terms in each row of the log grid. */
function logsOf(page: Page): Promise<string | null> {
  return page.locator('.kind-log svg').getAttribute('aria-label');
}

describePages('the playground', (pages) => {
  const open = usePlayground(pages);

  test('crashing the leader plays on to a new election, and Ctrl-Z undoes it', async () => {
    const page = await open('system=raft&t=600', { isAnimated: true });
    await page.getByRole('button', { name: 's4, leader, term 1' }).click();
    await clickButton(page, 'Crash');
    await page.getByRole('button', { name: /leader, term 2/ }).waitFor();
    expect(await nodesOf(page)).toContain('s4, crashed, term 1');
    await page.keyboard.press('Control+z');
    await page.getByRole('button', { name: 's4, leader, term 1' }).waitFor();
    expect(await page.locator('.clock').innerText()).toBe('600.0 ms');
  });

  test('a partition is drawn, and can be healed', async () => {
    const page = await open('system=raft&t=600');
    await clickButton(page, 'Partition');
    expect(await problemsIn(page)).toEqual([]);
    await clickButton(page, 'Split');
    await waitForText(page, '.narration', 'The network is split: s2, s3, s4 | s0, s1.');
    expect(await page.locator('.side').count()).toBe(2);
    await clickButton(page, 'Heal');
    await waitForText(page, '.narration', 'The network has healed.');
    expect(await page.locator('.side').count()).toBe(0);
  });

  test('the number of servers can be changed, and an invalid number is reported', async () => {
    const page = await open('system=raft');
    await clickButton(page, 'Settings');
    const servers = page.getByLabel('Number of servers');
    await servers.fill('7');
    await servers.blur();
    await expect.poll(() => nodesOf(page)).toHaveLength(7);
    await servers.fill('99');
    await servers.blur();
    await waitForText(page, '.notices', 'servers: expected number to be <=');
    expect(await nodesOf(page)).toHaveLength(7);
  });

  test('the Figure 8 lesson shows the five panels of the paper, by keyboard alone', async () => {
    const page = await open('lesson=figure-8');
    const seen: (string | null)[] = [];
    for (let step = 1; step <= 5; step++) {
      await waitForText(page, '.guide', `Step ${step} of 5`);
      expect(await page.locator('.answer').count()).toBe(0);
      await page.getByRole('button', { name: 'Yes', exact: true }).press('Enter');
      await page.locator('.kind-log .outline').first().waitFor({ state: 'attached' });
      seen.push(await logsOf(page));
      await page.locator('.guide h2:focus').waitFor();
      await page.keyboard.press('Tab');
      await page.keyboard.press('Enter');
    }
    expect(seen).toEqual([
      'S1: 1 2; S2: 1 2; S3: 1; S4: 1; S5: 1',
      'S1: 1 2; S2: 1 2; S3: 1; S4: 1; S5: 1 3',
      'S1: 1 2 4; S2: 1 2; S3: 1 2; S4: 1; S5: 1 3',
      'S1: 1 3; S2: 1 3; S3: 1 3; S4: 1 3; S5: 1 3',
      'S1: 1 2 4; S2: 1 2 4; S3: 1 2 4; S4: 1; S5: 1 3',
    ]);
    await waitForText(page, '.guide', 'Lose a committed entry');
    await open('system=raft');
    await waitForText(page, '.guide button', /Figure 8.*Completed/);
  });

  test('a step hides its outcome until it has played', async () => {
    const page = await open('lesson=figure-8&step=3', { isAnimated: true });
    await clickButton(page, 'Yes');
    await waitForText(page, '.guide', 'You predicted: Yes');
    expect(await page.locator('.guide').innerText()).not.toContain('Three of five');
    await clickButton(page, 'Skip to the outcome');
    await waitForText(page, '.answer', 'The answer is: No');
    await waitForText(page, '.guide', 'Three of five');
  });

  test('the URL keeps the lesson, the step and the cursor, and both views share it', async () => {
    const page = await open('lesson=figure-8&step=3');
    await clickButton(page, 'No');
    await page.waitForURL(/#lesson=figure-8&step=3&t=2180$/);
    await page.reload();
    await waitForText(page, '.panel-note', 'on 3 of 5 servers');
    await clickButton(page, 'Timeline');
    await waitForText(page, '.where', /2\.180.000 s/);
    expect(await sharedFragment(page)).toBe('lesson=figure-8&step=3&t=2180&view=timeline');
  });

  test('with reduced motion nothing plays by itself; otherwise the run starts', async () => {
    const page = await open('system=raft');
    expect(await page.locator('.play-button').innerText()).toBe('Play');
    await open('system=raft', { isAnimated: true });
    expect(await page.locator('.play-button').innerText()).toBe('Pause');
  });

  test('the two bars start with at most ten controls', async () => {
    const page = await open('system=raft');
    const controls = page.locator(
      '.top-bar > :is(button, .segments), .play-bar :is(button, input)',
    );
    expect(await controls.count()).toBeLessThanOrEqual(10);
  });

  test('a failure marks both conflicting clients and lists the fault', async () => {
    const page = await open('challenge=err-maybe&t=1');
    await page.locator('[data-message="c0 server put 0"]').press('Enter');
    await clickButton(page, 'Drop');
    await page.locator('.outcome.solved').waitFor();
    await page.getByRole('slider').press('End');
    await waitForText(page, '.failure', /from c0 to server was lost.*c1: acquire.*c0: acquire/);
    expect(await page.locator('.ring.is-bad').count()).toBe(2);
    expect(await problemsIn(page)).toEqual([]);
  });

  test.each([
    ['lesson=nothing', 'no lesson "nothing"', 'raft/quiet'],
    ['lesson=figure-8&step=9', 'no step "9"', 'Figure 8'],
    ['lesson=figure-8&t=soon', 'invalid time "soon"', 'Figure 8'],
    ['lesson=figure-8&step=2&run=H4sIAAAA', 'truncated or damaged', 'Figure 8'],
    ['system=<img src=x>', 'no system "<img src=x>"', 'raft/quiet'],
    ['bug=R999', 'no bug "R999"', 'raft/quiet'],
    ['less%', 'unknown parameter', 'raft/quiet'],
  ])('#%s says what is wrong, and opens what it can', async (fragment, notice, place) => {
    const page = await open(fragment.replace('<', '%3C'));
    expect(await page.locator('.notices').innerText()).toContain(notice);
    expect(await page.locator('.place').innerText()).toContain(place);
    expect(await page.locator('img').count()).toBe(0);
  });

  test('the links of version 0.2.0 still open', async () => {
    const page = await open(`t=600&${OLD_LINK}`);
    expect(await nodesOf(page)).toContain('s0, crashed, term 1');
    await open('experiment=kv/chaos');
    await waitForText(page, '.place', 'kv/chaos');
    await open('mistake=R13');
    await waitForText(page, '.failure', /failed check: "a leader commits only/);
    await waitForText(page, '.top-bar', 'Deliberate bug R13');
  });

  test.each(['light', 'dark'] as const)('is accessible in the %s theme', async (scheme) => {
    for (const lesson of ['figure-8&step=3', 'moving-shard', 'last-task', 'commit-wait']) {
      const page = await open(`lesson=${lesson}`, { scheme });
      await page.locator('.question button').first().click();
      expect(await problemsIn(page, { rules: RULES[scheme] })).toEqual([]);
    }
  });

  test('fits a phone, with all servers visible', async () => {
    const page = await open('lesson=figure-8', { width: 390, height: 800 });
    const edges = await page
      .locator('[data-node], .top-bar > *, .play-bar > *, .pane')
      .evaluateAll((elements) => elements.map((element) => element.getBoundingClientRect().right));
    expect(Math.max(...edges)).toBeLessThanOrEqual(390);
    expect(await nodesOf(page)).toHaveLength(5);
    await clickButton(page, 'Timeline');
    expect((await page.locator('header .verdict').boundingBox())!.width).toBeGreaterThan(30);
    expect(await page.locator('header').evaluate(({ scrollWidth }) => scrollWidth)).toBe(390);
  });
});

import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { encodeRun } from './play/address.ts';
import { problemsIn } from './testing/node-axe.ts';
import { describePages } from './testing/node-pages.ts';
import {
  clickButton,
  sharedFragment,
  usePlayground,
  waitForText,
} from './testing/node-playground.ts';

/** A link that version 0.2.0 created: `raft/quiet`, with s0 crashed at 510 ms. */
const OLD_LINK =
  'run=H4sIAAAAAAAAAx2NQQ6CMBBF7_LXFYupgtzBExgXhQ46EUugQ1yQ3t2pu__f-5nZMfptksn36GCrU2Vh8OX0Qr' +
  'cjDRT9yrOq1Y9yXDYmUZ-IgrJaIwWWVLb_M5ruO7jID0c6lIWXm-JzbQ22KDyV1lxagzfHMhxWr98M4hxIa7LIj5wN' +
  'Aj8piZKGnLtSGwY3kuubHvkHGX1ED7UAAAA';

/** Returns the accessible name of each node, such as `s0, leader, term 1`. */
function nodesOf(page: Page): Promise<(string | null)[]> {
  return page.locator('[data-node]').evaluateAll((nodes) => nodes.map((node) => node.ariaLabel));
}

describePages('the playground', (pages) => {
  const open = usePlayground(pages);

  test('crashing the leader plays on to a new election, and Ctrl-Z undoes it', async () => {
    const page = await open('system=raft&t=600', { isAnimated: true });
    await page.getByRole('button', { name: 'S5, leader, term 1' }).click();
    await clickButton(page, 'Crash');
    await page.getByRole('button', { name: /leader, term 2/ }).waitFor();
    expect(await nodesOf(page)).toContain('S5, crashed, term 1');
    await page.keyboard.press('Control+z');
    await page.getByRole('button', { name: 'S5, leader, term 1' }).waitFor();
    expect(await page.locator('.clock').innerText()).toBe('0.600 s');
  });

  test('a partition is drawn, and can be healed', async () => {
    const page = await open('system=raft&t=600');
    await clickButton(page, 'Partition');
    expect(await problemsIn(page)).toEqual([]);
    await clickButton(page, 'Split');
    await waitForText(page, '.narration', 'A fault started: partition');
    expect(await page.locator('.side').count()).toBe(1);
    await clickButton(page, 'Heal');
    await waitForText(page, '.narration', 'A fault ended: partition');
    expect(await page.locator('.side').count()).toBe(0);
  });

  test('the number of servers can be changed, and an invalid number is reported', async () => {
    const page = await open('system=raft');
    await clickButton(page, 'Settings');
    const servers = page.getByLabel('Number of servers');
    const CLIENTS = 1;
    await servers.fill('7');
    await servers.blur();
    await expect.poll(() => nodesOf(page)).toHaveLength(7 + CLIENTS);
    await servers.fill('99');
    await servers.blur();
    await waitForText(page, '.notices', 'servers: expected number to be <=');
    expect(await nodesOf(page)).toHaveLength(7 + CLIENTS);
  });

  test('a follower can be made to time out, and its request is shown as a table', async () => {
    const page = await open('system=raft&t=600');
    await page.locator('[data-node=S2]').press('Enter');
    await clickButton(page, 'Time out');
    await page.locator('.moves li').waitFor();
    await clickButton(page, 'Step');
    expect(await nodesOf(page)).toContain('S2, candidate, term 2');
    await page.locator('[data-message^="S2 S1 RequestVote "]').press('Enter');
    expect(await page.locator('.payload tr').allInnerTexts()).toContain('term\t2');
    expect(await problemsIn(page)).toEqual([]);
  });

  test('free play continues beyond the end of its first run', async () => {
    // The first run lasts about 8 s.
    const page = await open('system=raft&t=5700', { isAnimated: true });
    await page.getByLabel('Speed').selectOption('0.5');
    await clickButton(page, 'Play');
    await expect.poll(() => sharedFragment(page)).toContain('&run=');
    expect(await page.locator('.play-button').innerText()).toBe('Pause');
    await page.getByLabel('Position in the run').press('End');
    await waitForText(page, '.clock', /^16\.\d+ s$/);
  });

  test('a move is made even if it leaves a later move without an effect', async () => {
    const moves = [
      { do: 'crash', node: 's0', atMs: 500 },
      { do: 'restart', node: 's0', atMs: 1200 },
    ];
    const page = await open(
      `t=800&run=${await encodeRun({ scenario: 'raft/quiet', seed: '1', moves }, '')}`,
    );
    await page.locator('[data-node=s0]').press('Enter');
    await clickButton(page, 'Restart');
    await waitForText(page, '.moves', 'Restart s0 at 0.800 s');
  });

  test('a move after the end of the run is rejected with its reason', async () => {
    const page = await open('system=raft&t=99999');
    await page.locator('[data-node=S2]').press('Enter');
    await clickButton(page, 'Crash');
    await waitForText(page, '.notices', /not made.*the run has already ended/);
    expect(await page.locator('.moves li').count()).toBe(0);
  });

  test('with reduced motion nothing plays by itself; otherwise the run starts', async () => {
    const page = await open('system=raft');
    expect(await page.locator('.play-button').innerText()).toBe('Play');
    await open('system=raft', { isAnimated: true });
    expect(await page.locator('.play-button').innerText()).toBe('Pause');
  });

  test('the two bars start with at most ten controls', async () => {
    const page = await open('system=raft');
    const inBar = '.step-pair, input, select, :not(.step-pair) > button';
    const controls = page.locator(`.top-bar > :is(button, .segments), .play-bar :is(${inBar})`);
    expect(await controls.count()).toBeLessThanOrEqual(10);
  });

  test('a failure marks both conflicting clients and lists the fault', async () => {
    const page = await open('challenge=err-maybe&t=1');
    await page.locator('[data-message="c0 server put 0"]').press('Enter');
    await clickButton(page, 'Drop');
    await clickButton(page, 'Skip to the result');
    await page.locator('.outcome.solved').waitFor();
    await waitForText(page, '.failure', /from Ann to server was lost.*Bob: acquire.*Ann: acquire/);
    expect(await page.locator('.ring.is-bad').count()).toBe(2);
    expect(await problemsIn(page)).toEqual([]);
  });

  test.each([
    ['lesson=nothing', 'no lesson "nothing"', 'raft/bank'],
    ['lesson=figure-8&step=99', 'no step "99"', 'Figure 8'],
    ['lesson=figure-8&t=soon', 'invalid time "soon"', 'Figure 8'],
    ['lesson=figure-8&step=2&run=H4sIAAAA', 'truncated or damaged', 'Figure 8'],
    ['system=<img src=x>', 'no system "<img src=x>"', 'raft/bank'],
    ['bug=R999', 'no bug "R999"', 'raft/bank'],
    ['less%', 'unknown parameter', 'raft/bank'],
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
    await waitForText(page, '.top-bar', 'Known bug R13');
  });
});

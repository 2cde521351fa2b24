/** Tests what the playground remembers of lessons. Each test has its own profile of the browser. */
import type { BrowserContext, Page } from 'playwright-core';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { describePages, TIMEOUT_MS } from './testing/node-pages.ts';
import {
  clickButton,
  sharedFragment,
  usePlayground,
  waitForText,
} from './testing/node-playground.ts';

describePages('the progress in lessons', (pages) => {
  const open = usePlayground(pages);
  let first: Page;
  beforeAll(async () => {
    first = await open('system=kv');
  });

  async function newProfile(): Promise<BrowserContext> {
    const profile = await first.context().browser()!.newContext({ reducedMotion: 'reduce' });
    profile.setDefaultTimeout(TIMEOUT_MS);
    onTestFinished(() => profile.close());
    return profile;
  }

  async function openTab(profile: BrowserContext, fragment: string): Promise<Page> {
    const page = await profile.newPage();
    await page.goto(`${first.url().split('#')[0]}#${fragment}`);
    await page.locator('.guide').waitFor();
    return page;
  }

  async function listOf(profile: BrowserContext): Promise<string> {
    return await (await openTab(profile, 'system=kv')).locator('.guide').innerText();
  }

  async function doStep(page: Page, step: number): Promise<void> {
    await page.locator('.step-bar button').nth(step).click();
    await page.locator('.step-bar button').nth(step).and(page.locator('[aria-current]')).waitFor();
    const options = page.locator('.options button');
    if ((await options.count()) > 0) await options.first().click();
    await page.getByRole('button', { name: 'Watch again' }).waitFor();
  }

  async function solveChallenge(profile: BrowserContext): Promise<Page> {
    const page = await openTab(profile, 'challenge=err-maybe&t=1');
    await page.locator('[data-message="c0 server put 0"]').press('Enter');
    await clickButton(page, 'Drop');
    await clickButton(page, 'Skip to the result');
    await page.locator('.outcome.solved').waitFor();
    return page;
  }

  test('is merged from two tabs', async () => {
    const profile = await newProfile();
    const lesson = await openTab(profile, 'lesson=err-maybe');
    await doStep(lesson, 0);
    await solveChallenge(profile);
    await doStep(lesson, 1);

    expect(await listOf(profile)).toMatch(/2 of \d+ steps done[^]*Solved/);
  });

  test("does not include the solution in somebody else's link", async () => {
    const link = await sharedFragment(await solveChallenge(await newProfile()));
    const profile = await newProfile();
    const page = await openTab(profile, link);
    await waitForText(page, '[data-outcome=solved]', 'they earn no progress');
    // A step makes the page write its own address.
    const opened = page.url();
    await clickButton(page, 'Step back');
    await page.waitForURL((url) => url.href !== opened);
    await page.reload();
    await clickButton(page, 'Skip to the result');
    await waitForText(page, '[data-outcome=solved]', 'they earn no progress');

    expect(await listOf(profile)).not.toContain('Solved');
  });

  test("includes a solution whose moves are the user's own from before a reload", async () => {
    const profile = await newProfile();
    const page = await solveChallenge(profile);
    await page.waitForURL(/run=/);
    // This challenge has a single move, so the attempt has been graded before the reload too.
    await page.evaluate('localStorage.clear()');
    await page.reload();
    await page.getByLabel('Position in the run').press('End');
    await page.locator('.outcome.solved').waitFor();

    expect(await listOf(profile)).toContain('Solved');
  });

  test("does not include the challenge's solution after one more move", async () => {
    const profile = await newProfile();
    const page = await openTab(profile, 'challenge=figure-8');
    const hint = page.getByRole('button', { name: 'Hint', exact: true });
    await hint.waitFor();
    // oxlint-disable-next-line no-await-in-loop -- each click reveals the next hint
    while (await hint.isVisible()) await hint.click();
    await clickButton(page, 'Play the solution');
    await page.locator('[data-outcome=solved]').waitFor({ state: 'attached' });
    await clickButton(page, 'Step back');
    await page.locator('[data-node]').last().press('Enter');
    await page
      .getByRole('button', { name: /^Crash/ })
      .first()
      .click();
    await waitForText(page, '.guide', 'Your moves');
    await clickButton(page, 'Skip to the result');
    await page.locator('[data-outcome=solved]').waitFor({ state: 'attached' });

    expect(await page.evaluate('JSON.stringify(localStorage)')).not.toContain('isSolved\\":true');
  });

  test('does not include a step that a link opens at some moment', async () => {
    const page = await openTab(await newProfile(), 'lesson=figure-8&step=4&t=2180');
    await page.getByRole('button', { name: 'Watch again' }).waitFor();

    expect(await page.evaluate('JSON.stringify(localStorage)')).not.toContain('done');
  });

  test('does not include the steps that were skipped', async () => {
    const profile = await newProfile();
    const page = await openTab(profile, 'lesson=err-maybe');
    await doStep(page, 0);
    await doStep(page, (await page.locator('.step-bar button').count()) - 1);

    expect(await listOf(profile)).toMatch(/2 of \d+ steps done/);
  });

  test('includes what version 0.21.0 has stored', async () => {
    const profile = await newProfile();
    const page = await openTab(profile, 'system=kv');
    await page.evaluate(
      `localStorage.setItem('faultlab-progress:err-maybe', '{"steps":2,"isSolved":true}')`,
    );
    await doStep(await openTab(profile, 'lesson=err-maybe'), 2);

    expect(await listOf(profile)).toMatch(/3 of \d+ steps done[^]*Solved/);
  });
});

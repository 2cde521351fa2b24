/** Solves find-the-bug challenges in a browser, through the playground's controls. */
/* oxlint-disable no-await-in-loop -- a user makes one move after the other */
import type { Page } from 'playwright-core';
import { beforeAll, expect, test } from 'vitest';
import { Registry } from '../../framework/pack/registry.ts';
import { attemptSpec, type Challenge } from '../../framework/pack/challenge.ts';
import { executeSpec } from '../../framework/loader/live/execute-spec.ts';
import {
  DEFAULT_DELAY_MS,
  isMessageMove,
  type MessageMove,
  type Move,
  type PartitionMove,
  type RequestMove,
} from '../../framework/pack/moves.ts';
import { parseRunSpec } from '../../framework/loader/live/parse-run-spec.ts';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { clusterViewOf } from '../../framework/report/cluster/default-view.ts';
import { packs } from '../../scenarios/catalogue.ts';
import { Trace } from '../../sim/index.ts';
import { decodeRun, parseAddress } from './play/address.ts';
import { describePages } from './testing/node-pages.ts';
import { clickButton, sharedFragment, usePlayground } from './testing/node-playground.ts';
import { isPlayedInFull } from './testing/sampled-packs.ts';

const registry = new Registry(packs);
const platform = { host: nodeHost(), clockMs: () => 0 };

const all = packs.flatMap((pack) =>
  (pack.lessons ?? []).flatMap(({ name, challenge }) =>
    challenge === undefined ? [] : [{ pack, name, challenge }],
  ),
);

const firstWith = (kind: Move['do']): unknown =>
  all.find(({ challenge }) => challenge.solution.some((move) => move.do === kind));

/** The challenges to solve, which together use every kind of move that a solution needs. */
const challenges = all.filter(
  (one) =>
    isPlayedInFull(one.pack) || one.challenge.solution.some((move) => firstWith(move.do) === one),
);

/** Returns the time at which a message is sent in the run that a URL names, in ms. */
async function sendTime(
  challenge: Challenge,
  fragment: string,
  move: MessageMove,
): Promise<number> {
  const { run } = parseAddress(`#${fragment}`).address;
  const spec =
    run === undefined ? attemptSpec(challenge, []) : parseRunSpec((await decodeRun(run)).wish);
  const { report } = await executeSpec(registry, spec, 'picture', platform);
  const sent = Trace.from(report.trace).records.find(
    ({ kind, from, to, label, n }) =>
      kind === 'send' &&
      from === move.from &&
      to === move.to &&
      label === move.type &&
      n === move.n,
  );
  return sent!.timeUs / 1000;
}

/**
 * Opens the menu of a node or message with the keyboard. A click could miss, because another
 * element may cover the node or message.
 */
async function openMenu(page: Page, selector: string): Promise<void> {
  expect(await page.locator(selector).count(), `${selector} is on screen`).toBeGreaterThan(0);
  await page.locator(selector).first().press('Enter');
}

async function partition(page: Page, { sides: [a, b] }: PartitionMove): Promise<void> {
  await clickButton(page, 'Partition');
  for (const row of await page.locator('[data-side-of]').all()) {
    const id = (await row.getAttribute('data-side-of'))!;
    await row.getByLabel(a.includes(id) ? 'Side A' : b.includes(id) ? 'Side B' : 'Both').check();
  }
  await clickButton(page, 'Split');
}

async function request(page: Page, { run }: Challenge, { intent }: RequestMove): Promise<void> {
  const { requests = [] } = clusterViewOf(registry.viewsOf(run.scenario), run.scenario);
  await clickButton(page, 'Send request');
  if (requests.length <= 1) return;
  const offered = requests.find((one) => JSON.stringify(one.intent) === JSON.stringify(intent));
  expect(offered, 'the view offers the request').toBeDefined();
  await page.locator('dialog button').nth(requests.indexOf(offered!)).click();
}

async function makeMove(page: Page, challenge: Challenge, move: Move): Promise<void> {
  if (move.do === 'partition') return await partition(page, move);
  if (move.do === 'request') return await request(page, challenge, move);
  if (isMessageMove(move)) {
    await openMenu(page, `[data-message="${move.from} ${move.to} ${move.type} ${move.n}"]`);
    await page.getByLabel('Delay in ms').fill(String(move.delayMs ?? DEFAULT_DELAY_MS));
  } else if ('node' in move) {
    await openMenu(page, `[data-node="${move.node}"]`);
  }
  if (move.do === 'timeout') return await clickButton(page, 'Time out');
  await clickButton(page, move.do[0]!.toUpperCase() + move.do.slice(1));
}

/**
 * Shows a run at a time, without loading the page and its simulator again. The URL is more precise
 * than dragging the slider.
 */
async function seek(page: Page, fragment: string, atMs: number): Promise<void> {
  await page.evaluate(
    (hash) => {
      history.replaceState(null, '', hash);
      dispatchEvent(new PopStateEvent('popstate'));
    },
    `#t=${atMs}&${fragment.replace(/&t=[^&]*/, '')}`,
  );
  // The page rewrites its URL, with the time last, once it shows the run.
  await page.waitForURL(({ hash }) => !hash.startsWith('#t='));
}

describePages('the challenge', (pages) => {
  const open = usePlayground(pages);
  let page: Page;
  beforeAll(async () => void (page = await open('')));

  test.each(challenges)('$name can be solved in the page', async ({ name, challenge }) => {
    const { solution } = challenge;
    let fragment = `challenge=${name}`;
    for (const [i, move] of solution.entries()) {
      const atMs = isMessageMove(move) ? await sendTime(challenge, fragment, move) : move.atMs;
      await seek(page, fragment, atMs);
      await makeMove(page, challenge, move);
      await page.locator('.moves li').nth(i).waitFor();
      fragment = await sharedFragment(page);
    }
    // The verdict appears only when the attempt has played to its end.
    await page.getByLabel('Position in the run').press('End');
    expect(await page.locator('[data-outcome]').getAttribute('data-outcome')).toBe('solved');
  });
});

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { Registry } from '../harness/define/registry.ts';
import { specOfPlan } from '../harness/live/spec-of-plan.ts';
import { Target } from '../harness/run/node-target.ts';
import { htmlPage } from '../report/page/node-html-page.ts';
import { runPage } from '../report/page/run-page.ts';
import { packs } from '../scenarios/catalogue.ts';
import { openPage } from './open-page.ts';
import { median } from './measure.ts';
import type { Cell } from './table.ts';

const QUIET = 'raft/initial-election';

/** The scenarios for measuring pages that rerun the simulation in the browser, smallest first. */
const CHANGED = [
  ['Raft election', QUIET],
  ['Raft chaos, 5 servers', 'raft/chaos-5'],
  ['sharded KV chaos', 'shardkv/chaos-3'],
] as const;

const CLICKS = 15;
const FRAMES = 60;

/** Measures how quickly a live page, which runs simulations in the browser, responds to input. */
export async function measureLive(browser: Browser, folder: string): Promise<Cell[][]> {
  const rows: Cell[][] = [];
  for (const [name, scenario] of CHANGED) {
    const file = join(folder, `${name}.html`);
    writeFileSync(file, await livePageOf(scenario));
    const started = performance.now();
    const page = await openPage(browser, file);
    const opened = performance.now() - started;
    await page.getByRole('tab', { name: 'Try' }).click();
    const changed = await clicks(page);
    // Measure dragging a fault only in the fault-free scenario. The benchmark adds a crash and
    // drags it, and other faults would make the crash's position on screen unpredictable.
    const rate = scenario === QUIET ? await dragging(page) : undefined;
    await page.close();
    rows.push([name, opened / 1000, changed, rate]);
  }
  return rows;
}

async function livePageOf(scenario: string): Promise<string> {
  const registry = new Registry(packs);
  const target = await Target.open(registry, { scenario, overrides: {} }, {});
  const report = await target.run({ from: { seed: '1' }, isTraced: true, isPictured: true });
  const page = runPage(report, registry.viewsOf(scenario));
  return htmlPage(scenario, page, { again: specOfPlan(registry, report.plan) });
}

/** Returns the median time from a click on "Next seed" until the new diagram is drawn, in ms. */
async function clicks(page: Page): Promise<number> {
  await page.getByRole('button', { name: 'Next seed' }).waitFor();
  return median(
    await page.evaluate<number[]>(`(async () => {
      const frame = () => new Promise(requestAnimationFrame);
      const seed = () => document.querySelector('header h1').textContent;
      const took = [];
      for (let n = 0; n < ${CLICKS}; n++) {
        const before = seed();
        const clicked = performance.now();
        document.querySelector('[aria-label="Next seed"]').click();
        while (seed() === before) await frame();
        took.push((await frame()) - clicked);
      }
      return took;
    })()`),
  );
}

/**
 * Returns the frame rate while the mouse drags a crash along the timeline. The page reruns the
 * simulation continuously during the drag.
 */
async function dragging(page: Page): Promise<number> {
  await page.keyboard.press('0');
  const { x, y, width } = (await page.locator('canvas.diagram').boundingBox())!;
  await page.mouse.click(x + width / 2, y + 60);
  await page.getByRole('button', { name: 'Crash' }).click();
  await page.locator('.notices', { hasText: 'The run is unchanged until' }).waitFor();
  const gaps = page.evaluate<number[]>(`new Promise((done) => {
    const gaps = [];
    let before = performance.now();
    const frame = (now) => {
      gaps.push(now - before);
      before = now;
      if (gaps.length > ${FRAMES}) done(gaps.slice(1));
      else requestAnimationFrame(frame);
    };
    requestAnimationFrame(frame);
  })`);
  await page.mouse.move(x + width * 0.82, y + 58);
  await page.mouse.down();
  await page.mouse.move(x + width * 0.5, y + 58, { steps: FRAMES });
  await page.mouse.up();
  return 1000 / median(await gaps);
}

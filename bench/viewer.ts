/**
 * Benchmarks the viewer in headless Chromium (FAULTLAB_CHROMIUM, or /usr/bin/chromium). For pages
 * of several sizes, it reports the file size, load time, frame rate while panning and memory. It
 * also measures how fast live pages respond to a click.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import {
  checkOperations,
  linearizationInfo,
  versionedKvModel,
  type VersionedKvOperation,
} from '../porcupine-ts/index.ts';
import { packs } from '../scenarios/catalogue.ts';
import { Registry } from '../harness/define/registry.ts';
import { historyPage } from '../report/page/history-page.ts';
import { htmlPage } from '../report/page/node-html-page.ts';
import { runPage } from '../report/page/run-page.ts';
import { Target } from '../harness/run/node-target.ts';
import { versionedKvHistory } from './checker-workloads.ts';
import { measureLive } from './live-pages.ts';
import { median, withTempFolder } from './measure.ts';
import { openPage, withBrowser } from './open-page.ts';
import { measurePlayground } from './playground.ts';
import type { Cell, Table } from './table.ts';

/** The runs to view: a name, a scenario, and parameters that make the run long. */
const CASES = [
  ['Raft, 20 s', 'raft/chaos-5', { chaosMs: 15_000 }],
  ['KV on Raft, 20 s', 'kvraft/chaos-5', { chaosMs: 18_000, operations: 1500 }],
  ['KV on 7 servers, 200,000 events', 'kvraft/chaos-7', { chaosMs: 22_000, operations: 10_000 }],
] as const;

/** The histories to view: a name, the number of operations, and whether it has a violation. */
const HISTORIES = [
  ['history, correct', 100_000, false],
  ['history, faulty', 100_000, true],
] as const;

/** Number of times that each page is opened. */
const OPENINGS = 5;
/** Number of frames in each panning measurement. */
const FRAMES = 90;
/** Zoom levels at which panning is measured. Each level halves the visible part of the run. */
const ZOOMS = [1, 4, 8];

/** A generated page and its number of events or operations. */
interface GeneratedPage {
  readonly name: string;
  readonly count: number;
  readonly html: string;
}

async function generateRunPage([
  name,
  scenario,
  set,
]: (typeof CASES)[number]): Promise<GeneratedPage> {
  const registry = new Registry(packs);
  const target = await Target.open(registry, { scenario, overrides: { params: { ...set } } }, {});
  const report = await target.run({ from: { seed: '1' }, isTraced: true, isPictured: true });
  const html = htmlPage(name, runPage(report, registry.viewsOf(scenario)));
  return { name, count: report.result.events, html };
}

function generateHistoryPage([
  name,
  operations,
  faulty,
]: (typeof HISTORIES)[number]): GeneratedPage {
  const keys = 10;
  const history: VersionedKvOperation[] = [];
  for (let key = 0; key < keys; key++) {
    const size = { operations: operations / keys + key, clients: 20, faulty: faulty && key === 7 };
    for (const operation of versionedKvHistory(size)) {
      const { clientId, input } = operation;
      const client = `c${String(clientId)} of key ${key}`;
      history.push({ ...operation, clientId: client, input: { ...input, key: `key-${key}` } });
    }
  }
  const result = checkOperations(versionedKvModel, history, { verbose: true });
  const { steps } = result;
  const page = historyPage(
    {
      file: 'history.jsonl',
      model: versionedKvModel.name,
      verdict: faulty ? 'violation' : 'pass',
      steps,
      remarks: [],
      info: linearizationInfo(versionedKvModel, history, result),
      notes: history.map((_, index) => ({ line: index + 1, more: '' })),
    },
    4000,
  );
  return { name, count: history.length, html: htmlPage(name, page) };
}

async function measure(
  browser: Browser,
  folder: string,
  generated: GeneratedPage,
): Promise<Cell[]> {
  const { name, count, html } = generated;
  const file = join(folder, `${name}.html`);
  writeFileSync(file, html);
  const opened: number[] = [];
  for (let n = 0; n < OPENINGS; n++) {
    const started = performance.now();
    const page = await openPage(browser, file);
    opened.push(performance.now() - started);
    await page.close();
  }
  const page = await openPage(browser, file);
  const rates = await measurePanning(page);
  const memory = await measureMemory(browser);
  await page.close();
  return [name, count, Buffer.byteLength(html) / 1e6, median(opened) / 1000, ...rates, memory];
}

/** Returns the median frame rate while panning, for each zoom level. */
async function measurePanning(page: Page): Promise<number[]> {
  const rates: number[] = [];
  for (const zoom of ZOOMS) {
    await page.keyboard.press('0');
    for (let n = 0; n < zoom; n++) await page.keyboard.press('+');
    const gaps = await page.evaluate<number[]>(`new Promise((done) => {
      const canvas = document.querySelector('canvas.diagram');
      const gaps = [];
      let before = performance.now();
      const frame = (now) => {
        gaps.push(now - before);
        before = now;
        if (gaps.length > ${FRAMES}) return done(gaps.slice(1));
        const deltaX = gaps.length % 40 < 20 ? 12 : -12;
        canvas.dispatchEvent(new WheelEvent('wheel', { deltaX, bubbles: true, cancelable: true }));
        requestAnimationFrame(frame);
      };
      requestAnimationFrame(frame);
    })`);
    rates.push(1000 / median(gaps));
  }
  return rates;
}

/** Returns the resident memory of the largest renderer process in MB, or `unknown`. */
async function measureMemory(browser: Browser): Promise<Cell> {
  const session = await browser.newBrowserCDPSession();
  const { processInfo } = await session.send('SystemInfo.getProcessInfo');
  await session.detach();
  const sizes = processInfo
    .filter(({ type }) => type === 'renderer')
    .map(({ id }) => /VmRSS:\s+(\d+) kB/.exec(readProcessStatus(id))?.[1])
    .map(Number);
  const largest = Math.max(...sizes);
  return Number.isFinite(largest) ? largest / 1024 : 'unknown';
}

function readProcessStatus(id: number): string {
  try {
    return readFileSync(`/proc/${id}/status`, 'utf8');
  } catch {
    return '';
  }
}

async function measurePages(browser: Browser, folder: string, filter: string): Promise<Table[]> {
  const matches = ([name]: readonly [string, ...unknown[]]): boolean => name.includes(filter);
  const rows = [];
  for (const each of CASES.filter(matches)) {
    rows.push(await measure(browser, folder, await generateRunPage(each)));
  }
  for (const each of HISTORIES.filter(matches)) {
    rows.push(await measure(browser, folder, generateHistoryPage(each)));
  }
  const frameRates = ZOOMS.map((zoom) => `fps at ${2 ** zoom}x zoom`);
  const tables: Table[] = [
    {
      title: 'Saved pages: size, load time, frame rate while panning, and memory',
      columns: ['page', 'events or ops', ['file MB', 2], ['load s', 2], ...frameRates, 'memory MB'],
      rows,
    },
    {
      title: 'Live pages, which rerun the simulation in the browser',
      columns: ['page', ['load s', 2], 'ms from click to new diagram', 'fps while dragging'],
      rows: 'live'.includes(filter) ? await measureLive(browser, folder) : [],
    },
  ];
  if ('lessons'.includes(filter)) tables.push(await measurePlayground(browser, folder));
  return tables.filter((table) => table.rows.length > 0);
}

/**
 * Measures the pages whose name contains `filter`. The filter `live` selects the pages that rerun
 * the simulation in the browser, and `lessons` selects the playground.
 */
export async function run(filter: string): Promise<Table[]> {
  const names = [...[...CASES, ...HISTORIES].map(([name]) => name), 'live', 'lessons'];
  if (!names.some((name) => name.includes(filter))) {
    throw new Error(`no page name contains "${filter}"; the pages are: ${names.join('; ')}`);
  }
  return await withBrowser((browser) =>
    withTempFolder((folder) => measurePages(browser, folder, filter)),
  );
}

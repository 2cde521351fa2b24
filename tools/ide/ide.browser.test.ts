/** Tests the built page in Chromium. The tests share one tab, and run in order. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import type { Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseSettings } from '../../framework/definitions/define/params.ts';
import { scenarioNamed, Registry } from '../../framework/pack/registry.ts';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { gradedTests } from '../grade/grading.ts';
import { layersOf } from '../../scenarios/solution-exports.ts';
import type { SentFailure } from '../../framework/definitions/files/sent-failure-file.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import { Fixture } from '../../framework/loader/load/node-fixture.ts';
import { labPacks } from '../../scenarios/labs.ts';
import { userModules } from '../../scenarios/node-user-modules.ts';
import { problemsIn } from '../viewer/testing/node-axe.ts';
import { describePages, TIMEOUT_MS } from '../viewer/testing/node-pages.ts';
import { expectSameParts } from '../viewer/testing/report-parts.ts';
import { DATA_ID, type PageData } from './page-data.ts';
import {
  example,
  replaceCode,
  serveCourse,
  storedFile,
  type ServedCourse,
} from './testing/node-course.ts';

/** The obvious solution of step 0B, which takes the seat too late. */
const BOX_OFFICE = `export function makeBoxOffice(seats: number, charge: Function) {
  let free = seats;
  const sell = async (customer: string) => {
    console.log('free', free);
    if (free <= 0) return false;
    await charge(customer);
    free--; // too late
    return true;
  };
  return { sell };
}`;

const ASK_IN_TURN = `export async function askAll(peers: any[]) {
  const names = [];
  for (const peer of peers) names.push(await peer.call('name', null));
  return names;
}`;

const GRADES_LAB = { meta: { budget: [1_650_000, 'the command grades all of lab 2'] } } as const;

let folder: string;
let served: ServedCourse;
let page: Page;

/** Tests the open lab, and waits until the result contains a text. */
async function expectResult(text: string): Promise<void> {
  await page.keyboard.press('Control+s');
  await expect.poll(() => page.locator('.report').innerText()).toContain(text);
}

const button = (name: string | RegExp): Locator => page.getByRole('button', { name, exact: true });

describePages('the page of the labs', (pages) => {
  beforeAll(async () => {
    served = await serveCourse();
    folder = served.folder;
    page = await pages.open(`${served.url}course/index.html#first-exercise`, {
      width: 1280,
      height: 720,
    });
  });
  afterAll(() => served.close());

  test('a visitor sees the bank fail, asks why, and fixes it', async () => {
    await page.locator('.cm-content').waitFor();
    await page.keyboard.press('Tab');
    await page.keyboard.press('Enter');
    await page.locator('.cm-focused').waitFor();
    await page.keyboard.press('Control+s');
    await page.locator('.cited').waitFor();
    expect(await page.locator('.cm-focused .cm-activeLineGutter').innerText()).toBe('1');
    const timeline = (await page.locator('.report .from-end').boundingBox())!;
    expect(timeline.y + 100).toBeLessThan(page.viewportSize()!.height);
    await page.getByRole('button', { name: /last\.c0 \d -> 1/ }).click();
    await expect
      .poll(() => page.locator('.cm-line.cited').allInnerTexts())
      .toEqual([expect.stringContaining('state.last[client] = number')]);
    await page.getByRole('button', { name: /^state\.last\["c0"\] = [23]$/ }).click();
    await page.getByRole('button', { name: /^Why state\.last.*deposits\.ts:12/ }).waitFor();
    expect(await problemsIn(page)).toEqual([]);

    const lines = await page.locator('.cm-line').allInnerTexts();
    await page.locator('.cm-line:has(+ .values)').first().click();
    await page.keyboard.press('End');
    await page.keyboard.type('x');
    await page.keyboard.press('Backspace');
    expect(await page.locator('.cm-line').allInnerTexts()).toEqual(lines);

    await page.getByRole('button', { name: 'Watch this run' }).click();
    await page.frameLocator('iframe').getByText('This run fails').click();
    expect(await page.locator('article').isVisible()).toBe(true);
    const bank = readFileSync(packageFile('examples/deposits.ts'), 'utf8');
    await replaceCode(page, bank);
    await page.keyboard.press('Control+s');
    await page.frameLocator('iframe').getByText('The violation is gone').waitFor();
    await button('Report').click();

    await replaceCode(page, bank.replace('(state.last[client] ?? 0)', 'state.last[client]'));
    await expectResult("deposits.ts:10 Object is possibly 'undefined'");
    await page.getByRole('heading', { name: 'deposits/no-faults fails' }).waitFor();
    await replaceCode(page, `${bank}\nvoid Promise.resolve('').length;`);
    await expectResult('Did you forget await?');
    await replaceCode(page, bank);
    await expectResult('The bank passes');
  });

  test('a step of lab 0 fails, and its output leads to the moment that printed it', async () => {
    await page.getByRole('link', { name: /^0, / }).click();
    await page.getByRole('link', { name: /^0B, / }).click();
    await button('0b-await.ts').waitFor();
    await replaceCode(page, BOX_OFFICE);
    await expectResult('Read rule 1 of lab 0B');
    await page.locator('.values', { hasText: 'free <= 0 is false' }).waitFor();
    expect(await page.locator('.report .timeline').innerText()).toContain(
      'receives sell from c4: replies true',
    );
    await button(/^Console \(\d\)$/).click();
    await page
      .locator('.console')
      .getByRole('button', { name: /^0\.\d+ office free 2$/ })
      .first()
      .click();

    await page.locator('.cm-line.cited', { hasText: 'console.log' }).waitFor();
    expect(await page.locator('.cited + .values').innerText()).toContain('free = 2');
    expect(await problemsIn(page)).toEqual([]);
  });

  test('a sent failure replays with the command, and runs here only if allowed', async () => {
    const download = page.waitForEvent('download');
    await button('Send this failure').click();
    const file = join(folder, 'sent.json');
    await (await download).saveAs(file);
    const sent = JSON.parse(readFileSync(file, 'utf8')) as SentFailure;
    const args = [packageFile('cli/faultlab.js'), 'replay', file];
    const replay = spawnSync(process.execPath, args, { cwd: folder, encoding: 'utf8' });
    expect([replay.status, replay.stderr]).toEqual([1, '']);
    expect(replay.stdout).toContain(sent.digest);

    const outside = Buffer.from(JSON.stringify({ ...sent, files: { '../a.ts': '' } }));
    await page.setInputFiles('input[type=file]', { name: 'a.json', mimeType: '', buffer: outside });
    await page.getByRole('alert').getByText('expected relative paths').waitFor();

    await replaceCode(
      page,
      BOX_OFFICE.replace('await charge', 'free--;\nawait charge').replace('free--; //', '//'),
    );
    const storage = await page.evaluate('JSON.stringify(localStorage)');
    await page.setInputFiles('input[type=file]', file);
    await button('Run it').waitFor();
    await expectResult('Nothing has run yet');
    await button('Run it').click();
    await page.locator('.card .reason', { hasText: sent.reason }).waitFor();
    await replaceCode(page, '// an edit by the receiver');
    await button('Back to my work').click();
    expect(await page.evaluate('JSON.stringify(localStorage)')).toBe(storage);
  });

  test('any seed of a test can be run and watched, even if it passes', async () => {
    await button('Tests').click();
    await page.getByLabel('seed of tasks/box-office').fill('17');
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { name: 'tasks/box-office passes seed 17' }).waitFor();
    await button('Watch this run').click();
    await page.frameLocator('iframe').getByText('This run passes').waitFor();
  });

  test("a sequential loop has the command's report, in the order of time", async () => {
    await page.getByRole('link', { name: /^0A, / }).click();
    await button('0a-tasks.ts').waitFor();
    await replaceCode(page, ASK_IN_TURN);
    await expectResult('What happened');
    writeFileSync(join(folder, '0a-tasks.ts'), ASK_IN_TURN);
    const args = [packageFile('cli/faultlab.js'), 'run', 'tasks/ask-all', '--impl', '0a-tasks.ts'];
    const { stdout } = spawnSync(process.execPath, args, { cwd: folder, encoding: 'utf8' });

    await expectSameParts(page.locator('.report'), stripVTControlCharacters(stdout));
    expect(await page.locator('.report .timeline').innerText()).toMatch(
      /^[^\d]*from 0\.001 until 0\.1\d\d, these steps repeat[^]*\n0\.19\d\s+s3 /,
    );
  });

  test('a sleep without await is explained, and a run that hangs keeps its output', async () => {
    await page.getByRole('link', { name: /^0H, / }).click();
    await button('0h-at-least-once.ts').waitFor();
    const callerThat = (does: string): string =>
      `export const makeRetryingCaller = (env) => ({ async call(args) {\n${does}\n} });`;

    await replaceCode(
      page,
      callerThat("for (;;) { env.send('server', 'request', { args }); env.sleep(1); }"),
    );
    await expectResult('before the error');

    await replaceCode(page, callerThat('for (;;) await env.sleep(5000);'));
    await expectResult('Polling: client in call 0h-at-least-once.ts:2');

    await replaceCode(
      page,
      callerThat("console.log({ args }); env.log('next');\n/(a+)+b/.test('a'.repeat(99));"),
    );
    await page.keyboard.press('Control+s');
    const line = page.locator('.console li', { hasText: 'client {args:ant}' });
    await line.waitFor();
    await button('Stop').click();
    await page.getByText('No test is running').waitFor();
    expect(await line.isVisible()).toBe(true);
    await page.locator('.console li', { hasText: 'client next' }).waitFor();
    expect(await page.locator('.report .quoted').innerText()).toMatch(/^\/\(a\+\)\+b/);
  });

  test('the keyboard adds a file, renames across files, and goes to a definition', async () => {
    const { keyboard } = page;
    await page.getByRole('link', { name: /^1, / }).click();
    await button('mapreduce.ts').press('ArrowRight');
    await keyboard.press('Enter');
    await page.getByLabel('Name of the file').fill('lib/index');
    await keyboard.press('Enter');
    await button('Delete lib/index.ts').waitFor();
    await replaceCode(page, 'export const twice = (n: number, by = 2) => by * n;');
    await button('mapreduce.ts').click();
    await replaceCode(
      page,
      "import { twice } from './lib';\nexport const makeWorker = () => twice",
    );
    await keyboard.type('(1,');
    await page.locator('.symbol b', { hasText: 'by?: number' }).waitFor();
    await page.locator('.cm-line', { hasText: 'import' }).getByText('twice').click();
    await keyboard.press('F12');
    await page.locator('.cm-line', { hasText: 'export const twice' }).getByText('twice').click();
    await keyboard.press('F2');
    await page.getByLabel('New name').fill('scale');
    await keyboard.press('Enter');
    await expect.poll(() => storedFile(page, 'mapreduce.ts')).toContain('=> scale(1,)');
    await expectResult('the solution does not export makeCoordinator');

    const width = async (): Promise<number> =>
      (await page.locator('.handout').boundingBox())!.width;
    const before = await width();
    await page.getByRole('separator', { name: 'Width of the handout' }).press('ArrowRight');
    await expect.poll(width).toBeGreaterThan(before);
    await button('lib/index.ts').click();
    await button('Delete lib/index.ts').click();
    expect(await storedFile(page, 'lib/index.ts')).toBeNull();
  });

  test('the workers of a job that never ends have the lines at which they poll', async () => {
    await page.getByRole('link', { name: /^1, / }).click();
    await button('mapreduce.ts').click();
    const code = example('mapreduce').replace("await this.report('reduce', task, attempt);", '');
    await replaceCode(page, code);
    await page.keyboard.press('Control+s');
    const [ask, sleep] = ["call('ask'", 'env.sleep(100)'].map(
      (text) => code.slice(0, code.indexOf(text)).split('\n').length,
    );

    const loops = page.locator('.is-loops');
    // The job runs until its limit of virtual time, and then again for the report.
    await loops.waitFor({ timeout: 4 * TIMEOUT_MS });
    expect(await loops.innerText()).toBe(`Polling: w0 w1 w2 in run mapreduce.ts:${ask},${sleep}`);
    await loops.getByRole('link').last().click();
    const cursorLine = (): Promise<string> => page.locator('.cm-activeLineGutter').innerText();
    await expect.poll(cursorLine).toBe(String(sleep));
  });

  test(
    'bad code is reported with its line, and the editor shows type errors',
    GRADES_LAB,
    async () => {
      await page.getByRole('link', { name: /^2, / }).click();
      await page.getByRole('button', { name: 'kv.ts' }).waitFor();
      await expectResult('To do: lab 2');
      expect(await page.locator('.report').innerText()).toContain('Not run in this page');
      const serverThat = (does: string): string => `export function makeKvServer() {\n${does}\n}`;

      await replaceCode(
        page,
        serverThat('console.log(41 + 1); for (;;) try { [].push(0); } catch {}'),
      );
      await expectResult('this code was stopped');
      expect(await page.locator('.card.bad').innerText()).toContain('kv.ts:2');
      await page.locator('.cm-lintRange-error').waitFor();
      await button(/^Console \(1\)$/).waitFor();

      await replaceCode(page, serverThat('return Date.now();'));
      await expectResult('kv.ts:2 uses Date');

      await replaceCode(
        page,
        example('kv').replace("isRetry && err !== 'OK' ? 'ErrMaybe' : err", 'err'),
      );
      await expectResult('Read rule');
      expect(await page.locator('article li.broken').innerText()).toContain('ErrMaybe');

      await page.getByRole('button', { name: 'Score' }).click();
      const impl = join(folder, 'kv.ts');
      writeFileSync(impl, (await storedFile(page, 'kv.ts'))!);
      const args = [packageFile('cli/faultlab.js'), 'grade', impl, '--lab', '2', '--jobs', '1'];
      const { stdout } = spawnSync(process.execPath, args, { cwd: folder, encoding: 'utf8' });
      const [, score] = /score ([1-9]\d):/.exec(stdout)!;
      expect(await page.locator('.score').innerText()).toContain(`gives it ${score}.`);

      await replaceCode(page, serverThat(`throw new Error('<img src=x>');`));
      await expectResult('<img src=x>');
    },
  );

  test('an export can be imported, and a damaged one changes nothing', async () => {
    const exported = await storedFile(page, 'kv.ts');
    const download = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Export' }).click();
    const file = join(folder, 'my-labs.zip');
    await (await download).saveAs(file);
    await page.getByRole('alert').getByText('exported as my-labs.zip').waitFor();
    const zip = readFileSync(file);
    const upload = async (buffer: Buffer, text: string): Promise<void> => {
      await page.setInputFiles('input[type=file]', { name: 'a.zip', mimeType: '', buffer });
      await page.getByRole('alert').getByText(text).waitFor();
    };
    await replaceCode(page, '// edited');
    const damaged = Buffer.from(zip);
    damaged[zip.indexOf('my-labs/kv.ts') + 80]! ^= 1;

    expect(zip.includes('my-labs/package.json')).toBe(true);
    await upload(damaged, 'a.zip was not imported');
    expect(await storedFile(page, 'kv.ts')).toBe('// edited');
    await upload(zip, 'Your previous files are in the history');
    expect(await storedFile(page, 'kv.ts')).toBe(exported);

    await page.getByRole('button', { name: 'History' }).click();
    await page.getByText('Before the import').click();
    expect(await page.locator('.diff .added').allInnerTexts()).toEqual(['+// edited']);
    expect(await problemsIn(page)).toEqual([]);
    await button('Restore kv.ts').click();
    expect(await page.locator('.cm-content').innerText()).toBe('// edited');
  });

  test('the handout quotes the failure of the run that is watched', async () => {
    await page.getByRole('link', { name: /^2, / }).click();
    await button('kv.ts').waitFor();
    await replaceCode(page, example('kv').replace(/`.*token\(\)\}`/, "'locked'"));
    await expectResult('This is a shrunk run');
    const shrunk = await page.locator('.report .reason').innerText();
    await button('Watch this run').click();
    await page.locator('iframe').waitFor();
    expect(await page.locator('.broken-note').innerText()).toBe(shrunk);
    await button('Report').click();
    await button('Show the original run').click();
    await expect
      .poll(() => page.locator('.report').innerText())
      .toMatch(/^(?![^]*shrunk)[^]*What happened/);
  });

  test('a phone opens the handout of a part, and links a skeleton to it', async () => {
    await page.setViewportSize({ width: 390, height: 800 });
    await button('Code').click();
    await page.getByRole('link', { name: /^5B, / }).click();
    const heading = page.getByRole('heading', { name: /^5B: / });
    await heading.waitFor();
    const top = (await page.locator('article').boundingBox())!.y;
    expect(Math.abs((await heading.boundingBox())!.y - top)).toBeLessThan(30);

    await button('Code').click();
    expect(await page.locator('.cm-line').first().innerText()).not.toContain('handouts/');
    await button('the handout').click();
    await page.locator('article:focus').waitFor();
    await button('Test').click();
    await page.locator('.report .card').first().waitFor();
    await page.setViewportSize({ width: 1280, height: 720 });
  });

  test('the handouts link to their lessons, and name no command', async () => {
    const { handouts } = JSON.parse(await page.locator(`#${DATA_ID}`).innerText()) as PageData;
    const text = Object.values(handouts).join();
    expect(text).not.toMatch(/npx |<code>(faultlab |grade|--)/);
    for (const [item] of text.matchAll(/<strong>Lessons?:[^]*?<\/li>/g))
      expect(item).toMatch(/^(?![^]*&quot;).*assets\/lessons-\w+\.html#lesson=/);
    expect(text).toContain('<strong>Lesson:');
  });

  test('runs of all five labs have the verdicts and digests of the command', async () => {
    const impl = join(folder, 'solution');
    const labs = ['mapreduce', 'kv', 'raft', 'kvraft', 'shardkv'];
    const files = Object.fromEntries(labs.map((lab) => [`${lab}.ts`, example(lab)]));
    files['raft.ts'] = files['raft.ts']!.replace(/const isFree = .*/, 'const isFree = true;');
    mkdirSync(impl);
    for (const [name, text] of Object.entries(files)) writeFileSync(join(impl, name), text);
    const all = gradedTests(labPacks, ['1', '2', '3', '4', '5'], layersOf(labPacks, [])).filter(
      ({ scenario }) => scenarioNamed(labPacks, scenario)!.once !== true,
    );
    const tests = all.filter(
      (one) =>
        one.name === 'raft/late-votes' ||
        one === all.find(({ component }) => component === one.component),
    );
    const summaryOf = ({ scenario, verdict, digest, reason }: RunResult): string =>
      [scenario, verdict, digest, reason].join();
    const expected: string[] = [];
    for (const { scenario, set, schedule } of tests) {
      const spec = { scenario, impl, overrides: { params: parseSettings(set), schedule } };
      const fixture = await Fixture.open(new Registry(labPacks), spec, userModules);
      expected.push(
        summaryOf((await fixture.run({ from: { seed: '1' }, isTraced: false })).result),
      );
    }

    const results = await page.evaluate<RunResult[]>(`(async () => {
      const { assets } = JSON.parse(document.getElementById('${DATA_ID}').textContent);
      for (const name in assets) assets[name] = new URL(assets[name], location.href).href;
      const grader = new Worker(assets.grader, { type: 'module' });
      const call = (name, ...args) => new Promise((resolve, reject) => {
        grader.onmessage = ({ data }) =>
          data.event || (data.error ? reject(data.error) : resolve(data.value));
        grader.postMessage([0, name, args]);
      });
      await call('start', assets, {});
      const results = [];
      const files = ${JSON.stringify(files)};
      for (const { lab, name } of ${JSON.stringify(tests)}) {
        const run = { files, unit: String(lab), reference: [], test: name, seed: '1' };
        results.push((await call('runOne', run)).result);
      }
      grader.terminate();
      return results;
    })()`);

    expect(results.map(summaryOf)).toEqual(expected);
    expect(new Set(results.map(({ verdict }) => verdict))).toEqual(new Set(['pass', 'violation']));
  });
});

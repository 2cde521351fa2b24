/** Tests that the page loses no work, and sends what it shows. Each test has its own profiles. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BrowserContext, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { serveSite } from '../site/testing/node-serve.ts';
import { describePages, TIMEOUT_MS } from '../viewer/testing/node-pages.ts';
import { clickButton, downloadFile, waitForText } from '../viewer/testing/node-playground.ts';
import saved from './app/ui/saved-by-0.23.0.json' with { type: 'json' };
import {
  example,
  replaceCode,
  serveCourse,
  storedFile,
  type ServedCourse,
} from './testing/node-course.ts';

let served: ServedCourse;

async function openTab(profile: BrowserContext, part: string): Promise<Page> {
  const page = await profile.newPage();
  await page.goto(`${served.url}course/index.html#${part}`);
  await page.locator('.cm-content').waitFor();
  return page;
}

async function openPart(page: Page, part: string, file: string): Promise<void> {
  await page.getByRole('link', { name: new RegExp(`^${part}, `) }).click();
  await page.getByRole('textbox', { name: file }).waitFor();
}

/** Tests some code, and waits for the timeline of its failure. */
async function failWith(page: Page, code: string): Promise<void> {
  await replaceCode(page, code);
  await page.keyboard.press('Control+s');
  await page.locator('.report .timeline').waitFor();
}

async function addFile(page: Page, name: string, code: string): Promise<void> {
  await clickButton(page, 'Add a file');
  await page.getByLabel('Name of the file').fill(name);
  await page.keyboard.press('Enter');
  await page.getByRole('textbox', { name: `${name}.ts` }).waitFor();
  await replaceCode(page, code);
}

const tabsOf = (page: Page): Promise<string[]> =>
  page.getByRole('toolbar', { name: 'Files' }).locator('[aria-pressed]').allInnerTexts();

const rowsOf = (page: Page): Locator => page.locator('.report .timeline li > :first-child');

const reportOf = (page: Page): Promise<string> => page.locator('.report').innerText();

const waitUntilIdle = (page: Page): Promise<void> =>
  waitForText(page, '.result .foot', 'No test is running');

/** Presses Test and then Stop, before any test can finish. */
async function testAndStop(page: Page): Promise<void> {
  await page.evaluate(`(async () => {
    document.querySelector('.code .primary').click();
    await Promise.resolve();
    document.querySelector('.result .foot button').click();
  })()`);
  await waitUntilIdle(page);
}

describePages('the work in the page of the labs', (pages) => {
  let blank: Page;
  beforeAll(async () => {
    served = await serveCourse();
    blank = await pages.open('<p>');
  });
  afterAll(() => served.close());

  /** Opens a part in a new profile of the browser. */
  async function visit(part: string): Promise<Page> {
    const profile = await blank.context().browser()!.newContext();
    profile.setDefaultTimeout(TIMEOUT_MS);
    onTestFinished(() => profile.close());
    return await openTab(profile, part);
  }

  test("a shrunk failure's receiver sees the sender's card, and keeps their work", async () => {
    const cardOf = (page: Page): Promise<string[]> =>
      page.locator('.report :is(.card h2, .reason, .frame, .timeline, .state)').allInnerTexts();
    const sender = await visit('2');
    await failWith(sender, example('kv').replace(/`.*token\(\)\}`/, "'locked'"));
    await waitForText(sender, '.report', 'This is a shrunk run');
    const file = await downloadFile(sender, 'Send this failure', served.folder);
    const reason = await sender.locator('.report .reason').innerText();

    const receiver = await visit('2');
    const zip = await downloadFile(receiver, 'Export', served.folder);
    await replaceCode(receiver, '// mine');
    await receiver.setInputFiles('input[type=file]', file);
    await clickButton(receiver, 'Run it');
    await receiver.locator('.report .timeline').waitFor();
    expect(await cardOf(receiver)).toEqual(await cardOf(sender));
    expect(await receiver.locator('.report').innerText()).not.toContain('differs');
    const args = [packageFile('cli/faultlab.js'), 'replay', file];
    const { stdout } = spawnSync(process.execPath, args, { cwd: served.folder, encoding: 'utf8' });
    expect(stdout.replaceAll(/\s+/g, ' ')).toContain(reason);

    await clickButton(receiver, 'Export');
    await waitForText(receiver, '.banners', 'Nothing was exported');
    await receiver.setInputFiles('input[type=file]', zip);
    await waitForText(receiver, '.banners', 'Nothing was imported');
    await clickButton(receiver, 'Back to my work');
    await waitForText(receiver, '.cm-content', '// mine');
  });

  test("another lab's files are neither sent nor shown, and outdate nothing", async () => {
    const page = await visit('3A');
    await replaceCode(page, `import './raft/timing.ts';\n${example('raft')}`);
    await addFile(page, 'raft/timing', '// my timing');
    await addFile(page, 'notes', '// my notes');
    await openPart(page, '2', 'kv.ts');
    await addFile(page, 'lab2', example('kv').replace(/isRetry && .* : err/, 'err'));
    await clickButton(page, 'kv.ts');
    await failWith(page, '// The layers have moved to lab2.ts.');
    const file = await downloadFile(page, 'Send this failure', served.folder);

    const { files } = JSON.parse(readFileSync(file, 'utf8')) as { files: object };
    expect(Object.keys(files)).toEqual(['lab2.ts']);
    expect(await tabsOf(page)).toEqual(['kv.ts', 'notes.ts', 'lab2.ts']);
    await openPart(page, '3A', 'raft.ts');
    await clickButton(page, 'raft/timing.ts');
    await replaceCode(page, '// my new timing');
    await openPart(page, '2', 'kv.ts');
    expect(await page.locator('.report').innerText()).not.toContain('earlier version');

    await page.setInputFiles('input[type=file]', file);
    await clickButton(page, 'Run it');
    await waitForText(page, '.report .reason', 'returned ErrVersion');
  });

  test('an import keeps the files for which its zip has only starter code, or none', async () => {
    const index = join(served.folder, 'course/index.html');
    const current = readFileSync(index, 'utf8');
    onTestFinished(() => writeFileSync(index, current));
    // The export comes from a release with other starter code for lab 3.
    writeFileSync(index, current.replace('/** Lab 3', '/** The third lab'));
    const other = await visit('2');
    writeFileSync(index, current);
    await replaceCode(other, '// their lab 2');
    const zip = await downloadFile(other, 'Export', served.folder);

    const page = await visit('1');
    const lab1 = (await page.locator('.cm-content').getAttribute('aria-label'))!;
    await replaceCode(page, '// my lab 1');
    await openPart(page, '3A', 'raft.ts');
    await replaceCode(page, '// my lab 3');
    await addFile(page, 'timing', '// timing');
    await page.setInputFiles('input[type=file]', zip);

    await waitForText(page, '.banners', 'Imported kv.ts.');
    const stored = [lab1, 'kv.ts', 'raft.ts', 'timing.ts'].map((name) => storedFile(page, name));
    expect(await Promise.all(stored)).toEqual([
      '// my lab 1',
      '// their lab 2',
      '// my lab 3',
      '// timing',
    ]);
    expect(await page.locator('.banners').innerText()).toMatch(
      /raft\.ts, because.*starter.*timing\.ts/,
    );
  });

  test('a forwarded export is tested, and its score outlasts a reload', async () => {
    const page = await visit('2');
    const forwarding = ['makeKvServer', 'makeKvClerk', 'makeLock'].map(
      (name) => `export const ${name} = own.${name};`,
    );
    await replaceCode(page, ["import * as own from './server.ts';", ...forwarding].join('\n'));
    await addFile(page, 'server', example('kv'));
    await page.keyboard.press('Control+s');
    await waitForText(page, '.score', '100 of 100');
    const card = await page.locator('.score').innerText();
    await page.reload();

    expect(await page.locator('.score').innerText()).toBe(card);
  });

  test.each(['shown', 'hidden'])("undo keeps another tab's lines in a %s file", async (kind) => {
    const own = await visit('3A');
    await own.locator('.cm-content').focus();
    await own.keyboard.insertText('// own\n');
    if (kind === 'hidden') await openPart(own, '2', 'kv.ts');
    const other = await openTab(own.context(), '3A');
    await other.locator('.cm-content').focus();
    await other.keyboard.insertText('// one\n// two\n');
    if (kind === 'hidden') await openPart(own, '3A', 'raft.ts');
    await waitForText(own, '.cm-content', '// two');

    await own.locator('.cm-content').press('Control+z');
    await own.keyboard.press('Control+z');
    expect(await storedFile(own, 'raft.ts')).toMatch(/^\/\/ one\n\/\/ two\n\/\*\* Lab 3/);
  });

  test('tabs share their options and results, and a stopped run stays in its lab', async () => {
    const label = "Use Faultlab's code for the earlier labs";
    const first = await visit('4B');
    const second = await openTab(first.context(), '4B');
    await first.getByLabel(label).check();
    await expect.poll(() => second.getByLabel(label).isChecked()).toBe(true);
    await first.keyboard.press('Control+s');
    await waitForText(first, '.report', 'To do: lab 4A');
    await waitUntilIdle(first);
    const parts = await first.locator('.parts').innerText();
    await expect.poll(() => second.locator('.parts').innerText()).toBe(parts);
    await testAndStop(second);
    await first.reload();
    expect(await first.locator('.parts').innerText()).toBe(parts);
    expect(await first.getByLabel(label).isChecked()).toBe(true);
    await second.getByLabel(label).uncheck();
    await waitForText(first, '.report', "This result is for a test with Faultlab's code");
    await second.getByLabel(label).check();
    await second.close();

    await openPart(first, '4A', 'rsm.ts');
    const hang = "console.log('hangs');\n/(a+)+b/.test('a'.repeat(99));\n$&";
    const skeleton = readFileSync(packageFile('examples/skeletons/labs/rsm.ts'), 'utf8');
    await replaceCode(first, skeleton.replaceAll(/throw new NotImplemented/g, hang));
    await first.keyboard.press('Control+s');
    await waitForText(first, '.code .foot', 'Console (1)');
    await openPart(first, '2', 'kv.ts');
    await clickButton(first, 'Stop');
    await waitUntilIdle(first);
    expect(await reportOf(first)).not.toContain('was stopped');
    await openPart(first, '4A', 'rsm.ts');
    expect(await reportOf(first)).toContain('was stopped');
  });

  // The sample is the local storage of Chromium after a visit to the page of version 0.23.0.
  test('work of version 0.23.0 opens whole, and a new score outlasts a shorter test', async () => {
    const page = await visit('2');
    await page.evaluate(`Object.assign(localStorage, ${JSON.stringify(saved)})`);
    await page.goto(`${served.url}course/`);
    expect(await page.getByLabel("Use Faultlab's code").isChecked()).toBe(true);
    await page.getByRole('link', { name: /^Start, .*done in an earlier version/ }).waitFor();
    await openPart(page, '2', 'kv.ts');
    expect(await tabsOf(page)).toEqual(['kv.ts', 'lib/notes.ts']);
    expect(await reportOf(page)).toMatch(/8 of 16 pass[^]*version of Faultlab[^]*page: 50 of/);
    await clickButton(page, 'History');
    await waitForText(page, '.versions', /lock fails Test[^]*First exercise passes/);
    await clickButton(page, 'Close');
    const progress = 'faultlab.course.progress';
    expect(JSON.parse(await page.evaluate('JSON.stringify(localStorage)'))).toEqual({
      ...saved,
      [progress]: saved[progress].replace('"place":"4B"', '"place":"2"'),
    });

    await clickButton(page, 'Score');
    await page.locator('.report .timeline').waitFor();
    await waitUntilIdle(page);
    const summary = (): Promise<string[]> => page.locator('.parts, .score').allInnerTexts();
    const scored = await summary();
    await page.reload();
    await page.locator('.cm-content').press('Control+s');
    await page.locator('.report .timeline').waitFor();
    await waitUntilIdle(page);
    await page.reload();
    expect([scored.length, await summary()]).toEqual([2, scored]);

    const headline = await page.locator('.card.bad h2').innerText();
    expect(headline).toMatch(/^\S+ fails seed \d+$/);
    await clickButton(page, 'Explain this failure');
    await waitForText(page, '.report .reason', 'ErrVersion');
    expect(await page.locator('.card.bad h2').innerText()).toBe(headline);
  });

  test('a solved first exercise outlasts a stopped test, an undo and an export', async () => {
    const first = await visit('first-exercise');
    await replaceCode(first, readFileSync(packageFile('examples/deposits.ts'), 'utf8'));
    await first.keyboard.press('Control+s');
    await waitForText(first, '.report', 'The bank passes');
    await first.keyboard.press('Space');
    await first.keyboard.press('Control+s');
    await waitForText(first, '.result .foot', 'Running deposits/search');
    await clickButton(first, 'Stop');
    await first.locator('.cm-content').press('Control+z');
    await waitForText(first, '.report', 'The bank passes');
    await first.reload();
    expect(await reportOf(first)).toContain('The bank passes');
    const zip = await downloadFile(first, 'Export', served.folder);

    const second = await visit('first-exercise');
    await second.setInputFiles('input[type=file]', zip);
    await waitForText(second, '.banners', 'Imported');
    expect(await storedFile(second, 'deposits.ts')).toBe(await storedFile(first, 'deposits.ts'));
  });

  test('a row opens the line that has made its change, or none', async () => {
    const page = await visit('3A');
    const run = async (test: string, code: string): Promise<void> => {
      await replaceCode(page, code);
      await clickButton(page, 'Tests');
      await clickButton(page, `Run ${test}`);
    };
    const expectLines = async (row: RegExp, ...lines: string[]): Promise<void> => {
      await rowsOf(page).filter({ hasText: row }).last().click();
      await expect
        .poll(() => page.locator('.cm-line.cited').allInnerTexts())
        .toEqual(lines.map((line) => expect.stringContaining(line)));
    };

    await run('raft/late-votes', example('raft').replace(/const isFree = .*/, 'const isFree = 1;'));
    await expectLines(/votedFor s\d -> s\d; disk/, 'this.votedFor = candidateId');
    await expectLines(/role candidate -> leader/, "this.role = 'leader'");
    await expectLines(/misses /);

    await openPart(page, '3B', 'raft.ts');
    const truncation = 'log.entries.length = first - log.snapshotIndex;';
    const always = `if (entries.length > 0) {\n${truncation}\nlog.entries.push(...entries);`;
    await clickButton(page, 'Report');
    await run('raft/late-replies', example('raft').replace(/if \(firstNew >= 0\) \{\n.*/, always));
    await expectLines(/lastIndex .* loses /, truncation);
  });

  test('the row of a put has the result that its check has rejected', async () => {
    const page = await visit('2');
    await failWith(page, example('kv').replace(/isRetry && .* : err/, 'err'));

    expect(await page.locator('.report .reason').innerText()).toContain('returned ErrVersion');
    expect(await rowsOf(page).filter({ hasText: 'calls put' }).last().innerText()).toMatch(
      /\(returns ErrVersion at [\d.]+\)$/,
    );
  });

  test('a result blames an edit on the student, and a new starter file on Faultlab', async () => {
    const page = await visit('3A');
    await page.keyboard.press('Control+s');
    await waitForText(page, '.report', 'To do');
    await page.locator('.cm-content').press('x');
    await waitForText(page, '.report', 'an earlier version of your code');
    await page.evaluate("localStorage.removeItem('faultlab.course.file.raft.ts')");

    const index = join(served.folder, 'course/index.html');
    const before = readFileSync(index, 'utf8');
    onTestFinished(() => writeFileSync(index, before));
    writeFileSync(index, before.replace('/** Lab 3', '/** The third lab'));
    await page.reload();
    expect(await page.locator('.report .note').first().innerText()).toContain('of Faultlab');
  });

  test('a new build takes over without closing the tab', async () => {
    const page = await visit('2');
    const names = 'caches.keys().then((all) => all.length)';
    await page.evaluate('navigator.serviceWorker.ready');
    const script = join(served.folder, 'course/service-worker.js');
    const before = readFileSync(script, 'utf8');
    onTestFinished(() => writeFileSync(script, before));
    writeFileSync(script, before.replace('faultlab-course ', 'faultlab-course 2 '));
    await page.evaluate('navigator.serviceWorker.ready.then((one) => one.update())');

    const isActive = `navigator.serviceWorker.ready.then((one) => !one.installing && !one.waiting)`;
    await expect.poll(() => page.evaluate(names)).toBe(2);
    await expect.poll(() => page.evaluate(isActive)).toBe(true);
  });

  test('the work opens if its server fails or stops, also without the final slash', async () => {
    const server = await serveSite(served.folder);
    onTestFinished(() => server.close());
    const profile = await blank.context().browser()!.newContext();
    onTestFinished(() => profile.close());
    const page = await profile.newPage();
    await page.goto(`${server.url}course/#2`);
    await replaceCode(page, '// mine');
    const isReady = `navigator.serviceWorker.getRegistrations().then((all) =>
      all.filter(({ active }) => active?.state === 'activated').length)`;
    await expect.poll(() => page.evaluate(isReady)).toBe(2);
    server.failWith(503);
    await page.reload();
    expect(await page.locator('body').innerText()).toContain('// mine');

    server.close();
    await page.reload();
    expect(await page.locator('.cm-content').innerText()).toBe('// mine');
    await page.goto(`${server.url}course#3A`);
    expect(await page.locator('.cm-content').getAttribute('aria-label')).toBe('raft.ts');
  });
});

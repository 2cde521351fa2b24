/** Opens files that earlier releases have stored. The name of each file ends with its version. */
import { copyFileSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import type { Plan } from '../../framework/definitions/define/plan.ts';
import { VERSION } from '../../framework/common/version.ts';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { testRegressions } from '../../tools/testing/index.ts';
import { run, type Outcome } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-stored-');

const faultlab = (...words: string[]): Promise<Outcome> => run(words, { cwd });
const stored = (name: string): string => packageFile(`cli/e2e/stored/${name}`);
const readJson = <T>(file: string): T => JSON.parse(readFileSync(file, 'utf8')) as T;

function regression(name: string): string {
  const copy = join(cwd, `${name}.json`);
  copyFileSync(packageFile(`scenarios/regressions/earlier-releases/${name}.json`), copy);
  return copy;
}

/** Runs a file, and returns its result and the plan that the run has saved. */
async function open(file: string): Promise<{ plan: Plan; verdict: string; warnings?: string[] }> {
  const { out } = await faultlab('run', file, '--json', '--nearby', '0', '--no-shrink');
  const result = JSON.parse(out) as { folder: string; verdict: string };
  return { ...result, plan: readJson(join(cwd, result.folder, 'plan.json')) };
}

describe('a plan keeps its faults, operations and settings', () => {
  test.each([
    [regression('raft-chaos-5-R12'), { polls: true, persister: 'files' }],
    [regression('shardkv-chaos-3-S3'), { persister: 'files', load: 'steady' }],
    [stored('farm-0.4.0.json'), { rejoins: false }],
    [stored('orders-0.4.0.json'), {}],
  ])('%s', async (file, added) => {
    const content = readJson<Plan & { plan?: Plan }>(file);
    const { faults, overrides, clients, params } = content.plan ?? content;
    const { plan } = await open(file);

    expect(plan).toMatchObject({ faults, overrides, clients, params: { ...params, ...added } });
  });

  test('except for those that had no effect, which need no warning', async () => {
    const { plan, verdict, warnings } = await open(stored('calls-0.20.0.json'));

    expect([verdict, warnings]).toEqual(['violation', undefined]);
    expect(JSON.stringify(plan)).not.toMatch(/revision|fastSaves|adaptsTimeouts/);
  });

  test('or names each one that no longer exists', async () => {
    const file = join(cwd, 'slow-saves.json');
    const plan = readJson<Plan>(stored('late-replies-0.20.0.json'));
    writeFileSync(file, JSON.stringify({ ...plan, fastSaves: false }));

    expect((await open(file)).warnings).toEqual([
      'the file sets fastSaves=false, but that setting no longer exists',
      'the file sets lateReplies=false, but that setting no longer exists',
      expect.stringContaining('npx faultlab sweep raft/catch-up\n'),
    ]);
  });
});

test('a sweep that has --specimen among its options is reported with --bug', async () => {
  const { out } = await faultlab('report', 'show', stored('sweep-0.2.0.jsonl'), '--json');

  expect(out).toContain('--bug KV3');
});

describe('an old regression that passes, although its bug is still there,', () => {
  const name = 'raft-chaos-5-R8';
  const CLAIM = /no longer occurs|is gone|is fixed/;
  const ADVICE = /from Faultlab 0\.1\.0[^]*npx faultlab (sweep raft\/chaos-5 .*--bug R8)\n/;

  test('gets a sweep that finds the bug, and --update leaves it unchanged', async () => {
    const file = regression(name);
    const before = readFileSync(file, 'utf8');
    const { out } = await faultlab('run', file, '--nearby', '2', '--update');
    const sweep = ADVICE.exec(out)![1]!.split(' ');

    expect(out).not.toMatch(CLAIM);
    expect(out).toContain('2 variations');
    expect(readFileSync(file, 'utf8')).toBe(before);
    expect((await faultlab(...sweep, '--count', '3', '--bail', '--no-shrink')).code).toBe(1);
  });

  test.each([['replay'], ['view', '--no-open']])('gets the same from %s', async (...words) => {
    // The result next to a plan says how the saved run has ended.
    const folder = mkdtempSync(join(cwd, 'saved-'));
    const { plan, expected } = readJson<{ plan: Plan; expected: object }>(regression(name));
    writeFileSync(join(folder, 'plan.json'), JSON.stringify(plan));
    writeFileSync(join(folder, 'result.json'), JSON.stringify({ ...expected, digest: '0' }));
    const { out, err } = await faultlab(...words, folder);

    expect(out + err).toMatch(ADVICE);
    expect(out + err).not.toMatch(CLAIM);
  });

  test('gets the same from testRegressions', async () => {
    const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
    await testRegressions(regression(name), { nearby: 0 });

    expect(warn.mock.calls.join('\n')).toMatch(ADVICE);
    warn.mockRestore();
  });

  test("gets today's version from --update if a variation fails", async () => {
    const file = regression('raft-chaos-5-R17');
    const { code } = await faultlab('run', file, '--update', '--no-shrink');

    expect(code).toBe(1);
    expect(readJson<{ plan: Plan }>(file).plan.faultlab).toBe(VERSION);
  });
});

test.each([
  ['mapreduce-job-count-MR9', true],
  ['kv-chaos-KV3', false],
])('a plan of 0.20.0 is old only if its runs have changed: %s', async (name, isOld) => {
  const file = regression(name);
  const { plan } = readJson<{ plan: Plan }>(file);
  writeFileSync(file, JSON.stringify({ ...plan, faultlab: '0.20.0', code: undefined }));
  const { verdict, warnings = [] } = await open(file);

  expect(verdict).toBe('pass');
  expect(warnings.join().includes('the file is from Faultlab 0.20.0')).toBe(isOld);
});

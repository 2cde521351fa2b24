/** `check` starts quickly: what it loads, and what its help says without loading it. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { historyFormats, models } from '../../porcupine-ts/index.ts';
import { MAIN, run } from '../testing/built-command.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'faultlab-start-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** What V8 tells of the functions of a script that have run. */
interface Coverage {
  readonly result: readonly {
    readonly url: string;
    readonly functions: readonly {
      readonly functionName: string;
      readonly ranges: readonly { readonly count: number }[];
    }[];
  }[];
}

/**
 * The sources and packages that a command loads, by their paths from the root of the project. In
 * the script that it is built to, each is a function of that name, which runs when it is needed.
 */
function loadedBy(...words: readonly string[]): string[] {
  const told = path.join(folder, 'coverage');
  const env = { ...process.env, NODE_V8_COVERAGE: told };
  spawnSync(process.execPath, [MAIN, ...words], { cwd: folder, env });
  const [file = ''] = readdirSync(told);
  const { result } = JSON.parse(readFileSync(path.join(told, file), 'utf8')) as Coverage;
  return result
    .filter(({ url }) => url.endsWith('/dist/cli/script.js'))
    .flatMap(({ functions }) => functions.filter(({ ranges }) => ranges[0]!.count > 0))
    .map(({ functionName }) => functionName)
    .filter((name) => /\.[cm]?[jt]s$/.test(name));
}

test('check loads the checker and what prints its verdict, and no simulator', () => {
  const history = path.join(folder, 'h.jsonl');
  const line = { client: 1, call: 0, return: 1, op: 'get', key: 'k' };
  const output = { value: '', version: 0, error: 'ErrNoKey' };
  writeFileSync(history, JSON.stringify({ ...line, output }));
  const loaded = loadedBy('check', history);

  expect(loaded).toContain('porcupine-ts/check.ts');
  const packages = loaded.flatMap((url) => /^node_modules\/([^/]+)/.exec(url)?.[1] ?? []);
  expect([...new Set(packages)].toSorted()).toEqual(['commander', 'picocolors']);
  // What help texts name: choices of a world, trace levels, topics, and what ShiViz is told.
  const heavy = loaded.filter((url) => /^(sim|kvsrv|raft|harness|report|scenarios)\//.test(url));
  expect(heavy.toSorted()).toEqual([
    'harness/define/version.ts',
    'harness/define/world-choices.ts',
    'harness/files/file-error.ts',
    'harness/files/node-read-text.ts',
    'harness/judge/model-of-format.ts',
    'harness/judge/result.ts',
    'harness/judge/verdict.ts',
    'harness/workers/node-idle-threads.ts',
    'report/exit-code.ts',
    'report/export/json.ts',
    'report/export/shiviz-regexp.ts',
    'report/shell-word.ts',
    'report/text/fold.ts',
    'report/text/run.ts',
    'sim/trace/level.ts',
    'sim/trace/topic.ts',
  ]);
});

test('its help names every model and every format', async () => {
  const { out } = await run('check --help', { cwd: folder });

  for (const name of Object.keys(models)) expect(out).toMatch(new RegExp(`^  ${name} {2}`, 'm'));
  for (const name of Object.keys(historyFormats)) expect(out).toContain(`"${name}"`);
});

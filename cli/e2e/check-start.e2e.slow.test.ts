/** Tests that `check` and its help load only what they need, so that they start quickly. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { models, type HistoryFormat } from '../../porcupine-ts/index.ts';
import { MAIN, run } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-start-');

/** V8's coverage data for the functions of a script. */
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
 * Returns the project paths of the sources and packages that a command loads. In the bundle, each
 * module is a function named after its path, which runs on first use.
 */
function loadedBy(...words: readonly string[]): string[] {
  const told = path.join(folder, 'coverage');
  const env = { ...process.env, NODE_V8_COVERAGE: told };
  spawnSync(process.execPath, [MAIN, ...words], { cwd: folder, env });
  const [file = ''] = readdirSync(told);
  const { result } = JSON.parse(readFileSync(path.join(told, file), 'utf8')) as Coverage;
  return result
    .filter(({ url }) => url.startsWith('file:///faultlab/dist/cli/'))
    .flatMap(({ functions }) => functions.filter(({ ranges }) => ranges[0]!.count > 0))
    .map(({ functionName }) => functionName)
    .filter((name) => /\.[cm]?[jt]s$/.test(name));
}

test('check loads the checker and its output code, but not the simulator', () => {
  const history = path.join(folder, 'h.jsonl');
  const line = { client: 1, call: 0, return: 1, op: 'get', key: 'k' };
  const output = { value: '', version: 0, error: 'ErrNoKey' };
  writeFileSync(history, JSON.stringify({ ...line, output }));
  const loaded = loadedBy('check', history);

  expect(loaded).toContain('porcupine-ts/check.ts');
  const packages = loaded.flatMap((url) => /^node_modules\/([^/]+)/.exec(url)?.[1] ?? []);
  expect([...new Set(packages)].toSorted()).toEqual([
    '@exodus',
    'commander',
    'get-east-asian-width',
    'picocolors',
  ]);
  // The help text may load a few small modules, such as the lists of option values and system
  // names.
  const heavy = loaded.filter((url) =>
    /^(sim|kvsrv|raft|framework(?!\/nodejs\/)|scenarios)\//.test(url),
  );
  expect([...new Set(heavy)].toSorted()).toEqual([
    'framework/common/decode-lines.ts',
    'framework/common/file-error.ts',
    'framework/common/node-destination.ts',
    'framework/common/node-make-folder.ts',
    'framework/common/node-outputs.ts',
    'framework/common/node-package-file.ts',
    'framework/common/node-read-text.ts',
    'framework/common/node-write-file.ts',
    'framework/common/shorten.ts',
    'framework/common/usage-error.ts',
    'framework/common/version.ts',
    'framework/definitions/define/check-class.ts',
    'framework/definitions/define/lab-alias.ts',
    'framework/definitions/define/rules.ts',
    'framework/definitions/define/seed-range.ts',
    'framework/definitions/define/world-choices.ts',
    'framework/definitions/judge/check-history.ts',
    'framework/definitions/judge/exit-code.ts',
    'framework/definitions/judge/history-messages.ts',
    'framework/definitions/judge/model-of-format.ts',
    'framework/definitions/judge/read-history-file.ts',
    'framework/definitions/judge/result.ts',
    'framework/definitions/judge/run-reading.ts',
    'framework/harness/experiment/amounts.ts',
    'framework/harness/experiment/fault-options.ts',
    'framework/harness/experiment/settings.ts',
    'framework/loader/user-code/node-inputs.ts',
    'framework/loader/user-code/node-project.ts',
    'framework/loader/user-code/node-source-text.ts',
    'framework/loader/workers/node-idle-threads.ts',
    'framework/report/export/shiviz-regexp.ts',
    'framework/report/fold.ts',
    'framework/report/json.ts',
    'framework/report/text/node-width.ts',
    'framework/report/text/words.ts',
    'scenarios/lab-components.ts',
    'scenarios/node-system-names.ts',
    'sim/clocks/rate.ts',
    'sim/faults/fault-kind.ts',
    'sim/plan/plan-error.ts',
    'sim/trace/level.ts',
    'sim/trace/topic.ts',
  ]);
});

test('its help names every model and every format', async () => {
  const formats: Record<HistoryFormat, true> = {
    jsonl: true,
    jepsen: true,
    'porcupine-kv': true,
    textbook: true,
  };
  const { out } = await run('check --help-all', { cwd: folder });

  for (const name of Object.keys(models)) expect(out).toMatch(new RegExp(`^  ${name} {2}`, 'm'));
  for (const name of Object.keys(formats)) expect(out).toContain(`"${name}"`);
});

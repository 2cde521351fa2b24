import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { packageFile } from '../../framework/harness/files/node-package-file.ts';
import { addedTests, copiedTests, QUICK_TESTS, SLOWER_TESTS, testLists } from './test-files.ts';

// In a user's clone, the list rightly lacks the user's tests.
test.runIf(process.env['CI'])('the lists of tests are current', () => {
  for (const [path, text] of testLists(packageFile('.')))
    expect(readFileSync(packageFile(path), 'utf8'), 'run npm run refresh -- tests').toBe(text);
});

test('a test is an added one unless it is listed, quick, generated or of another project', () => {
  const root = mkdtempSync(join(tmpdir(), 'faultlab-tests-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const added = [
    'a.spec.ts',
    'distributed/a.test.js',
    'raft/a.slow.test.ts',
    'raft/a.spec.ts',
    'scenarios/a.test.ts',
    'tests/dist-lock/a.test.ts',
  ];
  const folders = ['dist', 'dist-1', '.history', 'b/node_modules', 'c', 'examples/skeletons/d'];
  const others = [
    ...['package.json', 'c/package.json', SLOWER_TESTS, 'scenarios/listed.test.ts', 'a.ts'],
    ...['raft/a.test.ts', 'raft/a.prop.test.ts', 'tools/test-support/project/a.test.js'],
    ...folders.map((folder) => `${folder}/a.test.ts`),
  ];
  for (const file of [...added, ...others]) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), 'scenarios/listed.test.ts\r\n');
  }
  writeFileSync(join(root, 'other.test.mjs'), "import test from 'node:test';");

  expect(addedTests(root)).toEqual(added);
});

test("only an unchanged copy of one of Faultlab's tests outside examples/ is left out", () => {
  const root = mkdtempSync(join(tmpdir(), 'faultlab-tests-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const files = {
    'raft/core/log.test.ts': 'ours\n',
    'raft/core.old/log.test.ts': 'ours\n',
    'b/log.test.ts': 'ours\r\n',
    'raft/mine.test.ts': 'edited\n',
    'raft/other/mine.test.ts': 'edited\n',
    'examples/ring.test.ts': 'example\n',
    'mine/ring.test.ts': 'example\n',
    [QUICK_TESTS]: 'raft/core/log.test.ts\n',
    [SLOWER_TESTS]: 'examples/ring.test.ts\n',
  };
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text);
  }

  expect(copiedTests(root)).toEqual(['b/log.test.ts', 'raft/core.old/log.test.ts']);
});

test.runIf(process.env['CI'])('no test of Faultlab is a copy of another', () => {
  expect(copiedTests(packageFile('.'))).toEqual([]);
});

import { readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { findModules } from '../build/node-module.ts';
import { buildWithOverlay } from '../build/node-overlay-build.ts';
import { courseTests } from '../testing/node-solutions.ts';
import { temporaryFolder } from '../testing/node-temporary.ts';
import { runTest } from './node-run-test.ts';
import { readTestSuite } from './node-test-suite.ts';

const suite = readTestSuite(findModules(courseTests)[0]!);
afterEach(() => void vi.unstubAllEnvs());

function writeScript(name: string, commands: string): string {
  const file = path.join(temporaryFolder(), name);
  writeFileSync(file, `#!/bin/sh\n${commands}\n`, { mode: 0o755 });
  return file;
}

test('a run whose output is missing fails only if the disk has room', async () => {
  const settings = { suite, test: suite.tests[0]!, seed: '1', timeoutMs: 1000, isStress: false };
  const run = { ...settings, binary: writeScript('silent', ''), folder: temporaryFolder() };
  const { signal } = new AbortController();
  expect(await runTest(run, signal)).toMatchObject({ status: 'failed' });
  expect(readdirSync(run.folder)).not.toContain('space-probe');

  symlinkSync('/dev/full', path.join(run.folder, 'space-probe'));
  await expect(runTest(run, signal)).rejects.toThrow('the disk is full, so there is no verdict');
});

test('a build that runs out of space is not a compile error', async () => {
  const buildPrinting = (message: string): Promise<string | undefined> => {
    vi.stubEnv('PATH', path.dirname(writeScript('go', `echo '${message}' >&2; exit 1`)));
    const inputs = { module: suite.module, overlay: new Map(), workFolder: temporaryFolder() };
    return buildWithOverlay({ ...inputs, command: ['build'], target: './raft' });
  };
  await expect(buildPrinting('write /cache/a: no space left on device')).rejects.toThrow(
    '/cache: the disk is full',
  );
  const quoting = 'raft/raft.go:3:2: "no space left on device" is not used';
  expect(await buildPrinting(quoting)).toBe(quoting);
});

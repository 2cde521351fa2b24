import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { copyPath } from '../framework/common/node-copy.ts';

test('in a package that was not built, the command says what to do', () => {
  const root = mkdtempSync(join(tmpdir(), 'faultlab-unbuilt-'));
  for (const file of ['../package.json', 'faultlab.js', 'node-problem.cjs'])
    copyPath(join(import.meta.dirname, file), join(root, 'cli', file));
  const { status, stdout, stderr } = spawnSync(process.execPath, [join(root, 'cli/faultlab.js')], {
    encoding: 'utf8',
  });
  rmSync(root, { recursive: true });

  expect({ status, stdout }).toEqual({ status: 64, stdout: '' });
  expect(stderr).toMatch(/^faultlab: not built yet: reinstall the package and allow its scripts/);
});

test('the prepare script succeeds in a package that has no build scripts', () => {
  const root = mkdtempSync(join(tmpdir(), 'faultlab-packed-'));
  copyPath(join(import.meta.dirname, 'prepare.mjs'), join(root, 'prepare.mjs'));
  const { status } = spawnSync(process.execPath, [join(root, 'prepare.mjs')]);
  rmSync(root, { recursive: true });

  expect(status).toBe(0);
});

test.each([
  ['faultlab.js', 64],
  ['bootstrap.mjs', 1],
])('on an old Node.js, %s names the version to install', (file, status) => {
  const setVersion = "Object.defineProperty(process.versions, 'node', { value: '24.11.0' })";
  const words = [`--import=data:text/javascript,${setVersion}`, join(import.meta.dirname, file)];
  const stderr = expect.stringContaining(
    'Node.js 24.11.0 is too old. Install Node.js 26.1 or newer.',
  );

  expect(spawnSync(process.execPath, words, { encoding: 'utf8' })).toMatchObject({
    status,
    stderr,
  });
});

test.each(['#', '?'])('the tests name a %s in the path, with which Vitest cannot run', (sign) => {
  const root = mkdtempSync(join(tmpdir(), `faultlab-${sign}`));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const file of ['../package.json', 'bootstrap.mjs', 'node-problem.cjs', 'build'])
    copyPath(join(import.meta.dirname, file), join(root, 'cli', file));
  const env = { ...process.env, npm_lifecycle_event: 'pretest' };
  const options = { cwd: root, env, encoding: 'utf8' } as const;

  expect(spawnSync(process.execPath, ['cli/bootstrap.mjs', 'install'], options)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining(`path contains "${sign}"`),
  });
});

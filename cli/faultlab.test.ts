import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { copyPath } from '../framework/common/node-copy.ts';

test('in a package that was not built, the command says what to do', () => {
  const root = mkdtempSync(join(tmpdir(), 'faultlab-unbuilt-'));
  writeFileSync(join(root, 'package.json'), '{"type": "module"}');
  copyPath(join(import.meta.dirname, 'faultlab.js'), join(root, 'cli/faultlab.js'));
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

/** Runs the first step of an npm script in a clone whose packages lack Vite's native one. */
function firstStep(script: string, version: string, name = 'clone-'): SpawnSyncReturns<string> {
  const root = mkdtempSync(join(tmpdir(), `faultlab-${name}`));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const file of ['bootstrap.mjs', 'build'])
    copyPath(join(import.meta.dirname, file), join(root, 'cli', file));
  const native = `node_modules/@rolldown/binding-${process.platform}-${process.arch}`;
  const lock = { packages: { [native]: { version: '1.0.0', optional: true } } };
  writeFileSync(join(root, 'package-lock.json'), JSON.stringify(lock));
  mkdirSync(join(root, 'node_modules'));
  writeFileSync(join(root, 'node_modules/.package-lock.json'), '{"packages":{}}');
  const npm = join(root, 'npm.js');
  writeFileSync(npm, 'console.log(process.argv[2]);');
  const env = { npm_lifecycle_event: script, npm_command: 'run', npm_execpath: npm };
  const setVersion = `Object.defineProperty(process.versions, 'node', { value: '${version}' })`;
  const words = [`--import=data:text/javascript,${setVersion}`, 'cli/bootstrap.mjs', 'install'];
  const options = { cwd: root, env: { ...process.env, ...env } };
  return spawnSync(process.execPath, words, { ...options, encoding: 'utf8' });
}

test.each([
  ['prestart', 0, /^Warning: Node\.js 22\.11\.0 cannot .* 22\.12/],
  ['pretest', 1, /^\S* ?Node\.js 22\.11\.0 cannot .* 22\.12/],
])('on a Node.js that Vite rejects, the script %s exits with %i', (script, status, text) => {
  const stderr = expect.stringMatching(text);
  expect(firstStep(script, '22.11.0')).toMatchObject({ status, stdout: '', stderr });
});

test("after an upgrade of Node.js, Vite's missing native package is installed", () => {
  expect(firstStep('pretest', '22.12.0')).toMatchObject({ status: 0, stdout: 'ci\n' });
});

test.each(['#', '?'])('the tests name a %s in the path, with which Vitest cannot run', (sign) => {
  const stderr = expect.stringContaining(`path contains "${sign}"`);
  expect(firstStep('pretest', '22.12.0', sign)).toMatchObject({ status: 1, stderr });
});

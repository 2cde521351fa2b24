import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';

test('in a package that was not built, the command says what to do', () => {
  const root = mkdtempSync(join(tmpdir(), 'faultlab-unbuilt-'));
  writeFileSync(join(root, 'package.json'), '{"type": "module"}');
  cpSync(join(import.meta.dirname, 'faultlab.js'), join(root, 'cli/faultlab.js'));
  const { status, stdout, stderr } = spawnSync(process.execPath, [join(root, 'cli/faultlab.js')], {
    encoding: 'utf8',
  });
  rmSync(root, { recursive: true });

  expect({ status, stdout }).toEqual({ status: 64, stdout: '' });
  expect(stderr).toMatch(/^faultlab: not built yet: reinstall the package and allow its scripts/);
});

test('the prepare script succeeds in a package that has no build scripts', () => {
  const root = mkdtempSync(join(tmpdir(), 'faultlab-packed-'));
  cpSync(join(import.meta.dirname, 'prepare.mjs'), join(root, 'prepare.mjs'));
  const { status } = spawnSync(process.execPath, [join(root, 'prepare.mjs')]);
  rmSync(root, { recursive: true });

  expect(status).toBe(0);
});

test.each([
  ['prestart', 0, /^Warning: Node\.js 22\.11\.0 cannot .* 22\.12/],
  ['pretest', 1, /^\S* ?Node\.js 22\.11\.0 cannot .* 22\.12/],
])('on a Node.js that Vite rejects, the script %s exits with %i', (script, code, text) => {
  const older = "Object.defineProperty(process.versions, 'node', { value: '22.11.0' })";
  const bootstrap = join(import.meta.dirname, 'bootstrap.mjs');
  const env = { ...process.env, npm_lifecycle_event: script, npm_command: 'run' };
  const words = [`--import=data:text/javascript,${older}`, bootstrap, 'install'];
  const { status, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8', env });

  expect({ status, stderr }).toEqual({ status: code, stderr: expect.stringMatching(text) });
});

import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { packageFile } from './node-package-file.ts';
import { staleBuildProblem } from './node-stale-build.ts';

test('a build is stale if a lab is newer and the fingerprint differs', () => {
  const root = fs.mkdtempSync(join(tmpdir(), 'faultlab-stale-'));
  onTestFinished(() => fs.rmSync(root, { recursive: true }));
  const settings = ['package.json', 'tsconfig.json', 'tsconfig.build.json'];
  for (const file of [...settings, 'cli/bootstrap.mjs', 'cli/folders.mjs', 'raft/server.ts'])
    fs.cpSync(packageFile(file), join(root, file));
  fs.symlinkSync(packageFile('node_modules'), join(root, 'node_modules'));
  fs.mkdirSync(join(root, 'dist'));
  fs.writeFileSync(join(root, 'dist/.fingerprint'), 'of other sources');
  expect(staleBuildProblem(root)).toBeUndefined();

  fs.utimesSync(join(root, 'dist/.fingerprint'), 1, 1);
  expect(staleBuildProblem(root)).toMatch(/older than raft.server\.ts/);
});

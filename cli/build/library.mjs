// Compiles the library file by file, so that `faultlab/raft` and the other modules match their type
// declarations.

import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { readRecord, root } from './records.cjs';

/**
 * Compiles the library into `out`, and returns its sources.
 * @param {string} out
 * @param {string[] | undefined} edited if set, the only inputs that have changed since the last
 *   build. Files are compiled in isolation, so the files that import them stay as they are.
 * @returns {string[]}
 */
export function buildLibrary(out, edited) {
  const manifest = createRequire(import.meta.url).resolve('typescript/package.json');
  const isPartial = edited?.every((file) => file.endsWith('.ts')) === true;
  const project = path.join(out, 'tsconfig.json');
  const only = isPartial && { files: edited.map((file) => path.join(root, file)), include: [] };
  fs.mkdirSync(out);
  fs.writeFileSync(project, JSON.stringify({ extends: '../tsconfig.build.json', ...only }));
  const args = [path.join(manifest, '../bin/tsc'), '-p', project, '--outDir', out];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: root,
    encoding: 'utf8',
  });
  if (status !== 0) throw new Error((stdout + stderr).trim());
  fs.rmSync(project);
  const compiled = fs
    .readdirSync(out, { recursive: true })
    .filter((file) => file.endsWith('.js'))
    .map((file) => file.replace(/\.js$/, '.ts'));
  moveMatchers(out);
  const others = isPartial ? readRecord('library').inputs.map(([file]) => file) : [];
  return [manifest, ...compiled, ...others];
}

/**
 * Puts the matchers at dist/testing/matchers.js. Projects from `init` name that path in their
 * configuration, so that the matchers of a linked clone extend the project's own Vitest.
 * @type {(out: string) => void}
 */
function moveMatchers(out) {
  const compiled = path.join(out, 'tools/testing/matchers.js');
  if (!fs.existsSync(compiled)) return;
  const code = fs
    .readFileSync(compiled, 'utf8')
    .replaceAll(/(?<=from ['"])(?=\.)/g, '../tools/testing/');
  fs.mkdirSync(path.join(out, 'testing'));
  fs.writeFileSync(path.join(out, 'testing/matchers.js'), code);
  fs.rmSync(compiled);
}

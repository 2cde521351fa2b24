import * as esbuild from 'esbuild';
import { expect, test } from 'vitest';
import { declaredExports } from './declared-exports.ts';

test.each([
  ['\uFEFFexport async function makeWorker(\r\n', ['makeWorker']],
  ['export const makeRaft: MakeRaft = (((', ['makeRaft']],
  ['let mine; export {\n  mine as makeRaft, // the entry\n  type Entry,\n};', ['makeRaft']],
  ['/*\nexport function makeRaft() {}\n*/\n// export const makeLock = 1;', []],
  [`export { makeRaft } from 'faultlab/raft';`, ['makeRaft']],
  [`export { makeRaft, a as makeRsm } from './raft.ts';`, ['makeRaft (forwarded)', 'makeRsm']],
  [`import { makeRaft } from './raft.ts';\nexport { makeRaft };`, ['makeRaft (forwarded)']],
  ['export const MS: Map<string, number> = new Map(), makeLock = f(1, 2);', ['MS', 'makeLock']],
  ['export const { a: makeLock = 1, b: [makeRaft] } = all;', ['makeLock', 'makeRaft']],
  ['const help = `\nexport function makeRaft() {}`; export type makeLock = 1;', []],
  ['module.exports = api; // makeRaft', ['*?', 'module?', 'exports?', 'api?']],
  ['exports.makeLock = (((', ['*?', 'exports?', 'makeLock?']],
  [`export * from './raft.ts'; export * as all from './kv.ts';`, ['*?']],
  ['console.log(makeLock);', []],
])('%j exports %j', async (source, names) => {
  const found = await declaredExports(source, esbuild);

  expect(
    found.map(
      ({ name, isPossible, isForwarded }) =>
        name + (isPossible ? '?' : isForwarded ? ' (forwarded)' : ''),
    ),
  ).toEqual(names);
});

import { buildSync } from 'esbuild';
import { expect, test } from 'vitest';
import { writeSources } from '../../../nodejs/testing/run-sources.ts';
import { faultlabImportsIn } from './faultlab-imports.ts';

const provided = new Map([['faultlab/raft', { makeRaft: 1, makeRsm: 2 }]]);

const file = writeSources({
  'all.js': `export * from 'faultlab/raft';`,
  'node_modules/faultlab/raft.js': `export const makeRaft = Date.now(), seal = Date.now();`,
});
const INSTALLED = './node_modules/faultlab/raft.js';

test.each([
  [`import { serveMachine as run } from 'faultlab/systems'; run();`, ['serveMachine']],
  [`import * as raft from 'faultlab/raft'; raft.makeRaft();`, ['makeRaft']],
  [`import * as raft from 'faultlab/raft'; const { raftOf: f, seal } = raft;`, ['raftOf', 'seal']],
  [`export { makeRaft } from 'faultlab/raft';`, ['makeRaft']],
  [`export * from 'faultlab/raft'; export const makeRsm = 3;`, ['makeRaft']],
  [`import { retry } from 'faultlab/systems'; retry(own.serveMachine);`, ['retry']],
  [`import raft from 'faultlab/raft'; raft.makeRaft();`, ['makeRaft']],
  [`import * as raft from 'faultlab/raft'; const lib = raft; lib.raftOf();`, ['raftOf']],
  [`const { makeRaft } = require('faultlab/raft');`, ['makeRaft']],
  [`exports.makeRsm = require('faultlab/raft').makeRsm;`, ['makeRsm']],
  [`import { seal } from './all.js'; export const makeRaft = () => seal();`, ['seal']],
  [`import { makeRaft as f } from './all.js'; export const makeRaft = () => f();`, ['makeRaft']],
  [`export * from './all.js';`, ['makeRaft', 'makeRsm']],
  [`export { makeRaft } from '${INSTALLED}';`, ['makeRaft']],
  [`import { seal } from '${INSTALLED}'; export const makeRaft = () => seal;`, ['seal']],
])('%s uses %j', (source, names) => {
  const { outputFiles } = buildSync({
    stdin: { contents: source, resolveDir: file('.'), sourcefile: 'main.js' },
    bundle: true,
    write: false,
    format: 'cjs',
    keepNames: true,
    external: ['faultlab'],
  });

  expect(faultlabImportsIn(outputFiles[0]!.text, provided)).toEqual(names);
});

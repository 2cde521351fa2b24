import { expect, test } from 'vitest';
import type { Pack } from '../../../pack/pack.ts';
import type { Job } from '../../../harness/job/job.ts';
import { lowerLayerOf } from './lower-layer.ts';

const PACK = { lowerLayerSource: { name: 'Raft', lab: 3 } } as Pack;
const TEXTS = new Map([['raft/server.ts', 'state.votedFor = id;']]);

function errorAt(...files: string[]): object {
  const stack = files.map((file) => `    at f (<faultlab>/${file}:1:1)`).join('\n');
  return { original: { result: { verdict: 'crash', stack } } };
}

test.each([
  ['a failed rule of the service', { original: { result: { rule: { part: '4B' } } } }, true],
  ['a failed rule of its own', { original: { result: { rule: { part: '3D' } } } }, false],
  ['its own error', errorAt('sim/node/disk.ts', 'raft/server.ts'), false],
  ['an error in code that it has called', errorAt('kvsrv/server.ts', 'raft/server.ts'), true],
  ['a question about another field', { recordsState: { name: 'voted' } }, true],
  ['a question about its own field', { recordsState: { name: 'votedFor' } }, false],
])('the lower layer after %s', (_name, change, isFolded) => {
  const job = { foldsLowerLayer: true, ...change } as Job;
  expect(lowerLayerOf(PACK, TEXTS, job)).toMatchObject({ isFolded });
  expect(lowerLayerOf(PACK, undefined, job)).toBeUndefined();
});

import { expect, test } from 'vitest';
import type { Pack } from '../pack/pack.ts';
import type { Job } from '../job/job.ts';
import { lowerLayerOf } from './lower-layer.ts';

const PACK = { lowerLayerSource: { name: 'Raft', lab: 3 } } as Pack;
const TEXTS = new Map([['raft/server.ts', 'state.votedFor = id;']]);

test.each([
  ['a failed rule of the service', { original: { result: { rule: { part: '4B' } } } }, true],
  ['a failed rule of its own', { original: { result: { rule: { part: '3D' } } } }, false],
  ['an error', { original: { result: { verdict: 'crash' } } }, false],
  ['a question about another field', { recordsState: { name: 'voted' } }, true],
  ['a question about its own field', { recordsState: { name: 'votedFor' } }, false],
])('the lower layer after %s', (_name, change, isFolded) => {
  const job = { foldsLowerLayer: true, ...change } as Job;
  expect(lowerLayerOf(PACK, TEXTS, job)).toMatchObject({ isFolded });
  expect(lowerLayerOf(PACK, undefined, job)).toBeUndefined();
});

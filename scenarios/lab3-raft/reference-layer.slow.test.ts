import { expect, test } from 'vitest';
import { readLayer } from '../../framework/harness/user-code/node-layer-files.ts';
import { RAFT_LAYER } from './reference-layer.ts';

test('"npm run refresh -- sources" has recorded the current source of Raft', () => {
  expect(readLayer(RAFT_LAYER).hash).toBe(RAFT_LAYER.hash);
});

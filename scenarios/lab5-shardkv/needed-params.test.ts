import { expect, test } from 'vitest';
import { neededParams } from '../../framework/loader/load/internal/node-needed-params.ts';
import type { LoadedFixture } from '../../framework/loader/user-code/bind-fixture.ts';
import { labComponents } from '../lab-components.ts';
import { shardChaos } from './chaos.ts';

test('a lab that needs its own store also runs without its unwritten snapshots', () => {
  const loaded = {
    scenario: shardChaos(3),
    pack: { components: labComponents[5] },
    underTest: {
      needs: { param: 'store', value: 'single', why: 'it is written in Go' },
      stubs: [{ part: '3D', file: 'raft.go', line: 1 }],
    },
  } as unknown as LoadedFixture;

  expect(neededParams({ scenario: 'shardkv', overrides: {} }, loaded)).toMatchObject([
    { param: 'store', value: 'single' },
    { param: 'maxRaftState', value: -1 },
  ]);
});

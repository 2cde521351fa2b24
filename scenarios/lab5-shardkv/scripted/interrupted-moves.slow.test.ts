/**
 * Tests that the scenario finds bugs which appear only if a request arrives between two steps of a
 * shard move, even if the service does not expose its internal state.
 */
import { expect, test } from 'vitest';
import type { Change } from '../../source-changes.ts';
import { failedCheck, loadChanged } from '../../testing/node-changed-example.ts';
import { lab5 } from '../pack.ts';

const NO_VIEW: Change = ['  view(): GroupView {\n    return this.machine;\n  }\n', ''];
const SLOW = { timeout: 600_000 };

async function failedCheckWith(...changes: Change[]): Promise<string | undefined> {
  const implementation = await loadChanged('examples/shardkv-async.ts', [NO_VIEW, ...changes]);
  return await failedCheck(lab5, 'shardkv/interrupted-moves', implementation);
}

test('accepts a correct service', SLOW, async () => {
  expect(await failedCheckWith()).toBeUndefined();
});

test.each<[string, Change[]]>([
  [
    'a frozen shard still serves gets',
    [
      [
        "(status !== 'serving') return WRONG_GROUP;\n    const row = entries.get(key);\n    return",
        "(status === 'absent') return WRONG_GROUP;\n    const row = entries.get(key);\n    return",
      ],
    ],
  ],
  [
    'a repeated install overwrites newer puts',
    [
      ["    if (num === own.num && own.pieces === undefined) return { err: 'OK' };\n", ''],
      ['own.pieces! : []', '(own.pieces ?? []) : []'],
    ],
  ],
])('finds that %s', SLOW, async (_bug, changes) => {
  expect(await failedCheckWith(...changes)).toBe('the history is linearizable');
});

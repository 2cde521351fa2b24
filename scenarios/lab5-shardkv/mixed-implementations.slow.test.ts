/**
 * Tests an independently written solution to lab 5, both alone and mixed with the reference
 * implementation. The groups of either one must work with the controllers and clerks of the other,
 * because they depend only on the interfaces in the lab's contract.
 */
import { describe, expect, test } from 'vitest';
import { packs } from '../catalogue.ts';
import type { Implementation } from '../../framework/definitions/define/implementation.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { userModules } from '../node-catalogue.ts';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { loadUserCode } from '../../framework/loader/user-code/node-user-code.ts';
import { runScenario } from '../../tools/testing/index.ts';

const registry = new Registry(packs);
const code = loadUserCode(packageFile('examples/shardkv-async.ts'), userModules);

const GROUPS = ['makeShardGroup'];
const CLIENTS = ['makeGroupClerk', 'makeShardCtrler', 'makeShardClerk'];

async function only(names: readonly string[]): Promise<Implementation> {
  const { name, evaluate } = await code;
  const chosen = (): object => {
    const own = Object.entries(evaluate());
    return Object.fromEntries(own.filter(([layer]) => names.includes(layer)));
  };
  return { name, evaluate: chosen };
}

describe.each([
  { whose: 'the independent implementation', names: [...GROUPS, ...CLIENTS] },
  { whose: 'the independent groups with the reference controllers and clerks', names: GROUPS },
  { whose: 'the reference groups with the independent controllers and clerks', names: CLIENTS },
])('$whose', ({ names }) => {
  test('passes under chaos with enough activity', async () => {
    const implementation = await only(names);
    const { result } = await runScenario(registry.scenario('shardkv/chaos-3'), 3, {
      implementation,
      params: { load: 'steady' },
    });
    expect(result).toMatchObject({ verdict: 'pass' });
    const { activity } = result;
    expect(activity['shards moved']).toBeGreaterThan(10);
    expect(activity['changes']).toBeGreaterThan(2);
    expect(activity['recoveries']).toBeGreaterThan(0);
    expect(activity['OK']).toBeGreaterThan(20);
  });

  // The long-shard scenario is slow, so run it only when all parts come from the independent
  // solution.
  const long = names.length > CLIENTS.length ? ['shardkv/long-shard'] : [];
  test.each([...long, 'shardkv/lost-reply', 'TestPartitionControllerJoin5C'])(
    'passes %s',
    async (name) => {
      const implementation = await only(names);
      const { result } = await runScenario(registry.scenario(name), 1, { implementation });
      expect(result).toMatchObject({ verdict: 'pass' });
    },
  );
});

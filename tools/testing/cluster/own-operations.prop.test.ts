import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Intent } from '../../../framework/definitions/define/plan.ts';
import { checkOperations, versionedKvModel } from '../../../porcupine-ts/index.ts';
import { clientIntents, plans, runScenario } from '../index.ts';
import { labScenario } from '../labs.ts';

const numRuns = process.env['FAULTLAB_DEEP'] === '1' ? 20 : 2;
const key = fc.constantFrom('a', 'b');
const getOrPut = fc.oneof(
  fc.record({ op: fc.constantFrom('get', 'put'), key }),
  fc.record({ op: fc.constant('put'), key, version: fc.nat(2) }),
);

test.each<[string, fc.Arbitrary<Intent>, string?]>([
  ['mapreduce/chaos-shared', fc.constant({ op: 'read', file: 'mr-out-0' })],
  ['kv/chaos', getOrPut],
  ['raft/chaos-3', fc.constant({ op: 'append' })],
  ['kvraft/chaos-3', getOrPut],
  ['kvraft/deposed-server', getOrPut, 'depositions'],
  ['shardkv/chaos-3', getOrPut, 'ctrl0'],
])("%s passes with a test's own operations", async (name, intent, driver?: string) => {
  const scenario = await labScenario(name);
  const generated = plans(scenario, { clients: clientIntents(intent, { clients: 2 }) });
  for (const plan of await fc.sample(generated, { seed: 1, numRuns })) {
    const busy = plan.clients.filter(({ intents }) => intents.length > 0);
    expect(busy.find(({ id }) => !['c0', 'c1'].includes(id))?.id).toBe(driver);
    expect((await runScenario(scenario, plan)).result.reason).toBeUndefined();
  }
});

test("the checker reads a run's history as the run did, or names openMaybe", async () => {
  const { history, result } = await runScenario(await labScenario('kv/chaos'), 3);
  const copy = structuredClone(history);

  expect(result.verdict).toBe('pass');
  expect(checkOperations(versionedKvModel, history).verdict).toBe('ok');
  expect(checkOperations(versionedKvModel, copy).violation?.reason).toMatch(/\. This .*openMaybe/);
});

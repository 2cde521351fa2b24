/** Tests that a solution cannot take over the jobs of the nodes that Faultlab provides. */
import { expect, test } from 'vitest';
import type { Env } from '../sim/index.ts';
import { primary, type FarmMachine } from '../systems/farm/contract.ts';
import { runScenario } from '../tools/testing/index.ts';
import { packs, Registry } from './index.ts';

const registry = new Registry(packs);

test.each([
  ['aurora', 'makeAuroraWriter', 'control', 'new_epoch', { repair: 'x' }],
  ['aurora', 'makeAuroraWriter', 'control', 'lease', { holder: 'k0=5' }],
  ['aurora', 'makeAuroraWriter', 's0', 'copy', { epoch: 1 }],
  ['blockstack', 'makeNameNode', 'm0', 'submit', {}],
  ['blockstack', 'makeNameNode', 'x0', 'copy', {}],
  ['chain', 'makeChainServer', 'm0', 'ask', { op: 'remove', member: 's1#1.0' }],
  ['chain', 'makeChainServer', 'm0', 'ask', { op: 'join', member: 'k0=5' }],
  ['chardonnay', 'makeRangeServer', 'epochs', 'ask', { op: 'next' }],
  ['dynamodb', 'makeDynamoCoordinator', 'ledger', 'ask', { op: 'decide', state: 'k0=5' }],
  [
    'dynamodb',
    'makeDynamoCoordinator',
    'ledger',
    'ask',
    { op: 'decide', state: 'COMMITTING', refusal: { k0: 5 } },
  ],
  ['farm', 'makeFarmCoordinator', 'manager', 'ask', { op: 'remove', member: 's1#1.0' }],
  ['frangipani', 'makeFrangipaniServer', 'petal', 'fence', { lease: 9 }],
  ['gfs', 'makeGfsChunkserver', 'master', 'locate', { path: '/a' }],
  ['lambda', 'makeLambdaWorker', 'origin', 'deleteImage', { image: 'a' }],
  ['memcache', 'makeCacheServer', 'us-db', 'commit', { id: 'a', key: 'a', value: 'a' }],
])('%s: %s may not send %s the request %s %j', async (system, layer, to, method, request) => {
  const scenario = registry.scenario(`${system}/slow-network`);
  const make = (scenario.layers as Record<string, (...args: unknown[]) => unknown>)[layer]!;
  const overreaching = (host: Env | { env: Env }, ...rest: unknown[]): unknown => {
    ('env' in host ? host.env : host).request(to, method, request, () => {});
    return make(host, ...rest);
  };

  const { result } = await runScenario(scenario, 1, { layers: { [layer]: overreaching } });

  expect(result.reason).toContain(`sent "${method}" to ${to}, but`);
});

test("FaRM's coordinator may not write the records of recovery", async () => {
  const makeFarmCoordinator = (machine: FarmMachine): void =>
    machine.write('ABORT-RECOVERY' as 'ABORT', [], primary);

  const { result } = await runScenario(registry.scenario('farm/quiet'), 1, {
    layers: { makeFarmCoordinator },
  });

  expect(result.reason).toContain('a coordinator may not write "ABORT-RECOVERY"');
});

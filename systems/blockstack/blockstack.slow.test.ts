import { expect, test } from 'vitest';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { Trace } from '../../sim/index.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { IdealHash } from '../parts/ideal-hash.ts';
import { Signatures } from '../parts/signatures.ts';
import { testFake } from '../testing/fakes.ts';
import { testSystem } from '../testing/system-tests.ts';
import { type Action, FIRST_LEVEL, type Operation } from './contract.ts';
import { blockstackLayers, type BlockstackLayers } from './reference.ts';
import { blockstackRules } from './rules.ts';
import { blockstack } from './system.ts';
import * as lazy from './testing/lazy.ts';
import { VirtualChain } from './virtual-chain.ts';

testSystem(blockstack);
testFake(blockstack, 'blockstack/front-runner', lazy);

const scenarioOf = (name: string) =>
  blockstack.scenarios.find((one) => one.name === `blockstack/${name}`)!;

const signatures = new Signatures();
const sign = (by: string, action: Action): Operation =>
  signatures.signer(by)('operation', { ...action, consensus: FIRST_LEVEL.consensus });
const PREORDER: Action = { op: 'preorder', commitment: 'a.id,salt,alice' };
const REGISTER: Action = { op: 'register', name: 'a.id', salt: 'salt' };

/**
 * Processes the blocks on a new virtual chain, and returns the resulting record of the name `a.id`.
 */
function recordAfter(...blocks: (readonly Operation[])[]) {
  const hash = new IdealHash();
  const chain = new VirtualChain(
    {
      hash: (content) => hash.of(content),
      commitmentOf: (...parts) => parts.join(),
      verify: (operation) => signatures.verify('operation', operation),
    },
    blockstackRules,
  );
  for (const block of blocks) chain.append(block);
  return chain.names.at(-1)!.get('a.id');
}

test('a preorder in the same block does not allow a registration', () => {
  expect(recordAfter([sign('alice', PREORDER), sign('alice', REGISTER)])).toBeUndefined();
});

test('a copy of a preorder does not block the registration', () => {
  const record = recordAfter(
    [sign('alice', PREORDER)],
    [sign('eve', PREORDER), sign('alice', REGISTER)],
  );

  expect(record).toMatchObject({ owner: 'alice' });
});

test('a replayed update does not undo a later one', () => {
  const update = (zoneHash: string) => sign('alice', { op: 'update', name: 'a.id', zoneHash });
  const old = update('old');
  const record = recordAfter(
    [sign('alice', PREORDER)],
    [sign('alice', REGISTER)],
    [old],
    [update('new')],
    [old],
  );

  expect(record).toMatchObject({ zoneHash: 'new' });
});

test.each(['lying-node', 'generated-proofs'])(
  'a thin client that ignores the trusted hash fails %s',
  async (name) => {
    const makeThinClient: BlockstackLayers['makeThinClient'] = (config, rules) => ({
      async operationsAt(target, { height }, fetchLevel) {
        const { consensus } = await fetchLevel(height);
        const client = blockstackLayers.makeThinClient(config, rules);
        return await client.operationsAt(target, { height, consensus }, fetchLevel);
      },
    });
    const { result } = await runScenario(scenarioOf(name), 1, { layers: { makeThinClient } });

    expect(result.reason).toContain('accepted forged operations');
  },
);

test('the trace says why a thin client rejected the data for a block', async () => {
  const trace = new Trace();
  await runScenario(scenarioOf('lying-node'), 1, { trace });
  const records = JSON.stringify(trace.records);

  expect(records).toMatch(/rejected the data for block \d+: the operations do not match/);
  expect(records).toMatch(/rejected the data for block \d+: it does not match the trusted/);
});

test.each([
  ['a name node', '1'],
  ['a miner', '3'],
])('%s recovers from a log with gaps', async (_, seed) => {
  const chaos = scenarioOf('chaos');
  const { result } = await runScenario(chaos, { ...makePlan(chaos, seed), disk: 'reordered' });

  expect(result.reason).toBeUndefined();
});

test.each(['update', 'revoke'])('a user may %s its name and then register it again', async (op) => {
  const scenario = scenarioOf('chaos');
  const plan = makePlan(scenario, '1');
  const intents = [{ op: 'register' }, { op }, { op: 'register' }];
  const clients = [{ ...plan.clients[0]!, intents }];
  const { result } = await runScenario(scenario, { ...plan, faults: [], clients });

  expect(result).toMatchObject({ verdict: 'pass', operations: 3 });
});

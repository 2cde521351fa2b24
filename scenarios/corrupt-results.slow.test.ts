/** Corrupts one result of each kind of operation in each lab and system, and expects a failure. */
import { expect, test } from 'vitest';
import { mainScenarioOf } from '../framework/pack/pack.ts';
import type { Plan } from '../framework/definitions/define/plan.ts';
import type { Scenario } from '../framework/definitions/define/scenario.ts';
import { makePlan } from '../framework/harness/run/make-plan.ts';
import { packs } from './catalogue.ts';
import { corruptionsOf, hasContent, runIntercepted } from './testing/corrupt-results.ts';

type Reasons = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** Scenarios whose workload or checks differ from those of their system's main scenario. */
const FURTHER = ['paxos/values', 'consistency/eventual', 'hdfs/chaos'];

/** The layers that return the results, for the systems whose code under test includes a client. */
const CLIENT_LAYERS: Readonly<Record<string, readonly string[]>> = {
  kv: ['makeKvClerk'],
  kvraft: ['makeReplicatedKvClerk'],
  shardkv: ['makeShardClerk'],
  consistency: ['makeRegisterClient'],
  cops: ['makeCopsClient'],
  memcache: ['makeWebServer'],
  sundr: ['makeSundrClient'],
  ct: ['makeCtBrowser'],
  blockstack: ['makeThinClient'],
  bitcoin: ['makeBitcoinNode'],
};

/** The calls that are not corrupted, by scenario, each with the reason. */
const NOT_RESULTS: Reasons = {
  'bitcoin/chaos': {
    candidate: 'the miner asks for it at every attempt, and discards most',
    bestChain: 'the scenario polls it until the nodes agree',
  },
  'frangipani/chaos': { write: 'the result only names the server, and our client adds that' },
  'lambda/chaos': { publish: 'the result is an acknowledgement, and the stored image is checked' },
  'memcache/chaos': { write: 'a web server may always report that a delete was not confirmed' },
};

const OPTIONAL = { 'append missing': 'an append need not return the previous value' };
const STALE = 'no value means that the key is absent, which is a legal stale read here';
const READING = ['audit', 'exchange', 'read', 'withdraw'];
const GAVE_UP = 'the application gives up without a result if its machine has failed';
const OWN_LIST = 'our client builds the list, so the code under test can omit only its elements';

/** The corruptions that pass, by scenario, each with the reason why the result is still legal. */
const LEGAL: Reasons = {
  'mapreduce/chaos': { 'write missing': 'the result comes from our file system' },
  'raft/chaos-5': { 'append missing': 'our client takes the index from the applied entry' },
  'chain/chaos': OPTIONAL,
  'paxos/chaos': OPTIONAL,
  'pbft/chaos': OPTIONAL,
  'zookeeper/chaos': OPTIONAL,
  'grove/chaos': OPTIONAL,
  'consistency/eventual': { 'read missing': STALE },
  'cops/chaos': { 'get missing': STALE },
  'farm/chaos': Object.fromEntries(
    [...READING, 'transfer'].map((op) => [`${op} missing`, GAVE_UP]),
  ),
  'dynamodb/chaos': Object.fromEntries(READING.map((op) => [`${op} missing`, OWN_LIST])),
};

const scenarios = packs.flatMap((pack) => {
  const main = mainScenarioOf(pack, pack.name);
  // A pack without layers has no code under test.
  if (Object.keys(main?.layers ?? {}).length === 0) return [];
  return pack.scenarios.filter((one) => one === main || FURTHER.includes(one.name));
});

/** Returns a short plan without faults, in which few results are legal. */
function calmPlan(scenario: Scenario): Plan {
  const { params: usual } = makePlan(scenario, '1');
  const limits = Object.entries({ clients: 2, operations: 16, chaosMs: 1000 }).filter(
    ([name, limit]) => Number(usual[name]) > limit,
  );
  return { ...makePlan(scenario, '1', { params: Object.fromEntries(limits) }), faults: [] };
}

test.each(scenarios)('$name fails if a result is corrupt', async (scenario) => {
  const plan = calmPlan(scenario);
  const layers = CLIENT_LAYERS[scenario.name.split('/')[0]!] ?? [];
  const results = new Map<string, { number: number; result: unknown }[]>();
  let count = 0;
  const honest = await runIntercepted(scenario, plan, layers, (operation, result) => {
    const number = count++;
    if (!hasContent(result) || NOT_RESULTS[scenario.name]?.[operation] !== undefined) return result;
    const earlier = results.get(operation) ?? [];
    results.set(operation, [...earlier, { number, result: structuredClone(result) }]);
    return result;
  });
  expect(honest).toMatchObject({ verdict: 'pass' });
  expect(results.size).toBeGreaterThan(0);

  const unnoticed: string[] = [];
  for (const [operation, all] of results) {
    const { number, result } = all[all.length >> 1]!;
    for (const [name, corrupt] of corruptionsOf(result)) {
      count = 0;
      const { verdict } = await runIntercepted(scenario, plan, layers, (_, actual) =>
        count++ === number ? corrupt : actual,
      );
      if (verdict !== 'violation' && verdict !== 'crash') unnoticed.push(`${operation} ${name}`);
    }
  }
  expect(unnoticed.sort()).toEqual(Object.keys(LEGAL[scenario.name] ?? {}).sort());
});

import { expect, test } from 'vitest';
import { Registry } from '../framework/harness/pack/registry.ts';
import { exampleOperations, withScript } from '../framework/harness/define/script.ts';
import { makePlan } from '../framework/harness/run/make-plan.ts';
import { nodeHost } from '../framework/harness/run/node-host.ts';
import { runPlan } from '../framework/harness/run/run-plan.ts';
import { packs } from './catalogue.ts';

const registry = new Registry(packs);
const chaos = packs
  .flatMap(({ scenarios }) => scenarios)
  .filter(({ name }) => name.endsWith('/chaos'))
  .filter((scenario) => exampleOperations(scenario).length > 0);

test.each(chaos)('a script of the listed operations passes in $name', async (base) => {
  const examples = exampleOperations(base);
  const id = examples.some(({ clients }) => clients.has('c0'))
    ? 'c0'
    : [...examples[0]!.clients][0]!;
  const script = examples.filter(({ clients }) => clients.has(id)).map(({ intent }) => intent);
  const scenario = withScript(base, { clients: { [id]: script } });
  const plan = makePlan(scenario, '1');
  const { result } = await runPlan(scenario, plan, { host: nodeHost() });

  expect(plan).toMatchObject({ faults: [], clients: [{ intents: script }] });
  expect(result.reason).toBeUndefined();
  expect(result.operations).toBeGreaterThan(0);
});

test('an unknown operation is rejected with examples of the known ones', () => {
  const scripted = (): unknown =>
    withScript(registry.scenario('kv/chaos'), { clients: { c0: [{ op: 'scan' }] } });
  expect(scripted).toThrow(/kv\/chaos has no operation "scan". Its operations: .*"op":"get"/);
});

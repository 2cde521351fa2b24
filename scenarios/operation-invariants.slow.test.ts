/** Tests the verdicts and errors of invariants of operations. */
import { expect, test } from 'vitest';
import { operationInvariant, sometimes, type OperationStep } from '../framework/authoring/core.ts';
import { labFields } from '../framework/harness/run/internal/operation-fields.ts';
import { makeKvClerk, type MakeKvClerk } from '../kvsrv/index.ts';
import { labScenario, overSeeds, withCluster, withInvariants } from '../tools/testing/labs.ts';
import { runScenario } from '../tools/testing/run/run-scenario.ts';

type Check = (step: OperationStep) => boolean;

/** Makes a put whose first reply is lost. Returns the error with which the run ends. */
function loseReply(check: Check, layers = {}): Promise<string> {
  const invariants = [operationInvariant('mine', check)];
  const run = withCluster('kv', { invariants, layers }, async (kv) => {
    const client = kv.client();
    kv.cut('server', client.id);
    const put = client.put('k', 'v', 0);
    await kv.sleep(50);
    kv.heal();
    await put;
  });
  return run.then(() => 'passed', String);
}

test('a violation names the operation and its result', async () => {
  const report = await loseReply(({ operation }) => operation.output?.['err'] === 'OK');
  expect(report).toContain("c0's put {key:k value:v version:0} returned {err:ErrMaybe} after");
});

test("a lab's operation has its requests, with their replies", async () => {
  const steps: OperationStep[] = [];
  expect(await loseReply((step) => steps.push(step) > 0)).toBe('passed');
  const request = { to: 'server', method: 'put', args: { key: 'k', value: 'v', version: 0 } };
  expect(steps.map(({ operation }) => operation.requests)).toEqual([
    [request, { ...request, reply: { err: 'ErrVersion' } }],
  ]);
});

test.each<[Check, RegExp]>([
  [(step) => Reflect.get(step, 'node') === 0, /no field "node"; use one of: operation, memory/],
  [({ operation }) => Reflect.get(operation, 'result') === 0, /no field "result".*output/],
  [({ operation }) => Reflect.get(operation.requests[0]!, 'replay') === 0, /no field "replay"/],
  [({ operation }) => Reflect.get(operation.requests, 'size') === 0, /no field "size"/],
  [({ operation }) => operation.input['verson'] !== 1, /no field "verson"; use one of: .*version/],
  [({ operation }) => operation.output?.['error'] !== 'ErrMaybe', /no field "error".*: .*err,/],
  [({ operation }) => Boolean(Object.assign(operation.input, { op: 1 })), /cannot be changed/],
])('%s is an error', async (check, error) => {
  const message = await loseReply(check);
  expect(message).toContain('your invariant "mine" has an error on c0');
  expect(message).toMatch(error);
});

test.each<Check>([
  ({ operation }) => operation.output!['err'] === 'OK',
  ({ operation }) => operation.output !== undefined,
])("%s does not hide a clerk's error", async (check) => {
  const broken: MakeKvClerk = (...args) => ({
    ...makeKvClerk(...args),
    put: () => Promise.reject(new Error('a bug of the clerk')),
  });
  const report = await loseReply(check, { makeKvClerk: broken });
  expect(report).toMatch(/c0's put .* threw after 0 ms: .*a bug of the clerk/);
});

test('a field that only other operations have is undefined', async () => {
  const check: Check = ({ operation: { input, output } }) =>
    (input['owner'] ?? input['command'] ?? output!['version'] ?? output!['index']) === undefined;
  expect(await loseReply(check)).toBe('passed');
});

test.each([
  'mapreduce/chaos',
  'kv/chaos',
  'lock/basic',
  'raft/chaos-3',
  'raft/bank',
  'kvraft/chaos-3',
  'rsm/any-raft',
  'shardkv/chaos-3',
])('every field in the history of %s can be read in any lab', async (name) => {
  const { history } = await runScenario(await labScenario(name), 1, { repeat: false });
  expect(history.length).toBeGreaterThan(0);
  for (const side of ['input', 'output'] as const) {
    const fields = new Set(history.flatMap((line) => Object.keys(line[side] ?? {})));
    expect(labFields(side)).toEqual(expect.arrayContaining([...fields]));
  }
});

test.each<[Check, string]>([
  [({ operation: op }) => op.returnMs < op.callMs, 'performance'],
  [({ operation: op }) => op.returnMs < op.callMs || op.output === undefined, 'safety'],
  [({ operation: op }) => op.client === '', 'safety'],
])('the violation of %s is one of %s', async (check, kind) => {
  const scenario = withInvariants(await labScenario('kv/chaos'), [operationInvariant('a', check)]);
  expect((await runScenario(scenario, 1)).result).toMatchObject({ check: 'a', class: kind });
});

test('a sweep demands a result with sometimes', async () => {
  const plain = await labScenario('kv/chaos');
  const demand = (err: string): ReturnType<typeof overSeeds> => {
    const isMet: Check = ({ operation }) => operation.output?.['err'] === err;
    return overSeeds(withInvariants(plain, [sometimes(operationInvariant(err, isMet))]), {
      seeds: 3,
    });
  };
  expect((await demand('ErrMaybe')).situations!['ErrMaybe']).toBeGreaterThan(0);
  await expect(demand('ErrOther')).rejects.toThrow(/vacuous[^]*observed in no run/);
});

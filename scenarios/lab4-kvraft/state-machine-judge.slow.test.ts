import { expect, test } from 'vitest';
import {
  rsmOf,
  rsmPorts,
  rsmRules,
  makeRsm as reference,
  type MakeRsm,
  type RsmPorts,
  type SubmitResult,
} from '../../raft/index.ts';
import {
  replicatedKvServer,
  replicatedServerPorts,
  type ReplicatedServerPorts,
} from '../../kvsrv/index.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';
import { packs } from '../catalogue.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { Fixture } from '../../framework/loader/load/node-fixture.ts';

test('the key table is cleared by a restart, but not by reading a snapshot', async () => {
  const overrides = { params: { chaosMs: 500, operations: 40 }, faults: [] };
  const choices = { scenario: 'kvraft/chaos-5', overrides };
  const fixture = await Fixture.open(new Registry(packs), choices, {});
  const { picture } = await fixture.run({
    from: { seed: '1' },
    isTraced: true,
    recordsViews: true,
  });
  const keys = (picture?.revealed ?? []).filter(({ view }) => view === 'keys');
  const sizes = keys.map(({ change }) => (change as readonly unknown[]).length);
  expect(sizes.filter((size) => size === 0)).toHaveLength(5);
  expect(sizes.filter((size) => size > 0).length).toBeGreaterThan(20);
});

/**
 * Returns an RSM that puts the requests of 2 ms in one log entry.
 * @param lost the number of requests at the end of a batch that followers do not execute
 */
function batchingRsm(lost: number): MakeRsm {
  return (env, host, machine) => {
    const rsm = reference(env, host, {
      ...machine,
      doOp(batch, index) {
        const requests = batch as unknown[];
        const count = Math.max(1, requests.length - (rsm.getState().isLeader ? 0 : lost));
        return requests.slice(0, count).map((request) => machine.doOp(request, index));
      },
    });
    let open: { requests: unknown[]; result: Promise<SubmitResult> } | undefined;
    const flush = async (requests: unknown[]): Promise<SubmitResult> => {
      await env.sleep(2);
      open = undefined;
      return await rsm.submit(requests);
    };
    return {
      handlers: rsm.handlers,
      getState: () => rsm.getState(),
      async submit(request) {
        const requests = open?.requests ?? [];
        const position = requests.push(request) - 1;
        const reply = await (open ??= { requests, result: flush(requests) }).result;
        if (reply.err !== 'OK') return reply;
        return { ...reply, result: (reply.result as unknown[])[position] };
      },
    };
  };
}

test.each([
  { lost: 0, expected: { verdict: 'pass' } },
  { lost: 1, expected: { checkTitle: 'requests are applied in log order' } },
])('a batching RSM whose followers skip $lost requests per entry', async ({ lost, expected }) => {
  const scenario = new Registry(packs).scenario('rsm/any-raft');
  const { result } = await runScenario(scenario, 1, { layers: { makeRsm: batchingRsm(lost) } });
  expect(result).toMatchObject(expected);
});

test.each<[string, Partial<ReplicatedServerPorts>, string]>([
  [
    'a state machine',
    { machine: () => ({ ...replicatedServerPorts.machine(), doOp: () => Date.now() }) },
    'use env.now() and put the value into the log',
  ],
  ['a handler', { submit: () => Date.now() }, 'use env.now() instead'],
])('the advice on Date.now() in %s suits that place', async (_place, ports, advice) => {
  const makeReplicatedKvServer = replicatedKvServer({ ...replicatedServerPorts, ...ports });
  const scenario = new Registry(packs).scenario('kvraft/chaos-3');
  const { result } = await runScenario(scenario, 1, { layers: { makeReplicatedKvServer } });
  expect(result.stack).toContain(advice);
});

test.each([
  ['rsm/basic', 'which had been applied before the call'],
  ['rsm/concurrent', 'which another call had already returned'],
])('an RSM that executes equal requests only once fails %s', async (name, reason) => {
  const makeRsm: MakeRsm = (env, host, machine) => {
    const rsm = reference(env, host, machine);
    const results = new Map<string, Promise<SubmitResult>>();
    return {
      handlers: rsm.handlers,
      getState: () => rsm.getState(),
      submit(request) {
        if (!rsm.getState().isLeader) return rsm.submit(request);
        const key = JSON.stringify(request);
        if (!results.has(key)) results.set(key, rsm.submit(request));
        return results.get(key)!;
      },
    };
  };
  const scenario = new Registry(packs).scenario(name);
  const { result } = await runScenario(scenario, 1, { layers: { makeRsm } });
  expect(result).toMatchObject({
    checkTitle: 'equal requests get separate results',
    reason: expect.stringContaining(reason),
  });
});

test('an RSM that gives doOp no index passes, with skipped checks', async () => {
  const makeRsm: MakeRsm = (env, host, machine) =>
    reference(env, host, { ...machine, doOp: (request) => machine.doOp(request) });
  const scenario = new Registry(packs).scenario('TestBasic4A');
  const { result } = await runScenario(scenario, 1, { layers: { makeRsm } });
  expect(result).toMatchObject({
    verdict: 'pass',
    unchecked: [expect.stringContaining('without a log index')],
  });
});

test.each([
  { extra: 1, advice: undefined },
  { extra: 100, advice: [{ check: 'snapshots are taken when they are due' }] },
])('$extra more snapshots after each one that was due pass', async ({ extra, advice }) => {
  const compact: RsmPorts['compact'] = (raft, replica) => {
    for (let i = 0; i <= extra; i++) rsmPorts.compact(raft, replica);
  };
  const makeRsm = rsmOf({ rules: rsmRules, ports: { ...rsmPorts, compact } });
  const scenario = new Registry(packs).scenario('kvraft/snapshot-speed');
  const { result } = await runScenario(scenario, 1, { layers: { makeRsm } });
  expect([result.verdict, result.advice]).toMatchObject(['pass', advice]);
});

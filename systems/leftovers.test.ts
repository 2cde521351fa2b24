/** Tests that what a crash or an outage leaves behind neither does harm nor stays forever. */
import { expect, test } from 'vitest';
import type { Pack, Plan } from '../framework/authoring/index.ts';
import { makePlan } from '../framework/harness/run/make-plan.ts';
import { runScenario } from '../tools/testing/index.ts';
import { blockstack } from './blockstack/system.ts';
import type { RegisterConfig } from './consistency/contract.ts';
import { LogReplica } from './consistency/log-replica.ts';
import { gfs } from './gfs/system.ts';
import { serveMarkers } from './memcache/support-servers.ts';
import { Paxos, paxosRules } from './paxos/paxos.ts';
import { spanner } from './spanner/system.ts';
import { runFor } from './testing/run-for.ts';
import { Outcomes } from './two-phase-commit/outcomes.ts';
import { vmFt } from './vm-ft/system.ts';

/** Runs a seed with some fields of its plan replaced, and returns its verdict or its failure. */
async function outcomeOf(
  pack: Pack,
  name: string,
  seed: number,
  { params = {}, ...changes }: Partial<Plan> = {},
): Promise<string> {
  const scenario = pack.scenarios.find((one) => one.name === name)!;
  const plan = { ...makePlan(scenario, String(seed), { params }), ...changes };
  const { result } = await runScenario(scenario, plan, { repeat: false });
  return result.reason ?? result.verdict;
}

test('a Spanner leader that returns does not accept a ticket of its earlier tenure', async () => {
  expect(await outcomeOf(spanner, 'spanner/dense-faults', 216)).toBe('pass');
});

test("an abandoned request that commits late does not replace its client's stored reply", () => {
  const outcomes = new Outcomes();
  for (const number of [7, 3]) {
    const record = { tid: `t${number}`, workers: [], client: 'c0', number, values: [] };
    outcomes.doOp({ op: 'commit', life: 0, record, finished: [] });
  }

  expect(outcomes.state.last['c0']!.number).toBe(7);
});

test('a Blockstack update may take effect after its user has crashed', async () => {
  expect(await outcomeOf(blockstack, 'blockstack/dense-faults', 68)).toBe('pass');
});

test('timer interrupts do not pile up behind a slow logging channel', async () => {
  const params = { buffer: 1, clients: 1, operations: 10, convergeMs: 2000 };

  expect(await outcomeOf(vmFt, 'vm-ft/quiet', 1, { params, profile: 'madsim' })).toBe('pass');
});

test.for([
  ['reports late', 60, 0],
  ['is away at first', 1500, 4000],
] as const)('HDFS puts a new file into two racks if one %s', async ([, untilMs, thinkMs]) => {
  // This seed later loses the other rack.
  const faults = [{ id: 'rack', kind: 'cut', from: ['s0', 's2', 's4'], atMs: 0, untilMs } as const];
  const clients = [{ id: 'c0', settings: {}, intents: [{ op: 'append', path: '/log0', thinkMs }] }];

  expect(await outcomeOf(gfs, 'hdfs/lost-rack', 1, { faults, clients })).toBe('pass');
});

test('a remote marker outlives its writer only if that has confirmed its commit', async () => {
  const marked: string[] = [];
  await runFor(3000, (t) => {
    t.addNode('markers', (env) => serveMarkers(env, ({ id }) => id));
    t.addNodes(['crashed', 'committed', 'outdated'], async (env) => {
      const write = { key: env.id, id: env.id };
      await env.call('markers', 'mark', { ...write, isTentative: true });
      const incarnation = env.id === 'outdated' ? 0 : 1;
      if (env.id !== 'crashed') await env.call('markers', 'confirm', { ...write, incarnation });
      await env.sleep(2000);
      if ((await env.call('markers', 'is_marked', write)) === true) marked.push(env.id);
    });
  });

  expect(marked).toEqual(['committed']);
});

test('a replica stops forwarding a request once its client has sent a later one', async () => {
  const config = { replicas: ['r0', 'r1', 'r2'], repeatMs: 50 } as unknown as RegisterConfig;
  let forwarded = 0;
  await runFor(1000, (t) => {
    t.world.network.tap(({ type }) => void (forwarded += Number(type === 'order')), false);
    t.addNodes(config.replicas, (env) => void new LogReplica(env, config));
    t.addNode('c0', async (env) => {
      for (const number of [2, 1])
        await env.call(`r${number}`, 'write', { client: 'c0', number, key: 'k', value: 'v' });
    });
  });

  expect(forwarded).toBe(2);
});

test('a Paxos server that restarts removes the files of forgotten instances', async () => {
  let files: readonly string[] = [];
  await runFor(10, (t) => {
    t.addNode('s0', (env) => {
      env.disk.save('min', '1');
      env.disk.save('instance 0', '{}');
      const config = { servers: ['s0'], waitMs: 50, report() {}, onLearned() {} };
      void new Paxos(env, config, paxosRules);
      files = env.disk.list();
    });
  });

  expect(files).toEqual(['min']);
});

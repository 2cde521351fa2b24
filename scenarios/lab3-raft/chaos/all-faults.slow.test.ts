import { describe, expect, test } from 'vitest';
import { DamagedState, makeRaft, type MakeRaft } from '../../../raft/index.ts';
import type { FaultAction } from '../../../sim/index.ts';
import type { JsonObject } from '../../../framework/definitions/define/plan.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import { kvEverything } from '../../lab4-kvraft/chaos/all-faults.ts';
import { makePlan } from '../../../framework/harness/run/make-plan.ts';
import { runScenario } from '../../../tools/testing/run/run-scenario.ts';
import { everything } from './all-faults.ts';

const both = [
  { name: 'raft/everything-5', scenario: everything },
  { name: 'kvraft/everything-5', scenario: kvEverything },
];

async function results(
  scenario: Scenario,
  seeds: number,
  params: JsonObject,
): Promise<RunResult[]> {
  const done: RunResult[] = [];
  for (let seed = 1; seed <= seeds; seed++) {
    done.push((await runScenario(scenario, seed, { params })).result);
  }
  return done;
}

const total = (done: readonly RunResult[], what: string): number =>
  done.reduce((sum, { activity }) => sum + (activity[what] ?? 0), 0);

describe.each(both)('$name', ({ scenario }) => {
  test('the reference passes while disks fail and servers refuse to start', async () => {
    const done = await results(scenario, 6, {});

    expect(done.filter(({ verdict }) => verdict !== 'pass')).toEqual([]);
    expect(total(done, 'disk exits')).toBeGreaterThan(3);
    expect(total(done, 'refused to start')).toBeGreaterThan(0);
    expect(total(done, 'under faults')).toBeGreaterThan(150);
  });

  test.each(['jepsen', 'vopr'])(
    'the reference passes under faults from the %s generator',
    async (faults) => {
      const done = await results(scenario, 2, { faults });
      expect(done.filter(({ verdict }) => verdict !== 'pass')).toEqual([]);
    },
  );

  test.each(['persister', 'disk'])(
    'the cluster makes progress with two of five disks damaged (%s)',
    async (storage) => {
      const done = await results(scenario, 2, { faults: 'damage', storage });

      expect(done.map(({ verdict }) => verdict)).toEqual(Array(2).fill('pass'));
      expect(done.map(({ activity }) => activity['refused to start'])).toEqual(Array(2).fill(2));
    },
  );

  test('the cluster makes no progress with three of five disks damaged', async () => {
    const done = await results(scenario, 1, { faults: 'damage', damaged: 3 });

    for (const result of done) {
      expect(result).toMatchObject({ verdict: 'violation', class: 'liveness' });
      expect(result.checkTitle).toMatch(/after the faults have ended$/);
      expect(result.activity['refused to start']).toBe(3);
    }
  });

  test('a disk that returns old states is detected before any data is lost', async () => {
    const done = await results(scenario, 5, { faults: 'stale' });
    expect(done.filter(({ verdict }) => verdict !== 'pass')).toEqual([]);
    expect(total(done, 'refused to start')).toBeGreaterThan(2);
  });

  test('unbounded clock errors cause no violation', async () => {
    const done = await results(scenario, 2, { faults: 'clocks' });
    expect(done.filter(({ verdict }) => verdict !== 'pass')).toEqual([]);
  });

  test('a plan that damages more disks than the budget allows is rejected', async () => {
    const faults: FaultAction[] = [
      { id: 'r', kind: 'bit-rot', atMs: 900, node: ['s0', 's1', 's2'], ppm: 1_000_000 },
    ];
    await expect(runScenario(scenario, 1, { faults })).rejects.toThrow(
      'damages the disks of s0 s1 s2, but the budget allows 2',
    );
    const params = { safetyOnly: true };
    expect((await runScenario(scenario, 1, { faults, params })).result.verdict).toBe('pass');
  });
});

test('a server that refuses to start with an intact disk is a violation', async () => {
  const onDisk: MakeRaft = (env, ...host) => {
    if (env.incarnation > 1) throw new DamagedState('its file', 'so it says');
    return makeRaft.onDisk!(env, ...host);
  };
  const layers = { makeRaft: Object.assign(onDisk.bind(undefined), { onDisk }) };
  const crash: FaultAction = { id: 'c', kind: 'crash', atMs: 900, untilMs: 950, node: 's1' };
  const rot: FaultAction = { id: 'r', kind: 'bit-rot', atMs: 0, node: 's1', ppm: 0 };
  const verdictOf = async (faults: FaultAction[]): Promise<unknown> => {
    const params = { storage: 'disk' };
    const { result } = await runScenario(everything, 1, { params, layers, faults });
    return [result.verdict, result.checkTitle, result.activity['refused to start']];
  };

  const check = 'a server can read its saved state after a restart';
  expect(await verdictOf([crash])).toEqual(['violation', check, undefined]);
  expect(await verdictOf([rot, crash])).toEqual(['pass', undefined, 1]);
});

test('plans contain only crashes and faults of the requested kind', () => {
  for (const only of ['bit-rot', 'disk-error', 'partition', 'crash-point', 'priorities']) {
    const kinds = new Set<string>();
    for (let seed = 1; seed <= 10; seed++) {
      const params = { only, faults: 'swarm' };
      for (const { kind } of makePlan(everything, String(seed), { params }).faults) kinds.add(kind);
    }
    kinds.delete('crash');
    expect([...kinds]).toEqual([only]);
  }
});

import { describe, expect, test } from 'vitest';
import { raftOf, raftPorts, raftRules } from '../../raft/index.ts';
import { packs } from '../catalogue.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { isAsExpected, type RunResult } from '../../framework/definitions/judge/result.ts';
import type { Layers } from '../../framework/definitions/define/scenario.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';
import { ALSO, type Also } from './extra-faults.ts';

const registry = new Registry(packs);
const official = registry.scenarios.filter(({ lab, test: own }) => lab === 3 && own !== undefined);
const troubles = ALSO.filter((also) => also !== 'none');

const SLOW = { timeout: 600_000 };

interface Choice {
  readonly name: string;
  readonly also: Also;
  readonly layers?: Layers;
}

async function resultsOf(
  { name, also, layers }: Choice,
  seeds: readonly number[],
): Promise<RunResult[]> {
  const results: RunResult[] = [];
  for (const seed of seeds) {
    const run = await runScenario(registry.scenario(name), seed, { params: { also }, layers });
    results.push(run.result);
  }
  return results;
}

const upTo = (seeds: number): number[] => Array.from({ length: seeds }, (_, i) => i + 1);

/** Returns the failures that a correct Raft must not have under any extra faults. */
function unsafe(results: readonly RunResult[]): RunResult[] {
  return results.filter(
    (result) => !isAsExpected(result) && !/^(liveness|performance)$/.test(result.class ?? ''),
  );
}

const total = (results: readonly RunResult[], name: string): number =>
  results.reduce((sum, { activity }) => sum + (activity[name] ?? 0), 0);

describe('a plan', () => {
  test.each(official.map(({ name }) => name))('of %s is unchanged without extra faults', (name) => {
    const scenario = registry.scenario(name);
    const plan = makePlan(scenario, '1');

    expect(plan).toMatchObject({ params: { also: 'none' }, faults: [], disk: 'perfect' });
    expect(makePlan(scenario, '1', { params: { also: 'none' } })).toEqual(plan);
  });

  test.each(troubles)(
    'with %s has faults throughout the test, and is otherwise unchanged',
    (also) => {
      for (const { name } of official) {
        const scenario = registry.scenario(name);
        const { params: _, faults: __, disk: ___, ...before } = makePlan(scenario, '1');
        const { params, faults, disk, ...rest } = makePlan(scenario, '1', { params: { also } });

        expect(rest).toEqual(before);
        expect(params).toEqual({ also, rules: 'all', view: true, limitFactor: 1 });
        expect(faults.length).toBeGreaterThan(0);
        expect(disk === 'perfect').toBe(also !== 'unsynced');
        expect(faults).toEqual(faults.toSorted((a, b) => a.atMs - b.atMs));
      }
    },
  );
});

/** The runs to test, each with the minimum values that its activity counters must reach. */
const RUNS: readonly (Choice & { readonly atLeast: Readonly<Record<string, number>> })[] = [
  { name: 'raft/persist-2', also: 'crash-points', atLeast: { faults: 60, crashes: 55 } },
  { name: 'raft/snapshot-install', also: 'unsynced', atLeast: { faults: 60, crashes: 60 } },
  { name: 'raft/figure-8-unreliable', also: 'duplication', atLeast: { faults: 60, leaders: 20 } },
  { name: 'raft/rejoin', also: 'one-way', atLeast: { faults: 12, agreements: 12, leaders: 10 } },
  { name: 'raft/reliable-churn', also: 'pauses', atLeast: { faults: 40, 'seen committed': 200 } },
  { name: 'raft/snapshot-all-crash', also: 'drift', atLeast: { faults: 20, crashes: 45 } },
];

test('every kind of extra fault is covered by a run', () => {
  expect(RUNS.map(({ also }) => also)).toEqual(troubles);
});

test.each(RUNS)(
  '$name is safe with $also and has enough activity',
  SLOW,
  async ({ atLeast, ...run }) => {
    const results = await resultsOf(run, upTo(3));
    const seen = Object.keys(atLeast).map((name) => [name, total(results, name)] as const);

    expect(unsafe(results)).toEqual([]);
    expect(seen.filter(([name, count]) => count < (atLeast[name] ?? 0))).toEqual([]);
  },
);

describe('an assumption of a test script', () => {
  test('is not a safety violation if it fails under extra faults', SLOW, async () => {
    const results = await resultsOf({ name: 'raft/initial-election', also: 'pauses' }, upTo(10));
    const broken = results.filter(({ check }) => check?.startsWith('premise: ') === true);

    expect(unsafe(results)).toEqual([]);
    expect(broken.length).toBeGreaterThan(0);
    expect(broken.map(({ class: kind }) => kind)).toEqual(broken.map(() => 'liveness'));
    expect(broken[0]?.reason).toMatch(/A correct Raft can also do this with also=pauses$/);
  });
});

describe('a bug that the official test does not find', () => {
  // TestBackup3B crashes no server, so on its own it cannot detect persistence bugs.
  test.each(['R2', 'R29'])('%s is found once crash points are added', SLOW, async (id) => {
    const { layers } = registry.bug(id);
    const run = { name: 'raft/backup', layers: layers as Layers };
    const alone = await resultsOf({ ...run, also: 'none' }, upTo(4));
    const together = await resultsOf({ ...run, also: 'crash-points' }, upTo(4));

    expect(alone.filter((result) => !isAsExpected(result))).toEqual([]);
    expect(unsafe(together)).not.toEqual([]);
  });
});

test('R65, which does not sync directory entries, is found with also=unsynced', SLOW, async () => {
  const { layers } = registry.bug('R65');
  const run = { name: 'raft/persist-1', layers: layers as Layers };
  const found = unsafe(await resultsOf({ ...run, also: 'unsynced' }, upTo(3)));

  expect(found.map(({ checkTitle }) => checkTitle)).toContain(
    'the term, vote and log entries that a server has acknowledged survive a crash',
  );
  // With `also=crash-points`, servers use the lab's persister, so the buggy disk code never runs.
  const crashes = await resultsOf({ ...run, also: 'crash-points' }, upTo(3));
  expect(crashes.filter((result) => !isAsExpected(result))).toEqual([]);
});

test('the size limit also applies to state that is stored on disk', SLOW, async () => {
  const rules = { ...raftRules, mayCompact: () => false };
  const { result } = await runScenario(registry.scenario('raft/snapshot-install'), 1, {
    params: { also: 'unsynced' },
    layers: { makeRaft: raftOf({ rules, ports: raftPorts }) },
    // Disable crashes. After a restart, the lab's persister would read the state from the disk and
    // report its size, and this test must pass without that.
    faults: [],
  });

  expect(result).toMatchObject({
    class: 'performance',
    checkTitle: 'the persisted state stays within its size limit',
  });
});

describe('a server that crashes right after one of its steps', () => {
  // The invariant checker does not read a server's state after the event in which the server
  // crashes. A vote or a log truncation in that event must not cause a false violation later.
  test.each([
    { what: 'vote still counts', name: 'raft/rejoin', node: 's1', calls: [1, 80], least: 30 },
    {
      what: 'log may have been truncated',
      name: 'raft/backup',
      node: 's0',
      calls: [140, 190],
      least: 26,
    },
  ] as const)(
    'causes no false alarm: its $what',
    SLOW,
    async ({ name, node, calls: [from, to], least }) => {
      const alarms: RunResult[] = [];
      let crashes = 0;
      for (let call = from; call <= to; call++) {
        const point = { id: 'p', kind: 'crash-point', atMs: 0, life: 1, downMs: 100 } as const;
        const { result } = await runScenario(registry.scenario(name), 1, {
          params: { also: 'crash-points' },
          faults: [{ ...point, node, call, when: 'after' }],
        });
        alarms.push(...unsafe([result]));
        crashes += total([result], 'crashes');
      }

      expect(alarms).toEqual([]);
      // Not every run has a crash, because a read of the clock is no crash point.
      expect(crashes).toBeGreaterThanOrEqual(least);
    },
  );
});

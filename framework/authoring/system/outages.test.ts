import { describe, expect, test } from 'vitest';
import type { Env, FaultAction } from '../../../sim/index.ts';
import { runScenario } from '../../../tools/testing/index.ts';
import { fleet } from '../../definitions/define/fleet.ts';
import type { Pack } from '../../pack/pack.ts';
import { gradedTests, hintOn } from '../../../tools/grade/grading.ts';
import { makePlan } from '../../harness/run/make-plan.ts';
import { stringWorkload } from '../workload/string-workload.ts';
import type { TextClerk } from '../workload/texts.ts';
import { defineSystem } from './define-system.ts';
import { anyMinority, anyOf, inEachGroup, OUTAGE_CHECK } from './outages.ts';

const SERVERS = fleet('s', 3);

/** Returns a client that reads from one of `servers`, and tries the next if it gets no reply. */
const clientOf =
  (servers: readonly string[]) =>
  (env: Env): TextClerk => ({
    async get() {
      for (let i = 0; ; i++) {
        const reply = await env.call(servers[i % servers.length]!, 'get', {}, { timeoutMs: 20 });
        if (typeof reply === 'string') return reply;
        await env.sleep(10);
      }
    },
  });

/** Defines a store that never changes, so that every replica can serve it alone. */
function defineMirror(changes: object = {}): Pack {
  return defineSystem({
    name: 'mirror',
    defaults: { operations: 10, convergeMs: 2000 },
    layers: { makeClient: clientOf(SERVERS), hasExtras: true },
    contract: { makeClient: [] },
    workload: stringWorkload(['get']),
    roles: { server: { nodes: () => SERVERS, start: (env) => env.serve({ get: () => '' }) } },
    client: (env, { layers }) => layers.makeClient(env),
    timeouts: () => ({ retry: 20 }),
    tolerates: () => anyMinority(SERVERS),
    ...changes,
  });
}

const outageOf = ({ scenarios }: Pack) => scenarios.find(({ name }) => name === 'mirror/outage')!;
const mirror = defineMirror();
const outage = outageOf(mirror);
const SEEDS = [1, 2, 3, 4, 5, 6];
const unreplicated = { layers: { makeClient: clientOf(['s1']) } };

describe('the scenario outage', () => {
  test('gives every node a turn, first down and then cut off', () => {
    const lasting = SEEDS.flatMap((seed) =>
      makePlan(outage, String(seed)).faults.filter(({ untilMs }) => untilMs === undefined),
    );

    expect(lasting).toMatchObject([
      ...SERVERS.map((node) => ({ kind: 'crash', node: [node] })),
      ...SERVERS.map((node) => ({ kind: 'cut', between: [[node]] })),
    ]);
  });

  test('passes a replicated system, and fails one that depends on one node', async () => {
    const failed: number[] = [];
    for (const seed of SEEDS) {
      expect((await runScenario(outage, seed)).result.verdict).toBe('pass');
      const { result } = await runScenario(outage, seed, unreplicated);
      if (result.check === OUTAGE_CHECK) failed.push(seed);
    }

    expect(failed).toEqual([2, 5]);
    const run = { scenario: outage.name, activity: {} };
    expect(hintOn([mirror], undefined, OUTAGE_CHECK, run)?.isEssential).toBe(true);
  });

  test('does not demand progress without nodes that the system needs', async () => {
    const faults: FaultAction[] = [{ id: 'all', kind: 'crash', node: SERVERS, atMs: 0 }];
    const { result } = await runScenario(outage, 1, { faults });

    expect(result.verdict).toBe('pass');
    expect(result.activity).toHaveProperty([
      'not checked: the system does not tolerate these faults',
    ]);
  });

  test('does not wait for a client that is lost with its server', async () => {
    const withClient = outageOf(defineMirror({ tolerates: () => [{ nodes: ['s1', 'c0'] }] }));

    expect((await runScenario(withClient, 2)).result.verdict).toBe('pass');
    expect((await runScenario(withClient, 2, unreplicated)).result.check).toBe(OUTAGE_CHECK);
  });

  test('exists only if the system declares what it tolerates', () => {
    expect(outageOf(defineMirror({ tolerates: undefined }))).toBeUndefined();
  });
});

test('outages are listed and combined', () => {
  const nodesOf = (outages: readonly { nodes: readonly string[] }[]): string[] =>
    outages.map(({ nodes }) => nodes.join(''));

  expect(nodesOf(anyOf(['a', 'b', 'c'], 2))).toEqual(['ab', 'ac', 'bc']);
  expect(nodesOf(anyMinority(['a', 'b', 'c', 'd']))).toEqual(['a', 'b', 'c', 'd']);
  expect(anyMinority(['a', 'b'])).toEqual([]);
  const both = inEachGroup([anyOf(['a', 'b', 'c']), anyOf(['x', 'y'], 1, { kinds: ['down'] })]);
  expect(nodesOf(both)).toEqual(['ax', 'by', 'cx']);
  expect(both[0]!.kinds).toEqual(['down']);
});

test.each([
  [3, /"tolerates" must return a list .* it returned 3/],
  [[], /"tolerates" returns no outage/],
  [[['s0']], /tolerates\[0\]: expected an object/],
  [[{ node: 's0' }], /tolerates\[0\]: an outage has no "node"/],
  [[{ nodes: [] }], /tolerates\[0\]\.nodes: expected a list that is not empty/],
  [[{ nodes: ['s0'] }, { nodes: ['s9'] }], /tolerates\[1\]\.nodes: the system has no "s9"/],
  [[{ nodes: ['s0'], kinds: ['slow'] }], /tolerates\[0\]\.kinds: .* has no "slow"/],
  [[{ nodes: ['s0'], afterMs: -1 }], /tolerates\[0\]\.afterMs: expected an integer/],
])('an invalid declaration names the field: %j', (outages, message) => {
  expect(() => defineMirror({ tolerates: () => outages })).toThrow(message);
});

describe('a part of a lab', () => {
  const scenarios = [{ name: 'mirror/extras', basedOn: 'mirror/chaos', part: 'extras' }];
  const parts = { extras: { hasExtras: [] } };

  test('is graded separately, and only if the solution has its exports', () => {
    const packs = [defineMirror({ scenarios, parts })];
    const lastTest = (exported: string[]) => gradedTests(packs, ['mirror'], exported).at(-1);

    expect(lastTest(['makeClient'])).toMatchObject({
      part: 'mirror extras',
      missingExports: ['hasExtras'],
    });
    expect(lastTest(['makeClient', 'hasExtras'])).not.toHaveProperty('missingExports');
  });

  test('must be declared, with exports that the reference implementation has', () => {
    expect(() => defineMirror({ scenarios })).toThrow(/"part": "parts" has no "extras"/);
    expect(() => defineMirror({ parts: { extras: { hasMore: [] } } })).toThrow(
      /parts\.extras: "layers" has no "hasMore"/,
    );
  });
});

import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { defineScenario, type Scenario } from '../../definitions/define/scenario.ts';
import { exitCodeOf } from '../../definitions/judge/exit-code.ts';
import type { RunResult } from '../../definitions/judge/result.ts';
import { makePlan } from './make-plan.ts';
import { nodeHost } from './node-host.ts';
import { ESSENTIAL_ONLY } from './run-checks.ts';
import { runPlan } from './run-plan.ts';

const base: Scenario = defineScenario({
  name: 'adhoc',
  description: 'made for a test',
  checkClasses: { tidy: 'advice', backed: 'commitment' },
  setup: (t) => t.addNode('s0', (env) => env.show({ role: 'leader' })),
  run: (t) => t.sleep(1),
});

async function resultOf(fields: Partial<Scenario>): Promise<RunResult> {
  const scenario = { ...base, ...fields };
  return (await runPlan(scenario, makePlan(scenario, '1'), { host: nodeHost() })).result;
}

/** The ways to make the check `name`, whose problem `find` describes. */
const ways: Record<string, (name: string, find: () => string) => Partial<Scenario>> = {
  assertion: (name, find) => ({ run: async (t) => t.expect(name, false, find) }),
  invariant: (name, find) => ({ invariants: [{ name, check: find }] }),
  check: (name, find) => ({
    checks: [{ name, description: name, judge: () => ({ verdict: 'violation', message: find() }) }],
  }),
};

const throws = (): string => (undefined as unknown as { text: string }).text;

describe.each(Object.entries(ways))('a failed %s', (_way, make) => {
  test('passes if it is advice', async () => {
    expect(await resultOf(make('tidy', () => 'untidy'))).toMatchObject({
      verdict: 'pass',
      advice: [{ check: 'tidy', message: 'untidy' }],
    });
  });

  test('is advice under its earlier name too', async () => {
    const checkClasses = { 'each epoch has at most one primary': 'advice' } as const;
    const result = await resultOf({
      ...make('one primary in an epoch', () => 'two'),
      checkClasses,
    });

    expect(result).toMatchObject({ verdict: 'pass', advice: [{ message: 'two' }] });
  });

  test.each(['backed', 'unlisted'])('fails if it is %s', async (check) => {
    expect(await resultOf(make(check, () => 'no'))).toMatchObject({ verdict: 'violation', check });
  });

  test('that throws is our bug only in a scenario of Faultlab', async () => {
    const ours = await resultOf({ ...make('backed', throws), isBuiltIn: true });
    const theirs = await resultOf(make('backed', throws));

    expect([ours.verdict, exitCodeOf(ours)]).toEqual(['unknown', 70]);
    expect([theirs.verdict, exitCodeOf(theirs)]).toEqual(['crash', 1]);
  });
});

test('a later failure lists the first time that advice was ignored', async () => {
  const result = await resultOf({
    async run(t) {
      for (const message of ['first', 'second']) t.advise('backed', () => message);
      await t.sleep(1);
      t.expect('safe', false, () => 'harm');
    },
  });

  expect(result).toMatchObject({ check: 'safe', advice: [{ message: 'first', timeUs: 0 }] });
});

test("a node cannot hide an observer's error, and is blamed for its own", async () => {
  const withNode = (program: (check: () => void) => void): Promise<RunResult> =>
    resultOf({
      isBuiltIn: true,
      setup: (t) => t.addNode('s0', () => program(() => t.checking(throws))),
    });
  const hidden = await withNode((check) => expect(check).toThrow(TypeError));

  expect(exitCodeOf(hidden)).toBe(70);
  expect(exitCodeOf(await withNode(() => void throws()))).toBe(1);
});

test('a run of only the essential checks ignores other safety and performance checks', async () => {
  const scenario: Scenario = {
    ...base,
    params: z.object({ [ESSENTIAL_ONLY]: z.boolean().default(true) }),
    essentialChecks: ['replicated'],
    async run(t) {
      t.expect('ordered', false);
      t.expectWithin('few messages', false, () => 'too many');
      t.expect('replicated', false);
    },
  };
  const plan = makePlan(scenario, '1');

  expect((await runPlan(scenario, plan, { host: nodeHost() })).result.check).toBe('replicated');
});

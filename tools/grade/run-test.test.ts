import { expect, test } from 'vitest';
import { defineScenario } from '../../framework/definitions/define/scenario.ts';
import type { JobReport, FixtureInfo } from '../../framework/harness/job/job.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { runPlan } from '../../framework/harness/run/run-plan.ts';
import { onlySeed, runTest, type TestHost } from './run-test.ts';

test.each([
  ['violation', true],
  ['crash', true],
  ['crash', false],
] as const)(
  "the course's rules excuse a %s that repeats with all checks (repeats: %s)",
  async (verdict, repeats) => {
    const idle = defineScenario({ name: 'idle', description: 'a test', setup() {} });
    const { result } = await runPlan(idle, makePlan(idle, '1'), { host: nodeHost() });
    const failed = { ...result, verdict, signature: 'too strict' };
    const host: TestHost = {
      open: async (_, options) => ({
        options,
        info: {} as FixtureInfo,
        run: async () => ({ result: repeats ? failed : result }) as JobReport,
        async *results() {
          yield options.set?.includes('rules=course') === true ? result : failed;
        },
      }),
    };
    const spec = { scenario: 'idle', options: {}, workers: 1, isOfficial: true, onResult() {} };

    expect(await runTest(host, { ...spec, ...onlySeed('1') })).toMatchObject(
      repeats
        ? { results: [{ verdict: 'pass' }], stricter: { results: [{ verdict }] } }
        : { results: [{ verdict }] },
    );
  },
);

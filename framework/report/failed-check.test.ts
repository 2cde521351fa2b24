import { describe, expect, test } from 'vitest';
import { definePack } from '../pack/define-pack.ts';
import { defineScenario } from '../definitions/define/scenario.ts';
import { titleOfCheck } from '../definitions/define/check-titles.ts';
import { PREMISE } from '../definitions/define/stored-check-names.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';
import { junitCase } from './export/junit.ts';
import { failureLine, failureTitle } from './failed-check.ts';
import { failureBlock } from './text/run.ts';

describe('the wording of a failure', () => {
  const failure = { verdict: 'violation', check: 'a leader', reason: 'none was elected' } as const;

  test('starts with what happened, and labels the check as failed', () => {
    expect(failureLine(failure)).toBe('none was elected (failed check: "a leader")');
  });
  test('does not call an inconclusive check failed', () => {
    expect(failureTitle({ ...failure, verdict: 'unknown' })).toBe('inconclusive check: "a leader"');
  });
  test('does not present a failure that the simulator detected as a check', () => {
    const crash = { verdict: 'crash', check: 'uncaught error', reason: 'oops\nmore' } as const;
    expect(failureLine(crash)).toBe('uncaught error: oops');
  });
});

describe('the title of a check', () => {
  test("replaces the check's name in reports, but not in the signature", async () => {
    const scenario = defineScenario({
      name: 'toy/fails',
      description: 'fails at once',
      setup: () => undefined,
      run: async (t) => t.expect('old name', false, () => 'x is 2'),
    });
    const pack = definePack({
      name: 'toy',
      scenarios: [scenario],
      checkTitles: { 'old name': 'x is 1' },
    });
    const { result } = await runScenario(pack.scenarios[0]!, 1);
    expect(result).toMatchObject({ check: 'old name', signature: 'old name: x is #' });
    for (const text of [failureBlock(result, undefined), junitCase(result).failure?.text]) {
      expect(text).toMatch(/x is 2[^]*failed check: "x is 1"/);
      expect(text).not.toContain('old name');
    }
  });
  test('also applies to the check as a premise', () => {
    expect(titleOfCheck(`${PREMISE}a`, { a: 'b' })).toBe('b (an assumption of the test)');
  });
  test('is the name itself for a name that all objects inherit', () => {
    expect(titleOfCheck('constructor')).toBe('constructor');
  });
});

/** Tests that the failures of the labs and the systems have a subject for their timeline. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { defineScenario, type Scenario } from '../framework/definitions/define/scenario.ts';
import { runScenario } from '../tools/testing/run/run-scenario.ts';

const root = join(import.meta.dirname, '..');

/** Returns the arguments of each call of `expectWithin` in a source text. */
function limitsIn(source: string): string[] {
  return source
    .split('.expectWithin(')
    .slice(1)
    .map((rest) => {
      let [depth, end] = [1, 0];
      for (; depth > 0; end++) depth += Number(rest[end] === '(') - Number(rest[end] === ')');
      return rest.slice(0, end);
    });
}

// No operation or node is to blame for the moment at which a cost is measured.
test('every limit on a cost names its subject', () => {
  const limits = ['scenarios', 'systems'].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ts') && !file.endsWith('.test.ts'))
      .flatMap((file) => limitsIn(readFileSync(join(root, folder, file), 'utf8'))),
  );

  expect(limits.length).toBeGreaterThan(50);
  expect(limits.filter((call) => !/\bsubject\b/.test(call))).toEqual([]);
});

test.each([
  ['s1 is late', { node: 's1' }],
  ['nothing has happened', { running: ['s1'] }],
])('the missed deadline "%s" has the subject %j', async (message, subject) => {
  const own = defineScenario({
    name: 'late',
    description: 'misses a deadline',
    setup: (t) => t.addNodes(['s0', 's1'], () => {}),
    async run(t) {
      t.crash('s0');
      await t.sleep(10);
      t.expectInTime('something happens', false, message);
    },
  });
  const scenario: Scenario = { ...own, isBuiltIn: true };

  expect((await runScenario(scenario, 1)).result.subject).toEqual(subject);
});

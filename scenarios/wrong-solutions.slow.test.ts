/** Tests that a default grade finds every wrong solution, with the expected check. */
import { expect, test } from 'vitest';
import { weighted } from '../tools/grade/grading.ts';
import { DEFAULT_SEEDS } from '../tools/grade/limits.ts';
import { storedCheckName } from '../framework/definitions/define/stored-check-names.ts';
import { partsOfRules } from './testing/rule-lists.ts';
import { registry } from './testing/caught.ts';
import { runGraded, testsOf } from './testing/graded-run.ts';
import { knownBugs, NOT_GRADED } from './testing/wrong-solutions/known-bugs.ts';
import { wrongSolutions } from './testing/wrong-solutions/table.ts';
import { forSomeSeed } from './testing/some-seed.ts';

const LABS = ['1', '2', '3', '4', '5'];

/** The runs that correct code has passed. Several rows may fail in the same test and seed. */
const passedRuns = new Set<string>();

test('the table has every known bug of the labs', () => {
  const ids = registry.bugs.filter(({ lab }) => lab !== undefined).map(({ id }) => id);

  expect([...Object.keys(knownBugs), ...NOT_GRADED].toSorted()).toEqual(ids.toSorted());
});

test.each(wrongSolutions.map((row) => [row.title, row] as const))('%s', async (_, row) => {
  const { shows, rule, cites = rule, check, says = /^/, isAdvice = false, loadCorrect } = row;
  // A rule must be noticed by its own part, and cost a point there.
  const tests = row.tests ?? testsOf(rule === undefined ? LABS : [partsOfRules.get(rule)!]);
  const graded = tests.find(({ name }) => name === shows[0])!;
  const params = { ...row.params, ...(rule && graded.isOfficial && { rules: 'course' }) };
  const { last } = weighted({ prefix: '', first: 1, last: DEFAULT_SEEDS }, graded);
  const implementation = await row.load();
  const assertFound = async (seed: number): Promise<void> => {
    const result = await runGraded(graded, seed, implementation, { params });
    const failure = isAdvice ? result.advice?.[0] : result;

    expect(seed).toBeLessThanOrEqual(last);
    expect(result.reason ?? '').toMatch(says);
    expect(result.verdict).toBe(
      isAdvice ? 'pass' : check === 'uncaught error' ? 'crash' : 'violation',
    );
    if (rule === undefined) {
      expect(storedCheckName(failure?.check ?? '')).toBe(storedCheckName(check!));
    } else {
      const { ruleOf } = registry.scenario(graded.scenario);
      const cited = isAdvice ? ruleOf!(failure!.check!, failure!.subject) : result.rule;
      expect(cited?.title ?? null).toBe(cites);
    }
  };
  const seed = await forSomeSeed(shows[1], assertFound, last);

  // A general check could have failed for another reason.
  if (rule !== undefined || loadCorrect === undefined) return;
  const correct = await loadCorrect();
  const run = JSON.stringify([correct.name, graded.name, seed, params]);
  if (passedRuns.has(run)) return;
  expect((await runGraded(graded, seed, correct, { params })).verdict).toBe('pass');
  passedRuns.add(run);
});

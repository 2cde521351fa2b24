import { expect, test } from 'vitest';
import { labPacks } from '../../scenarios/labs.ts';
import { layersOf } from '../../scenarios/solution-exports.ts';
import { gradedTests } from '../../tools/grade/grading.ts';
import { costOf, roundsOfTurns } from '../../tools/grade/test-order.ts';
import { openingOf, roundsOf, type SweepRound } from './other-tests.ts';

const scenario = 'raft/chaos-5';
const tests = gradedTests(labPacks, ['3'], layersOf(labPacks, [])).filter(
  ({ name }) => name !== scenario,
);
const plan = { tests, measurements: [], skipped: [] };

const namesOf = (turns: SweepRound['turns']): string[] =>
  turns.map(({ test: name, seed }) => `${name} ${seed}`);

test.each([1, 2, 30])('the opening of %i seeds only moves runs of their rounds', (last) => {
  const whole = { prefix: '', first: 1, last };
  const later = [...roundsOf(scenario, plan, whole, whole)].flatMap(({ turns }) => turns);
  const rounds = roundsOfTurns(tests, costOf({ scenario }), () => false);
  const due = Array.from({ length: last }, () => rounds.next().value)
    .flat()
    .map((turn) => `${turn.test.name} ${turn.index + 1}`);

  expect(namesOf([...openingOf(scenario, plan, whole), ...later]).toSorted()).toEqual(
    due.toSorted(),
  );
});

test('a sweep opens with the short tests of every part, and with no long one', () => {
  const opening = namesOf(openingOf(scenario, plan, { prefix: '', first: 1, last: 10 ** 9 }));

  expect(opening).toEqual(expect.arrayContaining(['TestRejoin3B 1', 'TestSnapshotInit3D 1']));
  expect(opening).not.toContain('TestBackup3B 1');
});

import { expect, test } from 'vitest';
import { sum } from '../../framework/common/sum.ts';
import { labPacks } from '../../scenarios/labs.ts';
import { gradedTests } from './grading.ts';
import { layersOf } from '../../scenarios/solution-exports.ts';
import { RECORDED_EVENTS } from './recorded-events.ts';
import { cheapestFirst, costOf, partByPart, roundsOfTurns, type Turn } from './test-order.ts';

const all = gradedTests(labPacks, ['1', '2', '3', '4', '5'], layersOf(labPacks, []));
const raft = all.filter(({ lab }) => lab === 3);
const BUDGET = 5000;

function turnsIn(length: number): Turn[] {
  const rounds = roundsOfTurns(raft, BUDGET, (one) => one === raft[0]);
  return Array.from({ length }, () => rounds.next().value).flat();
}

test('every test of the labs has a cost, which "npm run bench -- costs" records', () => {
  expect(all.filter(({ scenario }) => !(scenario in RECORDED_EVENTS))).toEqual([]);
});

test('a grade runs the cheap tests of the last part before the costly ones of the first', () => {
  const parts = cheapestFirst(raft).map(({ part }) => part);

  expect(parts.indexOf('3D')).toBeLessThan(parts.lastIndexOf('3A'));
});

test('the watch screen goes part by part, and starts each part with its cheapest tests', () => {
  const keys = partByPart(raft).map(
    (one) => one.part + String(Math.max(800, costOf(one))).padStart(9),
  );

  expect(cheapestFirst(raft)[0]!.name).toBe('TestInitialElection3A');
  expect(keys).toEqual(keys.toSorted());
});

test('the rounds spend their budget, and reach every test', () => {
  const turns = turnsIn(300);
  const unspent = 300 * BUDGET - sum(turns, (turn) => costOf(turn.test));

  expect(unspent).toBeGreaterThanOrEqual(0);
  expect(unspent).toBeLessThan(Math.max(...raft.map(costOf)));
  expect(turns.filter(({ index }) => index === 0).map((turn) => costOf(turn.test))).toEqual(
    raft.map(costOf).toSorted((a, b) => a - b),
  );
  expect(turns.filter((turn) => turn.test === raft[0])).toHaveLength(1);
});

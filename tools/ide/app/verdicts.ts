/** Combines the results of several runs of the same code. */
import { partProgress, type PartProgress, type TestState } from '../../grade/course-progress.ts';
import type { Unit } from '../page-data.ts';
import type { UnitReport } from './reports.ts';

/** The facts of a report that outlast a visit. They name no line, and need no recorded run. */
export interface Verdicts extends Pick<UnitReport, 'tests' | 'passed' | 'score' | 'notes'> {
  readonly parts: Readonly<Record<string, PartProgress>>;
}

/** A failure outranks all other states, which rank by the number of seeds that they have run. */
const RANKS: Readonly<Record<TestState['kind'], number>> = {
  untested: 0,
  sampled: 1,
  undecided: 2,
  passed: 3,
  unwritten: 4,
  failed: 5,
};

/** Returns the state that proves more about a test, or `newer` if both prove the same. */
export function strongerState(older: TestState | undefined, newer: TestState): TestState {
  return older !== undefined && RANKS[older.kind] > RANKS[newer.kind] ? older : newer;
}

/** Returns all that some reports prove about the same code. The newest report comes last. */
export function mergeVerdicts(unit: Unit, reports: readonly (UnitReport | undefined)[]): Verdicts {
  const known = reports.filter((report) => report !== undefined);
  const tests: Record<string, TestState> = {};
  for (const [name, state] of known.flatMap((report) => Object.entries(report.tests ?? {})))
    tests[name] = strongerState(tests[name], state);
  const parts = unit.parts.map((part) => {
    const states = part.tests.flatMap(({ name }) => tests[name] ?? []);
    return [part.name, partProgress(part.name, states)] as const;
  });
  return {
    parts: Object.fromEntries(parts),
    tests,
    passed: Object.fromEntries(known.flatMap(({ passed = {} }) => Object.entries(passed))),
    score: known.findLast(({ score }) => score !== undefined)?.score,
    notes: [...new Set(known.flatMap(({ notes = [] }) => notes))],
  };
}

/** Returns true if any test has finished. */
export function hasVerdict({ parts }: Verdicts): boolean {
  return Object.values(parts).some(({ state }) => state !== 'untested');
}

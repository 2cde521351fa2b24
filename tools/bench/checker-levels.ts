/**
 * Benchmarks the checkers for queues, sets, counters, consistency levels and transactions.
 */
import {
  checkConsistency,
  checkOperations,
  checkTransactions,
  counterModel,
  listAppendModel,
  queueModel,
  registerModel,
  rwRegisterModel,
  setModel,
} from '../../porcupine-ts/index.ts';
import {
  drawQueueHistory,
  drawSetHistory,
} from '../../porcupine-ts/testing/collection-histories.ts';
import { simulateCounter } from '../../porcupine-ts/testing/counter-histories.ts';
import { type RandomSource, randomSource } from '../../porcupine-ts/testing/random-source.ts';
import {
  drawLaggingRegisters,
  drawTransactions,
  type HistorySize,
} from '../../porcupine-ts/testing/weak-histories.ts';
import { callInChild } from './measure.ts';
import { peakMb } from './peak.ts';
import type { Cell, Table } from './table.ts';

/**
 * Generates a history, and returns a function that checks it. That function returns the verdict, or
 * for transactions the isolation level that the history satisfies.
 */
type LevelCase = (random: RandomSource, size: HistorySize) => () => string;

const SIZES = [10_000, 100_000];

function registers(level: 'causal' | 'sequential'): LevelCase {
  return (random, size) => {
    const history = drawLaggingRegisters(random, size, 50);
    return () => checkConsistency(registerModel, history, { level }).verdict;
  };
}

/**
 * Returns a benchmark case that checks the isolation level of a generated transaction history.
 * @param lag the number of commits that a snapshot may miss; 0 gives strict serializability
 */
function transactions(write: 'append' | 'w', lag: number): LevelCase {
  return (random, size) => {
    const history = drawTransactions(random, write, size, { lag, detectsConflicts: true, skew: 0 });
    return () =>
      checkTransactions(write === 'w' ? rwRegisterModel : listAppendModel, history).level;
  };
}

const CASES: Readonly<Record<string, LevelCase>> = {
  queue: (random, size) => {
    const history = drawQueueHistory(random, size);
    return () => checkOperations(queueModel, history).verdict;
  },
  'set, with 10 full reads': (random, size) => {
    const history = drawSetHistory(random, size, 10);
    return () => checkOperations(setModel, history).verdict;
  },
  'counter, adds of 1 to 5': (_random, { operations, clients, pending }) => {
    const history = simulateCounter(1, { operations, clients, timeouts: pending, deltas: [1, 5] });
    return () => checkOperations(counterModel, history).verdict;
  },
  'registers, causal': registers('causal'),
  'registers, sequential': registers('sequential'),
  'list-append, serial': transactions('append', 0),
  'list-append, stale snapshots': transactions('append', 3),
  'rw-register, serial': transactions('w', 0),
};

/** Runs one benchmark case. Returns the checker's result, CPU time in ms and peak memory in MB. */
export function measureLevelCase([name, operations]: readonly [string, number]): Cell[] {
  const check = CASES[name]!(randomSource(1), { operations, clients: 10, keys: 8, pending: 1 });
  const before = process.cpuUsage();
  const result = check();
  const { user, system } = process.cpuUsage(before);
  return [result, (user + system) / 1000, peakMb()];
}

/** Measures each case in a new process, so that the times include the JIT compiler's work. */
export function measureLevels(): Table {
  return {
    title:
      'Checking queues, sets, counters, consistency levels and transactions ' +
      '(10 clients, 1% of operations never return, history already in memory)',
    columns: ['history', 'operations', 'result', 'CPU ms', 'peak MB'],
    rows: Object.keys(CASES).flatMap((name) =>
      SIZES.map((size) => [
        name,
        size,
        ...callInChild(import.meta.url, measureLevelCase, [name, size]),
      ]),
    ),
  };
}

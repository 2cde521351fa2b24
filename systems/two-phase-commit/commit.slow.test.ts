import { describe, expect, test } from 'vitest';
import { overSeeds, runScenario } from '../../tools/testing/index.ts';
import { testFake } from '../testing/fakes.ts';
import { testSystem } from '../testing/system-tests.ts';
import { measureFigure } from '../testing/measure-figure.ts';
import type { CommitEvent } from './contract.ts';
import { lockPointOrder } from './invariants.ts';
import type { PrepareRequest } from './messages.ts';
import { Outcomes } from './outcomes.ts';
import { ChosenVotes } from './paxos-commit.ts';
import type { CommitLayers } from './layers.ts';
import { commitLayers } from './reference.ts';
import { twoPhaseCommit } from './system.ts';
import { lazy } from './testing/lazy.ts';
import * as onePhase from './testing/one-phase.ts';
import { type Subtransaction, Worker } from './worker.ts';

const scenario = (name: string) => twoPhaseCommit.scenarios.find((one) => one.name === name)!;

testSystem(twoPhaseCommit, { firstSeeds: { TP4: 26 } });
testFake(twoPhaseCommit, '2pc/lost-worker', lazy);
testFake(twoPhaseCommit, '2pc/half-committed', onePhase);

test('a run that is very fast has no starved transaction', async () => {
  const { result } = await runScenario(scenario('2pc/contention'), 1, { layers: lazy });

  expect(result.verdict).toBe('pass');
});

test('a crash at any step either aborts a transaction or leaves it committed', async () => {
  const { result } = await runScenario(scenario('2pc/crash-points'), 1);

  expect(result.table!.map((row) => Object.values(row).join(' | '))).toEqual([
    'at worker:before-prepared | k2 blocked | aborted, committed',
    'at worker:after-prepared | committed | committed',
    'at worker:before-committed | committed | committed',
    'at worker:before-ack | committed | committed',
    'at coordinator:before-committed | k1 k2 blocked | aborted, aborted, committed',
    'at coordinator:after-committed | committed, k1 k2 blocked | committed',
    'at coordinator:after-first-commit | committed, k2 blocked | committed',
  ]);
});

test.each(twoPhaseCommit.figures!)('every curve of the figure $name matches', async (figure) => {
  const curves = await measureFigure(twoPhaseCommit, figure);

  expect(curves.map(({ isWithin }) => isWithin)).toEqual(figure.curves.map(() => true));
});

/**
 * A worker that releases its read locks when it votes. Two-phase locking allows that, because the
 * transaction acquires no further locks.
 */
class EarlyReleasingWorker extends Worker {
  protected override sendVote(sub: Subtransaction, request: PrepareRequest): void {
    const { tid } = sub.info;
    for (const [key] of this.locks.heldBy(tid)) {
      if (!sub.writes.has(key)) this.locks.release(tid, key);
    }
    super.sendVote(sub, request);
  }
}

/**
 * Returns a replacement for the coordinator that reports `translate(event)` instead of each event.
 */
function reporting(translate: (event: CommitEvent) => CommitEvent[]): Partial<CommitLayers> {
  return {
    makeCommitCoordinator(env, config, options) {
      const report = (event: CommitEvent): void => translate(event).forEach(config.report);
      return commitLayers.makeCommitCoordinator(env, { ...config, report }, options);
    },
  };
}

describe('the check of the serial order', () => {
  const echoes = scenario('2pc/echoes');
  const earlyRelease: Partial<CommitLayers> = {
    makeCommitWorker: (env, config, { rules }) => new EarlyReleasingWorker(env, config, rules),
  };

  test('accepts a worker that releases its read locks at PREPARE', async () => {
    const { result } = await runScenario(echoes, 1, { layers: earlyRelease });

    expect(result.verdict).toBe('pass');
    expect(result.advice).toBeUndefined();
  });

  test('would object to an early release of read locks if it used the commit order', async () => {
    const lockPoints = new Map<string, CommitEvent>();
    const atCommitPoint = reporting((event) => {
      if (event.type === 'locked') lockPoints.set(event.tid, event);
      const lockPoint = event.type === 'outcome' ? lockPoints.get(event.tid) : undefined;
      return lockPoint === undefined ? [] : [lockPoint, event];
    });

    const layers = { ...earlyRelease, ...atCommitPoint };
    const { result } = await runScenario(echoes, 1, { layers });
    expect(result.verdict).toBe('pass');
    expect(result.advice?.map(({ check }) => check)).toEqual([lockPointOrder.name]);
  });

  test('is skipped if the coordinator reports nothing', async () => {
    const { result } = await runScenario(echoes, 1, { layers: reporting(() => []) });

    expect(result.verdict).toBe('pass');
    expect(result.unchecked).toBeUndefined();
  });

  test('accepts an early release of read locks under random faults', async () => {
    const summary = await overSeeds(scenario('2pc/chaos'), { seeds: 5, layers: earlyRelease });

    expect(summary.verdict).toBe('pass');
  });
});

test('a coordinator cannot commit after another has taken over', () => {
  const outcomes = new Outcomes();
  const record = { tid: 'tc0.1.0', workers: ['w0'], client: 'c0', number: 0, values: [] };

  expect(outcomes.doOp({ op: 'begin life' })).toBe(1);
  expect(outcomes.doOp({ op: 'begin life' })).toBe(2);
  expect(outcomes.doOp({ op: 'commit', life: 1, record, finished: [] })).toBe(false);
  expect(outcomes.state.unfinished).toEqual([]);
});

describe('Paxos Commit', () => {
  const vote = (votes: ChosenVotes, number: number, finished: readonly string[] = []) => {
    const record = { tid: `tc0.0.${number}`, workers: ['w0'], client: 'c0', number, values: [] };
    return votes.doOp({ op: 'commit', life: 0, record, worker: 'w0', finished });
  };

  test('lets the earlier of the last vote and the timeout decide', () => {
    const votes = new ChosenVotes();

    expect(vote(votes, 0)).toBe(true);
    expect(votes.doOp({ op: 'give up', tid: 'tc0.0.0' })).toBe(true);
    expect(votes.doOp({ op: 'give up', tid: 'tc0.0.1' })).toBe(false);
    expect(vote(votes, 1)).toBe(false);
  });

  test('ignores a late vote for a transaction that all workers have acknowledged', () => {
    const votes = new ChosenVotes();

    expect([vote(votes, 0), vote(votes, 1, ['tc0.0.0'])]).toEqual([true, true]);
    const { state } = votes;
    expect(vote(votes, 0)).toBe(true);
    expect(votes.state).toEqual(state);
    expect(state.unfinished).toHaveLength(1);
  });
});

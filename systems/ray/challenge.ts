import type { Challenge, TaskRun } from '../../framework/authoring/index.ts';
import { reuse, run } from './lesson-runs.ts';

export const challenge: Challenge = {
  title: 'Make reconstruction return a wrong value',
  text:
    "With this bug, a future's owner forgets the task's arguments as soon as the result is " +
    'ready. Make the job return a result that differs from that of a sequential run.',
  run: { ...run, params: reuse },
  bug: 'RY6',
  goal: { check: 'results equal those of a sequential run' },
  maxMoves: 2,
  startMs: 20,
  hints: [
    "The owner needs a finished task's arguments only if it must run that task a second time.",
    'The job sums the results of its map tasks twice. Between the two sums, crash a worker that ' +
      'stores one of those results.',
  ],
  milestones: [
    {
      text: 'The driver declares a worker dead',
      isReached: (state) => state.node('driver').fields['dead'] !== undefined,
    },
    {
      text: 'A map task that had finished runs a second time',
      isReached(state) {
        const runs = state
          .node('')
          .revealed<TaskRun>('tasks')
          .filter(({ name }) => name.includes('/map'));
        return new Set(runs.map(({ name }) => name)).size < runs.length;
      },
    },
  ],
  diff: {
    file: 'systems/ray/owner.ts',
    correct: 'entry.result = result;',
    buggy: 'entry.result = result; entry.spec = { ...entry.spec, args: [] };',
  },
  solution: [{ do: 'crash', node: 'w1', atMs: 100 }],
  debrief:
    'The result of a map task was lost, and its owner ran the task again without its argument. ' +
    'An owner may free a value that has no references, but it must keep the lineage (the task ' +
    'and its arguments) of every value that is still in use.',
};

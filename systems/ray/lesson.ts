import type { Challenge, Lesson, RunSpec } from '../../harness/index.ts';

const params = { clients: 1, operations: 1, thinkMs: 0, chaosMs: 3000 };
const run: RunSpec = { scenario: 'ray/quiet', seed: '1', params: { ...params, program: 'borrow' } };
const reuse = { ...params, program: 'reuse' };

const challenge: Challenge = {
  title: 'Make reconstruction return a wrong value',
  text:
    "This owner forgets a task's arguments as soon as the result is ready. Make the job return " +
    'a result that differs from that of a sequential run.',
  run: { ...run, params: reuse },
  bug: 'RY6',
  goal: { check: 'results equal those of a sequential run' },
  maxMoves: 2,
  startMs: 20,
  hints: [
    'The arguments matter again only if a finished task must run a second time.',
    'The job sums the mapped blocks twice. Destroy one of them between the two sums.',
  ],
  diff: {
    file: 'systems/ray/owner.ts',
    correct: 'entry.result = result;',
    buggy: 'entry.result = result; entry.spec = { ...entry.spec, args: [] };',
  },
  solution: [{ do: 'crash', node: 'w1', atMs: 100 }],
  debrief:
    'The owner ran the lost map task without its argument. It may remove a value that has no ' +
    'references, but it must keep the lineage of every value that is still in use.',
};

export const ownership: Lesson = {
  name: 'ownership',
  title: 'Who is responsible for a future?',
  source: 'Ownership (NSDI 2021)',
  text:
    'Tasks call other tasks and pass futures around. Some node must know where each value is, ' +
    'when to remove it, and how to compute it again. Ray gives this job to the caller.',
  run,
  steps: [
    {
      act: 'Call a task from another task',
      ask: {
        question:
          'The task produce, on w0, calls the task block, which runs on w1. Who owns block?',
        options: ['The driver', 'w0, the caller', 'w1, which stores the value'],
        answer: 'w0, the caller',
      },
      windowMs: [0, 32.2],
      say:
        'The value of block stays in the store of w1. But w0 made the call, so w0 records its ' +
        'location, its references and its lineage. The driver is not involved in the call.',
      highlight: [
        { message: 'request', from: 'driver', to: 'w0' },
        { message: 'request', from: 'w0', to: 'w1' },
        { node: 'w0', note: 'owns block' },
        { node: 'w1', note: 'stores block' },
        { panel: 'Object stores', ids: ['block'], note: 'stored on w1, but owned by w0' },
      ],
    },
    {
      act: 'Crash a worker that stores values',
      change: { params: reuse, moves: [{ do: 'crash', node: 'w1', atMs: 100 }] },
      ask: {
        question:
          'The driver owns load1 and map1, which were on w1. sum2 needs map1. What runs again?',
        options: ['Only map1', 'load1 and map1', 'The whole job'],
        answer: 'load1 and map1',
      },
      windowMs: [99, 554.7],
      say:
        'The owner is alive, so it still has the lineage. It runs map1 again, and first load1, ' +
        'because that argument was lost too. The values on the other workers are reused.',
      highlight: [
        { panel: 'Tasks', ids: ['c0.0/load1', 'c0.0/map1'], note: 'reconstructed' },
        { node: 'driver', note: 'has the lineage' },
        { message: 'request', from: 'driver', to: 'w2' },
      ],
    },
    {
      act: 'Crash the owner instead',
      change: { moves: [{ do: 'crash', node: 'w0', atMs: 80 }] },
      ask: {
        question:
          'Back to step 1. The task consume has borrowed the future of block, whose value is ' +
          'safe on w1. Its owner w0 crashes. Can consume still use it?',
        options: ['Yes, the value exists', 'No, it fails and runs again'],
        answer: 'No, it fails and runs again',
      },
      windowMs: [79, 671.6],
      say:
        'Only w0 knew about the future, so consume fails on w1. The driver, which is the ' +
        'nearest live caller, runs produce again and gets a new future. It then runs consume ' +
        'on w2, which passes the new block to the task map.',
      highlight: [
        {
          panel: 'Tasks',
          ids: ['c0.0/block', 'c0.0/produce', 'c0.0/consume'],
          note: 'block and produce ran twice; consume failed once',
        },
        { node: 'w0', note: 'owned block' },
        { node: 'w1', note: 'consume failed here' },
        { message: 'request', from: 'driver', to: 'w1', note: 'run produce again' },
        { message: 'request', from: 'driver', to: 'w2', note: 'run consume again' },
      ],
    },
  ],
  challenge,
};

import {
  CORRECT,
  type Lesson,
  type Slider,
  multipleChoice,
} from '../../framework/authoring/index.ts';
import { challenge } from './challenge.ts';
import { reuse, run } from './lesson-runs.ts';

const FUTURES = 'Futures';
const TASKS = 'Tasks';
const STORES = 'Object stores';

const clusterSize: Slider = {
  label: 'Design, and number of workers',
  stops: [
    ['central', 'table'],
    ['ownership', 'Ray'],
  ].flatMap(([table, design]) =>
    [1, 2, 3].map((workers) => ({
      label: `${design}, ${workers}`,
      change: { params: { table: table!, workers } },
    })),
  ),
  initial: 5,
  measure: {
    label: 'Messages about tasks that the driver receives',
    read: ({ messages }) =>
      messages.filter(
        ({ type, from, to }) =>
          to === 'driver' && from !== to && ['request', 'reply'].includes(type),
      ).length,
  },
};

export const ownership: Lesson = {
  name: 'ownership',
  title: 'Who keeps track of a result?',
  source: 'Ownership (NSDI 2021)',
  text:
    'A program that analyzes video makes thousands of short function calls, or tasks, per second ' +
    'on many machines. Their results are large, so a call returns only a future: a reference to ' +
    'a result that may not exist yet. Some node must track where each result is, and what to do ' +
    'if it is lost.',
  run,
  names: {
    c0: 'Ann',
    borrow: 'video',
    reuse: 'statistics',
    produce: 'prepare',
    block: 'decode',
    consume: 'analyze',
    map: 'detect',
  },
  steps: [
    {
      name: 'cast',
      act: 'Call a task',
      panels: [FUTURES],
      cast: [
        { nodes: ['driver'], text: "Runs the main function of Ann's program." },
        { nodes: ['w0', 'w1', 'w2'], text: 'Workers. They run tasks, and store large results.' },
        { nodes: ['c0'], text: 'A user, who wants to find the objects in a video.' },
      ],
      windowMs: [0, 15],
      say:
        'The main function calls the task "prepare", and gets a future at once, while w0 does ' +
        'the work. The node that tracks a future is called its owner.',
      highlight: [
        { message: 'submit', note: 'start the job' },
        { message: 'request', from: 'driver', to: 'w0' },
        { panel: FUTURES, ids: ['produce'] },
      ],
    },
    {
      name: 'central',
      act: 'Track all futures in one table',
      change: { bug: 'RY7' },
      panels: [FUTURES],
      setup:
        'Tasks call other tasks: "prepare", on w0, now calls "decode". Try the obvious design, ' +
        'in which the driver owns every future.',
      windowMs: [20, 32.4],
      say:
        'w0 must tell the driver about the call, and the worker must report back to the driver. ' +
        'This works, but every task in the cluster now costs extra messages to one machine.',
      highlight: [
        { message: 'request', from: 'w0', to: 'driver', note: 'I call decode' },
        { message: 'request', from: 'driver', to: 'w1' },
        { message: 'reply', from: 'w1', to: 'driver' },
        { panel: FUTURES, ids: ['block'], note: 'the driver owns everything' },
      ],
    },
    {
      name: 'nested',
      formerNumber: 1,
      act: 'Make the same call in Ray',
      panels: [FUTURES, STORES],
      setup: 'Ray has no central table. "prepare" runs on w0 and calls "decode", which runs on w1.',
      ask: multipleChoice('Which node should own the future of "decode"?', {
        'w1, which stores the result':
          'If w1 crashed, the result and the knowledge of how to rebuild it would be lost ' +
          'together.',
        'w0, which made the call': CORRECT,
        'A node chosen by a hash':
          'That spreads the load, but every call would still need a message to the owner.',
      }),
      windowMs: [0, 32.2],
      say:
        'The caller is the owner. It records the call in its own memory, which takes no message, ' +
        'and it is the node that is most likely to use the result. The result itself stays on w1.',
      highlight: [
        { message: 'reply', from: 'w1', to: 'w0' },
        { node: 'w0', note: 'owns the future' },
        { node: 'w1', note: 'stores the result' },
        { panel: FUTURES, ids: ['block'] },
        { panel: STORES, ids: ['block'] },
      ],
    },
    {
      name: 'scale',
      act: 'Add workers to both designs',
      panels: [FUTURES],
      change: { scenario: 'ray/load', params: {} },
      setup: 'Every worker runs a task that calls 100 small tasks.',
      slider: clusterSize,
      windowMs: [0, 60],
      say:
        'With a central table, each new worker adds hundreds of messages to the driver, which ' +
        'soon limits the whole cluster. In Ray, each worker does its own bookkeeping, and the ' +
        'driver hears only about its own calls.',
    },
    {
      name: 'lost-value',
      formerNumber: 2,
      act: 'Crash a worker that stores results',
      panels: [TASKS],
      change: { params: reuse, moves: [{ do: 'crash', node: 'w1', atMs: 100 }] },
      setup:
        'In another job, the driver loads three clips, maps each to statistics, and sums those ' +
        'twice. Between the sums, w1 crashes with the results of load1 and map1. map1 was ' +
        'computed from load1.',
      ask: multipleChoice('Which tasks run again?', {
        'Only map1': 'The argument of map1 was on w1 too.',
        'All loads and all maps': 'The results on w0 and w2 are intact.',
        'load1 and map1': CORRECT,
      }),
      windowMs: [99, 554.7],
      askAtMs: 101,
      say:
        'An owner remembers the task and the arguments behind each future: its lineage. The ' +
        'driver owns both lost results, so it runs load1 again, and then map1. Results need no ' +
        'spare copies.',
      highlight: [
        { panel: TASKS, ids: ['c0.0/load1', 'c0.0/map1'], note: 'computed again' },
        { node: 'driver', note: 'has the lineage' },
        { message: 'request', from: 'driver', to: 'w2' },
      ],
    },
    {
      name: 'wait',
      act: 'Crash an owner, and wait for its future',
      panels: [FUTURES],
      change: {
        bug: 'RY3',
        params: { ...run.params, convergeMs: 2000 },
        moves: [{ do: 'crash', node: 'w0', atMs: 80 }],
      },
      setup:
        'Back to the video. "prepare" has returned the future of "decode", and "analyze" holds ' +
        'it now. Then its owner, w0, crashes. Suppose that "analyze" just keeps waiting.',
      ask: multipleChoice('When does "analyze" get the decoded video?', {
        Never: CORRECT,
        'At once, since a worker stores it':
          'A future does not say where its result is. Only the owner knew.',
        'When w0 has restarted':
          "The owner's table was only in memory, so a restarted w0 knows nothing.",
      }),
      windowMs: [79, 900],
      askAtMs: 81,
      say:
        "Keeping the table only in the owner's memory is what makes Ray fast. The price is that " +
        'the table dies with its owner, and then no node can find or rebuild the result.',
      highlight: [
        { node: 'w1', note: 'analyze waits' },
        { panel: FUTURES, ids: ['consume'], note: 'never finishes' },
      ],
      reason: 'still pending',
      violation: "Ann's job never finishes.",
    },
    {
      name: 'dead-owner',
      formerNumber: 3,
      act: 'Crash the same owner in real Ray',
      panels: [FUTURES, TASKS],
      change: { moves: [{ do: 'crash', node: 'w0', atMs: 80 }] },
      setup: 'Again, w0 crashes while "analyze" holds a future that w0 owns.',
      ask: multipleChoice('How does the job continue?', {
        'Another worker takes over the table of w0': 'There is no copy of that table to take over.',
        '"analyze" fails, and earlier tasks run again': CORRECT,
        'The worker with the result becomes its owner':
          'That worker knows neither who holds the future nor how the result was made.',
      }),
      windowMs: [79, 671.6],
      askAtMs: 81,
      say:
        'Whatever depends on a dead owner fails with it, which is called fate sharing. The ' +
        'driver still owns "prepare" and "analyze", so it runs both again. The new "prepare" ' +
        'makes a new future, with a live owner.',
      highlight: [
        { panel: TASKS, ids: ['c0.0/block', 'c0.0/produce'], note: 'computed again' },
        { panel: FUTURES, ids: ['block'], note: 'a new owner' },
        { message: 'request', from: 'driver', to: 'w1', note: 'prepare again' },
        { message: 'request', from: 'driver', to: 'w2', note: 'analyze again' },
      ],
    },
  ],
  challenge,
};

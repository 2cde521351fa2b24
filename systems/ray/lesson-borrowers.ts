import { CORRECT, type Lesson, multipleChoice } from '../../framework/authoring/index.ts';
import { params, run } from './lesson-runs.ts';

const FUTURES = 'Futures';
const STORES = 'Object stores';

export const borrowers: Lesson = {
  name: 'borrowers',
  title: 'Passing a future on before it has a value',
  source: 'Ownership (NSDI 2021)',
  text:
    'In Ray, calling a task returns a future: a reference to a result that may not exist yet. ' +
    'The caller owns the future, and tracks where its result is. Here, the task "job" calls ' +
    '"decode", which produces a large video. It passes that future to "route", which only picks ' +
    'a task to detect objects in it.',
  run: { ...run, params: { ...params, program: 'shared', workers: 4 } },
  names: { c0: 'Ann', shared: 'video', A: 'job', B: 'decode', C: 'route', D: 'detect' },
  steps: [
    {
      name: 'cast',
      act: 'Start the job',
      panels: [FUTURES],
      cast: [
        { nodes: ['driver'], text: "Runs the main function of Ann's program." },
        {
          nodes: ['w0', 'w1', 'w2', 'w3'],
          text: 'Workers. They run tasks, and store large results.',
        },
        { nodes: ['c0'], text: 'A user, who wants to find the objects in a video.' },
      ],
      windowMs: [0, 22],
      say:
        '"job" runs on w0, and calls both "decode" and "route", so w0 owns their futures. ' +
        'Decoding will take 200 ms.',
      highlight: [
        { message: 'request', from: 'w0' },
        { panel: FUTURES, ids: ['B', 'C'] },
      ],
    },
    {
      name: 'by-value',
      act: 'Pass the video itself',
      change: { bug: 'RY10' },
      panels: [FUTURES, STORES],
      setup:
        'Try an ordinary function call, in which "route" starts only once it has its argument.',
      windowMs: [229, 236],
      say:
        'w2 waits for the decoding, and then downloads the whole video, although "route" never ' +
        'looks at it. The worker that runs "detect" will have to download it again.',
      highlight: [
        { message: 'reply', from: 'w1', to: 'w2', note: 'the whole video' },
        { node: 'w2', note: 'does not need it' },
      ],
    },
    {
      name: 'share',
      act: 'Pass only the future',
      panels: [FUTURES],
      setup:
        'In Ray, "job" can share the future itself with "route". "route" then calls "detect", ' +
        'with the video as an ordinary argument.',
      ask: multipleChoice('Which tasks can start while the video is still being decoded?', {
        'Neither of them': '"route" needs only the reference, and already has it.',
        'Both "route" and "detect"': '"detect" needs the video itself, so it waits.',
        'Only "route"': CORRECT,
      }),
      windowMs: [0, 80],
      say:
        '"route" starts at once. It holds a future that it does not own, which makes it a ' +
        'borrower. The owner counts its borrowers, and frees the video only when all of them are ' +
        'done.',
      highlight: [
        { node: 'w0', note: 'owner' },
        { node: 'w2', note: 'borrower' },
        { message: 'request', from: 'w2', to: 'w0' },
        { panel: FUTURES, ids: ['B', 'C'], note: 'both are running' },
      ],
    },
    {
      name: 'deliver',
      act: 'Let the decoding finish',
      panels: [FUTURES, STORES],
      setup: 'The video is now stored on w1. "route" has asked w3 to run "detect".',
      ask: multipleChoice('Which way does the video travel?', {
        'From w1 straight to w3': CORRECT,
        'Through w0, its owner': 'The owner knows where the video is, but never holds it.',
        'Through w2, its borrower': 'The borrower passes on only the reference.',
      }),
      windowMs: [230, 236],
      say:
        'The owner tells the borrower where the video is, and the borrower passes that on with ' +
        'the task. The large value crosses the network once.',
      highlight: [
        { message: 'reply', from: 'w0', to: 'w2', note: 'it is on w1' },
        { message: 'request', from: 'w2', to: 'w3' },
        { message: 'reply', from: 'w1', to: 'w3', note: 'the video' },
      ],
    },
    {
      name: 'crash',
      act: 'Crash the worker that runs "detect"',
      panels: [FUTURES],
      change: { moves: [{ do: 'crash', node: 'w3', atMs: 300 }] },
      setup: 'w3 crashes before "detect" has finished.',
      ask: multipleChoice('Which node starts "detect" again?', {
        'The driver': 'The driver has never heard of "detect".',
        'w2, which runs "route"': CORRECT,
        "w0, which owns the video's future":
          'w0 owns the argument of "detect", but not its result.',
      }),
      windowMs: [699, 726],
      say:
        '"route" called "detect", so w2 owns that future and knows how to compute it. It still ' +
        "borrows the video's future, so the video was not freed, and is not decoded again.",
      highlight: [
        { message: 'request', from: 'w2', to: 'w1' },
        { panel: FUTURES, ids: ['D'], note: 'started again by its owner' },
      ],
    },
  ],
};

/** The steps of the GFS lesson about cached chunk locations. */
import {
  CORRECT,
  type FileInput,
  type FileResult,
  type LessonStep,
  type Slider,
  multipleChoice,
} from '../../framework/authoring/index.ts';

const cacheTime: Slider = {
  label: 'Time for which Bob caches a location',
  stops: [0, 1500, 2000, 2500, 3000].map((locationCacheMs) => ({
    label: `${locationCacheMs / 1000} s`,
    change: { params: { locationCacheMs } },
  })),
  measure: {
    label: 'Reads that miss jam',
    read({ operations }) {
      const appended = operations.findLast(({ input }) => (input as FileInput).op === 'append')!;
      return operations.filter(
        ({ fromMs, output }) =>
          fromMs > appended.untilMs! && (output as FileResult | undefined)?.blocks?.length === 1,
      ).length;
    },
  },
};

export const cacheSteps: readonly LessonStep[] = [
  {
    name: 'cached',
    act: 'Read from a cached location',
    change: { scenario: 'gfs/stale-read', edits: {} },
    setup:
      'To spare the master, clients cache its replies. Bob remembers that s2 has version 1 of ' +
      'the chunk. Then s2 is cut off from the other servers, and Ann appends jam without it.',
    ask: multipleChoice('Bob reads again. What does he get?', {
      'Both tea and jam': 's2 never received jam, and does not know that it is stale.',
      'An error about the version':
        "Bob's cached version is as old as the replica, so the two match.",
      'Only tea': CORRECT,
    }),
    windowMs: [1490, 1520],
    say:
      'Bob goes straight to s2, which serves its old replica. GFS accepts such stale reads until ' +
      'the cache entry expires. For a file that only grows, they return a shorter file rather ' +
      'than wrong data.',
    highlight: [
      { message: 'read.reply', to: 'c1' },
      { node: 's2', note: 'stale' },
    ],
    reason: 'was acknowledged',
    violation: "Ann's append of jam had succeeded, but Bob's later read did not return it.",
  },
  {
    name: 'cache-time',
    act: 'Choose how long to cache a location',
    change: {
      scenario: 'gfs/stale-read',
      edits: {
        clients: [
          {
            id: 'c0',
            settings: {},
            intents: [0, 1].map(() => ({ op: 'append', path: '/log0', thinkMs: 200 })),
          },
          {
            id: 'c1',
            settings: {},
            intents: [
              { op: 'stat', path: '/log0', thinkMs: 100 },
              ...Array.from({ length: 16 }, () => ({
                op: 'read',
                path: '/log0',
                replica: 2,
                thinkMs: 200,
              })),
            ],
          },
        ],
      },
    },
    setup: 's2 is cut off as before, and Bob reads five times per second.',
    slider: cacheTime,
    highlight: [{ message: 'read.reply', to: 'c1' }],
    say:
      'Without a cache no read is stale, but each costs a request to the one master. With a ' +
      'cache, only a read that reaches the end of the file does. The longer Bob keeps a ' +
      'location, the longer he can miss new records.',
    violation: "Bob read from s2, and missed Ann's order of jam.",
  },
];

import { CORRECT, type Lesson, multipleChoice } from '../../framework/authoring/index.ts';
import { challenge } from './challenge.ts';
import { crashBeforeShuffle, pageRank, run } from './lesson-runs.ts';

const LINEAGE = 'Lineage';
const MEMORY = 'Partitions kept in memory';

/** Returns the IDs of the three partitions of a dataset in the lineage panel. */
const partitionsOf = (dataset: string): string[] => [0, 1, 2].map((i) => `c0.0/${dataset}[${i}]`);

export const lineage: Lesson = {
  name: 'lineage',
  title: 'Keeping data in memory without a spare copy',
  source: 'Spark §2, §4, §5.1',
  text:
    'Training a spam filter takes many passes over the same huge set of emails. Reading them ' +
    'from disk for every pass is slow. Keeping them in memory is fast, but a crash erases ' +
    'memory, and spare copies of so much data are expensive. Spark keeps one copy, and remembers ' +
    'how it was made.',
  run,
  names: {
    c0: 'Ann',
    regression: 'spam filter',
    pagerank: 'PageRank',
    points: 'emails',
    grad1: 'pass1',
    grad2: 'pass2',
    grad3: 'pass3',
    map1: 'votes1',
    sum1: 'ranks1',
    map2: 'votes2',
    sum2: 'ranks2',
  },
  steps: [
    {
      name: 'cast',
      act: 'Start the first pass',
      panels: [LINEAGE],
      cast: [
        { nodes: ['driver'], text: "Runs Ann's program, and splits each step into tasks." },
        { nodes: ['w0', 'w1', 'w2'], text: 'Workers. They run tasks, and hold data in memory.' },
        { nodes: ['c0'], text: 'A user, who submits a job with three passes.' },
      ],
      windowMs: [0, 83],
      say:
        'The emails are split into three parts, called partitions. Each worker reads one from ' +
        'disk, and computes its share of the first pass. The driver knows what each partition is ' +
        'computed from: its lineage.',
      highlight: [
        { message: 'task' },
        { panel: LINEAGE, ids: partitionsOf('points'), note: 'read from disk' },
      ],
    },
    {
      name: 'no-memory',
      act: 'Keep nothing between passes',
      change: { bug: 'SK7' },
      setup:
        'First try what MapReduce does: a worker forgets its data after each task. Reading a ' +
        'partition takes 60 ms, and computing on it takes 20 ms.',
      ask: multipleChoice('Where do the three passes spend most of their time?', {
        Computing: 'Computing takes 20 ms per pass, a third of the time that reading takes.',
        'Sending results to the driver': 'The result of a pass is just a few numbers.',
        'Reading the same emails': CORRECT,
      }),
      windowMs: [0, 260],
      say:
        'Every pass reads all emails again, so the job takes 250 ms, and three quarters of that ' +
        'is reading. A crash would lose nothing, but this safety is paid for in every pass.',
      highlight: [
        { panel: LINEAGE, ids: partitionsOf('points'), note: 'read three times' },
        { panel: MEMORY, note: 'nothing is kept' },
      ],
    },
    {
      name: 'persist',
      formerNumber: 1,
      act: 'Keep the emails in memory',
      setup:
        "In Spark, Ann's program marks the emails as worth keeping. Each partition stays in the " +
        'memory of the worker that read it.',
      ask: multipleChoice('Where does the driver send the task for emails[1] in the next pass?', {
        'To w1, which has that partition': CORRECT,
        'To whichever worker is idle first':
          'That worker would have to read or fetch the whole partition. Moving the task is ' +
          'cheaper.',
        'To all workers, in case one fails':
          'That would triple the work. Spark pays for a failure only when one happens.',
      }),
      windowMs: [0, 160],
      say:
        'Tasks go to their data. The emails are read once, and the job takes 130 ms. But each ' +
        "partition is now in only one worker's memory.",
      highlight: [
        { message: 'task' },
        { panel: LINEAGE, ids: partitionsOf('points'), note: 'read once, used three times' },
      ],
    },
    {
      name: 'memory',
      act: 'Change the amount of memory',
      panels: [MEMORY],
      change: { params: { ...run.params, width: 12, cores: 1, stragglerMs: 60_000 } },
      setup: 'A bigger job has twelve partitions of emails, which is four per worker.',
      slider: {
        label: "Partitions that fit in a worker's memory",
        initial: 2,
        stops: [0, 1, 2, 3, 4].map((capacity) => ({
          label: String(capacity),
          change: { params: { capacity } },
        })),
        measure: {
          label: 'Time of the job',
          unit: 'ms',
          read: ({ operations: [job] }) => job!.untilMs! - job!.fromMs,
        },
      },
      windowMs: [0, 1100],
      highlight: [{ panel: MEMORY, note: 'any other partition is read in every pass' }],
      say:
        'A partition that does not fit is read again whenever it is needed. With too little ' +
        'memory the job does not fail. It gradually slows down to the speed of reading ' +
        'everything in every pass.',
    },
    {
      name: 'crash',
      formerNumber: 2,
      act: 'Crash w1 during the second pass',
      change: { moves: [{ do: 'crash', node: 'w1', atMs: 100 }] },
      setup: 'w1 had the only copy of emails[1] in memory. The file on disk is still there.',
      ask: multipleChoice('Which emails must be read from disk again?', {
        'All of them':
          'The partitions on w0 and w2 are intact, and never change once they are computed.',
        'Only emails[1]': CORRECT,
        'None, another worker has a copy':
          'Spark keeps no second copy. It keeps the lineage instead.',
      }),
      windowMs: [99, 760],
      askAtMs: 101,
      say:
        'When w1 stays silent, the driver gives its task to w0. The lineage tells w0 how to ' +
        'rebuild the missing input. Tasks are deterministic, so the result is the same as ' +
        'without the crash.',
      highlight: [
        { node: 'w0', note: 'rebuilt emails[1]' },
        { panel: LINEAGE, ids: ['c0.0/points[1]'], note: 'the only partition that is read again' },
      ],
    },
    {
      name: 'shuffle',
      act: 'Run a job that regroups its data',
      change: { params: pageRank },
      panels: [LINEAGE],
      setup:
        'So far each partition needed one parent: a narrow dependency. PageRank is different. ' +
        "Every web page votes for the pages that it links to, and a page's rank is the sum of " +
        'its votes.',
      ask: multipleChoice('Which partitions of the votes does ranks1[0] need?', {
        'Only votes1[0]':
          'That holds the votes cast by its pages. The votes for its pages can come from anywhere.',
        'Only those on its own worker': 'Votes for its pages are also cast on the other workers.',
        'All three': CORRECT,
      }),
      windowMs: [0, 110],
      say:
        'This is a wide dependency. Every worker keeps the votes that it computed, and each of ' +
        'the others fetches its share. That exchange is called a shuffle.',
      highlight: [
        { message: 'fetch.reply', to: 'w0', note: 'votes' },
        { panel: LINEAGE, ids: ['c0.0/sum1[0]'], note: 'needs a share of every partition' },
      ],
    },
    {
      name: 'lost-votes',
      formerNumber: 3,
      act: 'Crash w1 just before a shuffle',
      panels: [LINEAGE],
      change: { params: pageRank, moves: crashBeforeShuffle },
      setup:
        'w1 has reported that votes1[1] is done. While the shuffle waits for w0, which is ' +
        'paused, w1 crashes.',
      ask: multipleChoice(
        'Which partitions of ranks1 can be computed before votes1[1] is rebuilt?',
        {
          None: CORRECT,
          'The two that are not on w1': 'They also need their share of the votes that w1 held.',
          'All: the driver has the votes':
            'w1 reported only that it was done. The data stayed on w1.',
        },
      ),
      windowMs: [149, 745],
      askAtMs: 151,
      say:
        'Every partition of ranks1 needs a share of the lost votes, so all of them wait. w0 ' +
        "follows the lineage back to links[1], and computes the votes again. The other workers' " +
        'votes are reused.',
      highlight: [
        { message: 'fetch', from: 'w2', to: 'w1', note: 'no reply' },
        { node: 'w0', note: 'rebuilt votes1[1]' },
        { panel: LINEAGE, ids: ['c0.0/links[1]', 'c0.0/map1[1]'], note: 'computed again' },
      ],
    },
  ],
  challenge,
};

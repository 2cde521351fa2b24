import {
  CORRECT,
  type Lesson,
  type RunSpec,
  multipleChoice,
} from '../../../framework/authoring/index.ts';

const PANEL = 'Replicas of the file';

const append = (size: number, thinkMs: number) => ({ op: 'append', path: '/log0', size, thinkMs });
const writer = { id: 'c0', settings: {}, intents: [append(2, 100), append(6, 0)] };
/** Reads from s0 while the pipeline is stuck, and again after the lease has been recovered. */
const reader = {
  id: 'c3',
  settings: {},
  intents: [
    { op: 'stat', path: '/log0', thinkMs: 150 },
    { op: 'read', path: '/log0', replica: 0, thinkMs: 1250 },
    { op: 'read', path: '/log0', replica: 0, thinkMs: 0 },
  ],
};

const withoutFaults: Partial<RunSpec> = { edits: { clients: [writer], withoutFaults: true } };
const words = ['or', 'not', 'to', 'be', 'that', 'is'];

export const oneWriter: Lesson = {
  name: 'one-writer',
  title: 'HDFS: one writer, and identical replicas',
  source: 'HDFS §III.A',
  text:
    "Like GFS, Hadoop's file system (HDFS) stores each piece of a huge file on three machines. " +
    'But GFS leaves duplicates and gaps after a failure, which every reader must handle. HDFS ' +
    'avoids them by allowing only one writer per file. Here, Ann writes a poem while Bob reads ' +
    'it.',
  run: { scenario: 'hdfs/lease-recovery', seed: '1', edits: { clients: [writer, reader] } },
  names: {
    c0: 'Ann',
    c3: 'Bob',
    log0: 'poem',
    'c0.0:0': 'to',
    'c0.0:1': 'be',
    ...Object.fromEntries(words.map((word, i) => [`c0.1:${i}`, word])),
  },
  steps: [
    {
      name: 'cast',
      act: 'Meet the machines',
      cast: [
        { nodes: ['master'], text: 'The NameNode. It knows where the data is, and who may write.' },
        {
          nodes: ['s0', 's1', 's2'],
          text: 'DataNodes. Each stores a copy of the data, a replica.',
        },
        { nodes: ['c0', 'c3'], text: 'Clients. Ann writes, and Bob reads.' },
      ],
      windowMs: [8, 12],
      say:
        'Ann has written two words. To do so she got a lease from the NameNode: the right to be ' +
        "the file's only writer for a limited time.",
      highlight: [{ panel: PANEL, indexes: [0, 1], note: 'three identical replicas' }],
    },
    {
      name: 'stream',
      act: 'Write six more words',
      change: withoutFaults,
      setup:
        'Ann sends packets of two words through a pipeline: s0 passes each packet to s1, and s1 ' +
        'passes it to s2. Acknowledgements travel back the same way.',
      ask: multipleChoice('When does Ann send her second packet?', {
        'When s0 has stored the first':
          'Even that wait would leave the pipeline idle between packets.',
        'At once, without waiting': CORRECT,
        'When s2 has acknowledged the first':
          'Each packet would then cost a round trip through the whole pipeline.',
      }),
      windowMs: [110, 118.2],
      say:
        'Ann is the only writer, so she numbers the packets herself, and can have many in ' +
        'flight. She waits for their acknowledgements only when she needs to know that readers ' +
        'can see them.',
      highlight: [
        { message: 'packet', from: 'c0', note: 'three packets' },
        { message: 'packet', from: 's0', note: 'three packets' },
        { message: 'packet', from: 's1', note: 'three packets' },
        { message: 'packet.reply', to: 'c0', note: 'on all replicas' },
      ],
    },
    {
      name: 'read-all',
      act: 'Let readers see whatever a replica has',
      change: { bug: 'GF12' },
      setup:
        'Try the obvious rule for reads. This time the packets get no further than s0. Bob reads ' +
        'all eight words from s0. Then Ann crashes, and the NameNode makes the replicas equal ' +
        'again.',
      ask: multipleChoice('Bob reads once more. What can he find?', {
        'Fewer words than before': CORRECT,
        'The same eight words':
          'Only s0 had the last six words. Nothing promised that they would survive.',
        'More words than before': 'Ann has crashed, and no other client writes.',
      }),
      windowMs: [150, 2400],
      say:
        'The last six words were on one replica only, and did not survive the repair. Bob has ' +
        'seen data that is not in the file, and may already have acted on it.',
      highlight: [
        { message: 'read.reply', note: 'eight words' },
        { message: 'read.reply', note: 'two words' },
      ],
      reason: 'a recovered replica has 2 blocks',
      violation: 'Bob read eight words, and later found only two.',
    },
    {
      name: 'read-stuck',
      act: 'Read from real HDFS while the pipeline is stuck',
      setup: 'Again, the three packets have reached only s0, and Bob reads from s0.',
      ask: multipleChoice('What does s0 return?', {
        'All eight words': 'That was the design that just failed.',
        'Nothing until Ann has finished': 'A file can be read while it is being written.',
        'The first two words': CORRECT,
      }),
      windowMs: [150, 156],
      say:
        'A replica shows readers only what the rest of the pipeline has acknowledged. This part ' +
        'is its visible length. Whatever a reader has seen is therefore on all replicas.',
      highlight: [
        { message: 'read.reply', note: 'to be' },
        { panel: PANEL, ids: ['s0'], indexes: [2, 3, 4, 5, 6, 7], note: 'stored, but not visible' },
      ],
    },
    {
      name: 'writer-crash',
      act: 'Crash the writer in the middle of its stream',
      setup:
        'Ann crashes, and leaves eight words on s0 and two on the others. After a while her ' +
        'lease expires.',
      ask: multipleChoice('What does the NameNode do with the replicas?', {
        'It leaves them different, as GFS does':
          'HDFS promises readers one file, whichever replica they use.',
        'It cuts them all to two words': CORRECT,
        'It waits for Ann to come back':
          'Ann may never return. A lease expires so that the file does not stay locked.',
      }),
      windowMs: [1300, 1320],
      say:
        'This is lease recovery. The NameNode gives the replicas a new version number, the ' +
        "generation stamp, which shuts out Ann's late packets. Then it cuts them to the shortest " +
        'one, which has everything that was acknowledged.',
      highlight: [
        { message: 'length.reply', from: 's0', note: 'I have 8' },
        { message: 'length.reply', from: 's2', note: 'I have 2' },
        { message: 'truncate', to: 's0' },
        { panel: PANEL, indexes: [0, 1], note: 'identical again' },
      ],
    },
  ],
};

import {
  CORRECT,
  type Lesson,
  type Move,
  multipleChoice,
} from '../../framework/authoring/index.ts';
import { challenge } from './challenge.ts';
import { cacheSteps } from './lesson-cache.ts';
import { append, readThirdReplica, run, write } from './lesson-runs.ts';

const PANEL = 'Replicas of the file';

/** The primary cannot reach s2 during the first attempt of an append. */
const failedAppend: readonly Move[] = [
  { do: 'partition', sides: [['s0'], ['s2']], atMs: 90 },
  append(100),
  { do: 'heal', atMs: 470 },
];

/** Returns display names that spell `word` with the blocks of the first write of `client`. */
const spell = (client: string, word: string): Record<string, string> =>
  Object.fromEntries(word.split('').map((letter, i) => [`${client}.0:${i}`, letter]));

export const tableOne: Lesson = {
  name: 'file-regions',
  title: 'Huge files on machines that fail',
  source: 'GFS §2.7, §3.1 to §3.3, §4.5',
  text:
    'A large shop logs every order to one file. The file is too big for any disk, many programs ' +
    'add to it at once, and some machine is always broken. The Google File System (GFS) cuts the ' +
    'file into chunks, and stores each chunk on three machines.',
  run,
  names: {
    c0: 'Ann',
    c1: 'Bob',
    c2: 'Cleo',
    log0: 'orders',
    data0: 'notes',
    'c0.0:0': 'tea',
    'c0.1:0': 'jam',
    'c1.0:0': 'jam',
    'c2.0:0': 'rice',
  },
  steps: [
    {
      name: 'cast',
      act: 'Meet the machines',
      cast: [
        { nodes: ['master'], text: 'Knows which servers have each chunk. It stores no file data.' },
        {
          nodes: ['s0', 's1', 's2'],
          text: 'Chunkservers. Each stores a copy of the chunk, a replica.',
        },
        { nodes: ['c0'], text: 'A client: a program that reads and writes files.' },
      ],
      windowMs: [8, 10],
      say:
        'Ann has appended the first record, an order for tea. All three replicas hold it at ' +
        'position 0 of the file. A position is called an offset.',
      highlight: [{ panel: PANEL, indexes: [0], note: 'three copies of one record' }],
    },
    {
      name: 'data',
      act: 'Send a record to the replicas',
      change: { moves: [append(100)] },
      setup:
        'Bob wants to append an order for jam. First, its bytes must get to all three replicas.',
      ask: multipleChoice('Which way do the bytes travel?', {
        'Through the master to each replica':
          'One master serves the whole cluster. If data passed through it, its network link ' +
          'would limit every client.',
        'From Bob to each replica separately':
          'Bob would have to send everything three times over his one network link.',
        'From Bob along a chain of replicas': CORRECT,
      }),
      windowMs: [101, 104.9],
      say:
        'Bob asks the master only where the chunk is. He sends the bytes once, and each replica ' +
        'passes them on. The replicas keep the bytes in a buffer, because the record has no ' +
        'offset yet.',
      highlight: [
        { message: 'locate.reply' },
        { message: 'push', from: 'c1', note: 'jam' },
        { message: 'push', from: 's0', note: 'jam' },
        { message: 'push', from: 's1', note: 'jam' },
      ],
    },
    {
      name: 'two-appends',
      formerNumber: 1,
      act: 'Append two records at once',
      change: { moves: [append(100), append(100)] },
      setup: 'Bob orders jam and Cleo orders rice, at the same moment. The next free offset is 1.',
      ask: multipleChoice('What ends up at offset 1?', {
        'The same record on every replica': CORRECT,
        'Whichever record reaches each replica first':
          'Then replicas could disagree. They do not decide for themselves, but follow one of ' +
          'them.',
        'Nothing, because both appends fail':
          'Appends do not conflict, because the clients do not ask for a particular offset.',
      }),
      windowMs: [99, 115],
      say:
        'The master has made s0 the primary: for a limited time, s0 alone chooses the offsets in ' +
        'this chunk. The other replicas store each record where s0 says. Neither client needed a ' +
        'lock.',
      highlight: [
        { node: 's0', note: 'chooses the offsets' },
        { message: 'mutate.reply', to: 'c1', note: 'jam is at 1' },
        { message: 'mutate.reply', to: 'c2', note: 'rice is at 2' },
        { panel: PANEL, indexes: [1, 2], note: 'the same sequence on every replica' },
      ],
    },
    {
      name: 'own-end',
      act: 'Let each replica append at its own end',
      change: { bug: 'GF5', moves: [...failedAppend, readThirdReplica(520)] },
      setup:
        "Try a simpler design, in which each replica just adds records to its end. Bob's first " +
        'attempt to append jam does not reach s2, so he retries. The primary replies that jam is ' +
        'at offset 2.',
      ask: multipleChoice('Cleo reads from s2. Where is jam?', {
        'At offset 2': 's2 missed the first attempt, so its end is one record behind.',
        'At offset 1': CORRECT,
        Nowhere: 'The retry reached all three replicas.',
      }),
      windowMs: [499, 524],
      say:
        'One lost message has shifted s2. From now on, every record is at a different offset ' +
        'there than on the other replicas, so an offset no longer identifies a record.',
      highlight: [
        { message: 'mutate.reply', note: 'jam is at 2' },
        { message: 'read.reply', to: 'c2' },
        { panel: PANEL, ids: ['s2'], note: 's2 has nothing at offset 2' },
      ],
      reason: 'found no data at offset 2',
      violation: 'Bob was told that jam is at offset 2, but Cleo found nothing there.',
    },
    {
      name: 'retry',
      formerNumber: 2,
      act: "Repeat the failure with the primary's offsets",
      change: { moves: failedAppend },
      setup:
        "This is real GFS again. Bob's first attempt reaches s0 and s1, but not s2. He gets an " +
        'error, and retries.',
      ask: multipleChoice('How often does s0 store jam in the end?', {
        'Once: the failed attempt is undone':
          'GFS never undoes an attempt. That would need another round of messages, which could ' +
          'fail too.',
        'Once: the retry is recognized': 'The primary treats a retry as a new append.',
        'Twice, at different offsets': CORRECT,
      }),
      windowMs: [99, 560],
      say:
        's2 fills the gap with padding, so jam is at offset 2 everywhere, as Bob was told. At ' +
        'offset 1 the replicas differ: the paper calls this inconsistent. GFS stays simple, and ' +
        'leaves it to readers to skip padding and duplicates.',
      highlight: [
        { message: 'mutate.reply', note: 'failed' },
        { message: 'mutate.reply', note: 'jam is at 2' },
        { node: 's2', note: 'missed the first attempt' },
        { panel: PANEL, indexes: [1], note: 'the failed attempt' },
      ],
    },
    {
      name: 'overlap',
      formerNumber: 3,
      act: 'Write to overlapping offsets at once',
      change: {
        moves: [
          write(5, 5, 100),
          write(5, 5, 101),
          { do: 'delay', from: 'c1', to: 'master', type: 'locate', n: 1, delayMs: 15 },
        ],
      },
      names: { ...spell('c1', 'HELLO'), ...spell('c2', 'world') },
      setup:
        'A client can also choose the offset itself. In another file, Bob writes HELLO at offset ' +
        '5 while Cleo writes "world" there. A new chunk starts at offset 8.',
      ask: multipleChoice('Both writes succeed. What does GFS promise about the replicas?', {
        'Each holds one of the two words intact':
          'GFS orders the changes within each chunk, but not whole writes.',
        'They are equal, but may mix the words': CORRECT,
        'Nothing: they may differ':
          "Every replica applies successful writes in the primary's order.",
      }),
      windowMs: [99, 145],
      say:
        'Both writes are split at the chunk boundary. Cleo is last in one chunk, and Bob in the ' +
        'other. All replicas hold "worLO", which no order of whole writes gives: the paper calls ' +
        'this consistent but undefined. Programs that share a file therefore append.',
      highlight: [
        { node: 'c1', note: 'wrote HELLO' },
        { node: 'c2', note: 'wrote world' },
        {
          panel: PANEL,
          indexes: [5, 6, 7, 8, 9],
          note: 'the same mix on every replica',
        },
      ],
    },
    {
      name: 'restart',
      act: 'Restart a server that missed an append',
      change: { moves: challenge.solution },
      setup:
        's2 was down while Bob appended jam. Now it restarts with its old replica, and Cleo asks ' +
        'the master where to read.',
      ask: multipleChoice('How can the master tell that s2 is out of date?', {
        'By a version number': CORRECT,
        "By comparing the replicas' data":
          'The master never sees file data, and even current replicas may differ.',
        'It cannot, so Cleo may miss jam':
          "The master raised a number on the live replicas before Bob's append went ahead.",
      }),
      windowMs: [999, 1054],
      askAtMs: 1000.1,
      say:
        "Whenever the master appoints a primary, it raises the chunk's version on the replicas " +
        'that it can reach. s2 still has version 1, so it is stale. The master sends no reader ' +
        'there until s2 has a fresh copy.',
      highlight: [
        { message: 'locate.reply', to: 'c2' },
        { message: 'read.reply', to: 'c2' },
        { node: 's2', note: 'stale' },
        { panel: PANEL, ids: ['s2'] },
      ],
    },
    ...cacheSteps,
  ],
  challenge,
};

import {
  CORRECT,
  type Lesson,
  type Move,
  multipleChoice,
} from '../../framework/authoring/index.ts';
import { challenge } from './challenge.ts';
import { call, create, inMemory, run } from './lesson-runs.ts';

const COPIES = 'Copies of the root directory';
const panels = [COPIES];

const list = call('list', '/', 1, 150);
const crashFirst: readonly Move[] = [create, { do: 'crash', node: 's0', atMs: 140 }, list];

export const cachesAndLogs: Lesson = {
  name: 'caches-and-logs',
  title: 'Sharing files while working from a cache',
  source: 'Frangipani §4 to §6',
  text:
    'Ann and Bob share their files. Each mostly works alone, so each workstation should keep ' +
    "files in its own memory, a cache, and not wait for the network. Yet Bob must see Ann's " +
    'latest changes, and a crash must not corrupt the files. Frangipani uses locks and logs.',
  run,
  names: { c0: 'Cleo', c1: 'Ann', c2: 'Bob', f0: 'todo', petal: 'Petal' },
  steps: [
    {
      name: 'cast',
      act: 'Meet the machines',
      change: { moves: [create, list] },
      panels,
      cast: [
        { nodes: ['s0', 's1'], text: 'Workstations. Each runs the file system, and has a cache.' },
        { nodes: ['petal'], text: 'A shared disk. It stores blocks, and knows nothing of files.' },
        { nodes: ['locks'], text: 'Grants locks: many may read a file, or one may write it.' },
        { nodes: ['c0', 'c1', 'c2'], text: 'Users. Ann and Cleo work on s0, and Bob on s1.' },
      ],
      windowMs: [50, 55],
      say:
        'Cleo has listed the top directory, /. For that, s0 took a read lock and copied the ' +
        'directory from Petal. It keeps both for next time. Workstations never talk to each ' +
        'other.',
      highlight: [
        { message: 'request.reply', note: 'read lock' },
        { message: 'read.reply' },
        { panel: COPIES, ids: ['s0'] },
      ],
    },
    {
      name: 'create',
      formerNumber: 1,
      act: 'Create a file on s0',
      change: { moves: [create] },
      panels,
      setup:
        'Ann creates /todo. Each workstation describes its changes in its own log, which is ' +
        'stored in Petal. For now we use an option of Frangipani that saves the log before each ' +
        'reply.',
      ask: multipleChoice('When Ann gets her reply, which copies of the directory list todo?', {
        'Only the one in the cache of s0': CORRECT,
        'Those in s0 and in Petal':
          'Writing every changed block at once would make the cache useless for writes.',
        'Those in s0, s1 and Petal':
          's1 has no copy. While s0 holds the write lock, no other workstation may have one.',
      }),
      windowMs: [99, 120],
      say:
        "s0 takes the write lock, and changes only its cached copy. It keeps the lock, so Ann's " +
        'next changes need no new one. Petal has the log record, but its directory is still ' +
        'empty.',
      highlight: [
        { message: 'call' },
        { message: 'log' },
        { message: 'call.reply' },
        { panel: COPIES, ids: ['s0', 'petal'], note: 'the copy in Petal is out of date' },
      ],
    },
    {
      name: 'hand-over',
      act: 'Hand over the lock at once',
      panels,
      change: { bug: 'FR1', moves: [create, list] },
      setup:
        'Bob lists the directory on s1, which needs a read lock. The lock service asks s0 to ' +
        'give its write lock back. Suppose that s0 does so at once, and saves its cache ' +
        'afterwards.',
      ask: multipleChoice('What does Bob see?', {
        'todo, sent over by s0':
          'Workstations never talk to each other. s1 can only read from Petal.',
        'todo, taken from the log of s0': 'A log is read only after its workstation has failed.',
        'An empty directory': CORRECT,
      }),
      windowMs: [149, 165],
      say:
        's1 reads the directory from Petal just before todo arrives there, and now caches an old ' +
        'copy. A lock alone makes workstations take turns, but does not move the data.',
      highlight: [
        { message: 'release', from: 's0' },
        { message: 'read.reply', to: 's1' },
        { message: 'call.reply' },
        { panel: COPIES, ids: ['s0', 's1'], note: 'two caches disagree' },
      ],
      reason: 'c2 saw that list {path:/ ',
      violation: "Ann had created todo, but Bob's later listing did not show it.",
    },
    {
      name: 'list',
      formerNumber: 2,
      act: 'Repeat the listing on real Frangipani',
      change: { moves: [create, list] },
      panels,
      setup: 'Again, todo is only in the cache of s0 when Bob asks s1 for a listing.',
      windowMs: [149, 165],
      say:
        'Before s0 gives up its write lock, it writes the changed directory to Petal. Only then ' +
        'does s1 get its lock, and read. Data need not move until another workstation needs it, ' +
        'and no cache is ever stale.',
      highlight: [
        { message: 'request', from: 's1' },
        { message: 'revoke' },
        { message: 'write' },
        { message: 'read.reply', to: 's1' },
        { panel: COPIES, ids: ['s0', 's1', 'petal'], note: 'all copies agree' },
      ],
    },
    {
      name: 'crash',
      formerNumber: 3,
      act: 'Crash s0 before Bob asks',
      change: { moves: crashFirst },
      panels,
      setup:
        's0 crashes with the write lock and the only up-to-date directory. Its locks depend on a ' +
        'lease: a permit that expires unless s0 keeps renewing it.',
      ask: multipleChoice("What does Bob's listing return?", {
        'An empty directory, at once':
          's1 may not read while s0 holds the lock, and s0 might only be slow.',
        'todo, after a delay': CORRECT,
        'Nothing until s0 restarts':
          'The log of s0 is in Petal, where any workstation can read it.',
      }),
      windowMs: [139, 900],
      askAtMs: 141,
      say:
        'When the lease has expired, the lock service has s1 replay the log of s0: s1 makes the ' +
        'logged changes in Petal. Only then are the locks of s0 freed. No workstation depends on ' +
        'another coming back.',
      highlight: [
        { message: 'fence' },
        { message: 'read-log.reply', note: 'log of s0' },
        { message: 'write', note: 'add todo to /' },
        { message: 'call.reply' },
        { panel: COPIES, ids: ['s0'] },
      ],
      shows: [{ node: 's1', fields: { recovering: 0 }, byMs: 900 }],
    },
    {
      name: 'lease',
      act: 'Choose the length of the lease',
      change: { moves: crashFirst },
      panels,
      setup: 's0 crashes as before, while it holds the lock that Bob needs.',
      slider: {
        label: 'Length of a lease',
        stops: [400, 800, 1200, 1600].map((leaseMs) => ({
          label: `${leaseMs} ms`,
          change: { params: { leaseMs } },
          windowMs: [139, 2900],
        })),
        measure: {
          label: 'Time that Bob waits',
          unit: 'ms',
          read({ operations }) {
            const { fromMs, untilMs } = operations.find(({ client }) => client === 'c2')!;
            return untilMs! - fromMs;
          },
        },
      },
      highlight: [{ message: 'call.reply' }, { panel: COPIES, ids: ['s0'] }],
      say:
        'The lock service cannot tell a dead workstation from a slow one, so Bob waits out the ' +
        'lease. A short lease frees locks sooner, but a brief network problem then costs a ' +
        'healthy workstation its unsaved changes. The paper uses 30 seconds.',
    },
    {
      name: 'old-record',
      act: 'Replay a record that is out of date',
      change: { moves: challenge.solution },
      panels,
      names: { c3: 'Dan' },
      setup:
        'Ann creates todo on s0, Bob deletes it on s1, and Dan lists the directory. Then s0 ' +
        'crashes. Its log still says "add todo to /", and s1 replays that log.',
      ask: multipleChoice('Does todo come back?', {
        'Yes, a replay repeats every record':
          "That would undo Bob's later change. Records carry a number that prevents it.",
        'No, s1 remembers deleting it':
          'Any workstation may do the replay, including one that saw neither change.',
        'No, the record is older than the block': CORRECT,
      }),
      windowMs: [249, 960],
      askAtMs: 251,
      say:
        "Each change raises the version number of the directory's block, and its log record " +
        'carries that number. The record has version 1, and Petal already has version 2, so s1 ' +
        'skips the record.',
      highlight: [
        { message: 'read-log.reply', note: 'add todo, version 1' },
        { panel: COPIES, ids: ['petal'], note: 'version 2 stays' },
      ],
    },
    {
      name: 'memory-log',
      act: 'Keep the log in memory',
      change: { ...inMemory, moves: [create, list] },
      panels,
      setup:
        'By default, even the log stays in memory for a while. Creating todo has changed two ' +
        "cached blocks: the directory, and the file's own description (its inode). Now Bob needs " +
        "the directory's lock.",
      ask: multipleChoice('In which order does s0 act?', {
        'Log, directory, lock': CORRECT,
        'Directory, log, lock':
          'A crash after the first write would leave a name without a file, and no log to repair ' +
          'it.',
        'Log, lock, directory': 's1 could then read the old directory from Petal.',
      }),
      windowMs: [149, 165],
      say:
        'The log goes first, so that a replay can finish the whole creation if s0 crashes ' +
        'halfway. The directory goes next, so that s1 finds it. The lock goes last.',
      highlight: [
        { message: 'revoke' },
        { message: 'log', note: 'the log' },
        { message: 'write', note: 'the directory' },
        { message: 'release', from: 's0', note: 'the lock' },
      ],
    },
    {
      name: 'memory-crash',
      act: 'Crash s0 while its log is in memory',
      change: { ...inMemory, moves: crashFirst },
      panels,
      setup:
        's0 has told Ann that todo exists. It crashes before any other workstation asks for the ' +
        'lock.',
      ask: multipleChoice('What does Bob find after the recovery?', {
        'todo, complete': 'Neither the log record nor the blocks ever left s0.',
        'No trace of todo': CORRECT,
        'The name todo, without a file':
          'No block reaches Petal before its log record, so a change is never half done.',
      }),
      windowMs: [139, 900],
      askAtMs: 141,
      say:
        'This is the price of the default: recent changes can be lost, as on a local disk. But ' +
        'they are lost whole, and no other workstation has seen them, because reading them would ' +
        'have made s0 write its log first.',
      highlight: [
        { message: 'read-log.reply', note: 'empty log' },
        { message: 'call.reply' },
        { panel: COPIES, ids: ['petal'] },
      ],
    },
  ],
  challenge,
};

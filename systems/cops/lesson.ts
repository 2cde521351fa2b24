import type { Challenge, Lesson, RunSpec } from '../../harness/index.ts';

const run: RunSpec = { scenario: 'cops/album', seed: '1' };

const challenge: Challenge = {
  title: 'Show an album entry without its photo',
  text:
    'These servers commit replicated writes without dep_check. A photo is put at 10 ms, and an ' +
    'album entry that refers to it at 30 ms. Make c2, which reads at 200 ms, see only the entry.',
  run: { ...run, edits: { withoutFaults: true } },
  bug: 'CO1',
  goal: { check: 'consistency level' },
  maxMoves: 2,
  hints: [
    'The photo and the album are stored on different servers, so they cross the ocean separately.',
    'Cut the link between us0 and eu0 before the photo arrives.',
  ],
  diff: {
    file: 'systems/cops/server.ts',
    correct: "else retryUntilReply(this.env, [server], 'dep_check', first, next, this.config);",
    buggy: 'else next();',
  },
  solution: [{ do: 'partition', sides: [['us0'], ['eu0']], atMs: 0 }],
  debrief:
    'eu1 made the album entry visible although eu0 did not have the photo. With dep_check, eu1 ' +
    'waits for eu0, and c2 reads the old album in the meantime.',
};

export const photoAndAlbum: Lesson = {
  name: 'photo-and-album',
  title: 'Causes before effects, without a log',
  source: 'COPS §4.4, §4.6',
  text:
    'Each datacenter spreads its keys over several servers, ' +
    'which replicate independently. No log ' +
    'orders their writes. How does COPS keep an album from referring to a missing photo? ' +
    'The clients c0 and c1 are in the US, and c2 is in Europe.',
  run,
  steps: [
    {
      act: 'Let the album entry overtake the photo',
      ask: {
        question: 'The album entry reaches eu1 first. What does c2 get when it reads the album?',
        options: ['The new entry', 'The old, empty album', 'Nothing until the photo arrives'],
        answer: 'The old, empty album',
      },
      windowMs: [0, 230],
      say:
        'c1 read the photo before it wrote the entry, so the ' +
        'entry depends on the photo. eu1 asks ' +
        'eu0 for it, and holds the entry back. Gets do not wait: they return the older state.',
      highlight: [
        { message: 'replicate', from: 'us0', note: 'photo, delayed' },
        { message: 'replicate', from: 'us1', note: 'album entry' },
        { message: 'dep_check' },
        { message: 'get_by_version.reply', from: 'eu1', note: 'album: empty' },
        { panel: 'Visible values', ids: ['album'], note: 'received, but not visible in Europe' },
        { panel: 'Operations', ids: ['c2 #1'] },
      ],
    },
    {
      act: 'Deliver the photo',
      ask: {
        question: 'The photo now reaches eu0. Who tells eu1 that it may commit the entry?',
        options: ['us1, which sent it', 'eu0, in the same datacenter'],
        answer: 'eu0, in the same datacenter',
      },
      windowMs: [440, 470],
      say:
        'eu0 commits the photo and replies to the waiting ' +
        'dep_check. Only then is the entry visible.',
      highlight: [
        { message: 'dep_check.reply', note: 'I have the photo' },
        { node: 'eu1', note: 'shows the entry' },
        {
          panel: 'Visible values',
          ids: ['photo', 'album'],
          note: 'both are now visible in Europe',
        },
      ],
    },
    {
      act: 'Read an access list and an album with two gets',
      change: { scenario: 'cops/access-list', specimen: 'CO5' },
      ask: {
        question:
          'c0 restricts the access list, and then adds private ' +
          'photos. Can c1 see the public list ' +
          'together with the private album?',
        options: ['Yes', 'No, because the store is causal'],
        answer: 'Yes',
      },
      windowMs: [90, 2120],
      say:
        'c1 read the list (acl) as "public". c0 then wrote "friends" and the "private" album, ' +
        'which the slow second get returned. c1 uses the two gets as one snapshot, but that ' +
        'pair never existed, so the checker rejects it.',
      highlight: [
        { message: 'get_by_version.reply', from: 'us0', to: 'c1', note: 'acl: public' },
        { message: 'get_by_version.reply', from: 'us1', to: 'c1', note: 'album: private' },
        { panel: 'Visible values', note: 'c0 has since cleaned the album and reopened the list' },
        {
          panel: 'Operations',
          ids: ['c1 #1', 'c0 #2', 'c0 #4'],
          note: 'c1 got the list from before c0 #2, and the album from after c0 #4',
        },
      ],
      reason: 'c1',
    },
    {
      act: 'Use a get transaction',
      change: { scenario: 'cops/access-list' },
      ask: {
        question: 'The private album depends on the list "friends". Which list does c1 fetch now?',
        options: ['Exactly "friends"', 'The newest, "everyone"'],
        answer: 'Exactly "friends"',
      },
      windowMs: [2090, 2120],
      say:
        'The second round asks for the exact version that the album depends on. The newest list ' +
        'depends on a cleaned album, so it would expose the private one again.',
      highlight: [
        { message: 'get_by_version', from: 'c1', to: 'us0', note: 'get acl "friends"' },
        { message: 'get_by_version.reply', from: 'us0', to: 'c1' },
        { panel: 'Operations', ids: ['c1 #1'], note: 'a consistent pair' },
      ],
    },
  ],
  challenge,
};

import {
  CORRECT,
  type Lesson,
  type Slider,
  multipleChoice,
} from '../../framework/authoring/index.ts';
import { challenge } from './challenge.ts';

const USERS = 'Users';
const VECTORS = 'Signed vectors';

/** The server forks u1 after one read, and u1 then keeps reading the file of u0. */
const withBox = {
  scenario: 'sundr/box-fork',
  edits: {
    clients: [
      {
        id: 'c0',
        settings: {},
        intents: [
          { op: 'modify', user: 'u0', thinkMs: 40 },
          { op: 'fetch', user: 'u1', thinkMs: 0 },
          { op: 'fork', user: 'u1', thinkMs: 50 },
          ...Array.from({ length: 20 }, () => ({ op: 'fetch', user: 'u1', thinkMs: 100 })),
        ],
      },
    ],
  },
};

const boxInterval: Slider = {
  label: 'Time between two time stamps',
  stops: [100, 200, 300, 500, 800].map((boxMs) => ({
    label: `${boxMs} ms`,
    change: { params: { boxMs } },
  })),
  initial: 2,
  measure: {
    label: 'Time until Bob stops',
    unit: 'ms',
    read(state) {
      const forkedMs = state.node('server').updates[0]!.atMs;
      return Math.max(forkedMs, ...state.operations.map(({ untilMs = 0 }) => untilMs)) - forkedMs;
    },
  },
};

export const forkForever: Lesson = {
  name: 'a-fork-is-forever',
  title: 'Sharing files on a server that may be hacked',
  source: 'SUNDR §3',
  text:
    'Ann, Bob and Cleo keep their source code on a server. An attacker who controls that server ' +
    "could insert a back door, or hide Ann's security fix just when Bob builds the release. With " +
    'SUNDR, the users check everything themselves, and the server is trusted with nothing.',
  run: { scenario: 'sundr/rejoin', seed: '1' },
  names: {
    u0: 'Ann',
    u1: 'Bob',
    u2: 'Cleo',
    notes: 'code',
    'c0.0': 'buggy',
    'c0.1': 'tests',
    'c0.2': 'manual',
    'c0.4': 'fixed',
  },
  steps: [
    {
      name: 'cast',
      act: 'Write a file',
      panels: [USERS],
      cast: [
        {
          nodes: ['server'],
          text: 'Stores the files. It has no keys, so it cannot sign anything.',
        },
        {
          nodes: ['u0', 'u1', 'u2'],
          text: 'Users. Each signs with a private key, and all can verify.',
        },
      ],
      windowMs: [0, 5],
      say:
        'Ann stores her code, which still has a bug. Then she signs a hash of her files: a short ' +
        'fingerprint that changes if any byte does. Users talk only to the server, one at a time.',
      highlight: [
        { message: 'store' },
        { message: 'commit', note: 'signed hash' },
        { panel: USERS, ids: ['u0'] },
      ],
    },
    {
      name: 'alter',
      act: 'Let the server change a file',
      change: { scenario: 'sundr/alter' },
      panels: [USERS],
      setup: "The server inserts a back door into Ann's code when Bob reads it.",
      ask: multipleChoice('What happens?', {
        'Bob builds the back door in': 'Bob compares the file with the hash that Ann signed.',
        'Bob rejects the file': CORRECT,
        'The server signs a new hash': "Only Ann can make Ann's signature.",
      }),
      windowMs: [400, 430],
      say:
        'The altered file does not match the hash that Ann signed, and the server cannot sign ' +
        'another. It can therefore only return what a user really wrote.',
      highlight: [
        { message: 'lock.reply', note: "Ann's signed hash" },
        { message: 'retrieve.reply', note: 'altered file' },
        { panel: USERS, ids: ['u1'] },
      ],
    },
    {
      name: 'only-writes',
      act: 'Rely on signed files alone',
      change: { bug: 'SU2' },
      panels: [USERS],
      setup:
        'Suppose that users sign only what they write. Ann fixes the bug. The server gives Bob ' +
        'the old version, and he builds the release. Afterwards, it shows him the fix.',
      ask: multipleChoice('What evidence of the trick is left?', {
        "The old version's signature is invalid":
          'Ann did sign the old version. A signature does not say that it is the latest.',
        'Ann sees that Bob read too late': 'Nothing records what Bob read, or when.',
        'None at all': CORRECT,
      }),
      windowMs: [410, 800],
      say:
        "Everything that Bob received was properly signed. It looks as if Ann's fix simply came " +
        'after his first read. The server can repeat this trick whenever it likes.',
      highlight: [
        { message: 'lock.reply', to: 'u1', note: 'the buggy version' },
        { message: 'lock.reply', to: 'u1', note: 'the fixed version' },
        { node: 'u1', note: 'suspects nothing' },
      ],
      reason: 'accepted a history that contains both',
      violation: "The server hid Ann's fix from Bob, showed it later, and was not caught.",
    },
    {
      name: 'vectors',
      formerNumber: 1,
      act: 'Sign what you have seen',
      panels: [VECTORS],
      setup:
        'In SUNDR, every read and write also signs a version vector: how many operations of Ann, ' +
        "Bob and Cleo the user has seen. The user takes the counts from the others' latest " +
        'vectors, and adds one to its own.',
      windowMs: [0, 300],
      say:
        'Ann, Bob and Cleo each write once. With an honest server, every vector includes all ' +
        'earlier ones: none of its counts is lower. The vectors form a single chain.',
      highlight: [
        { message: 'commit', from: 'u0', note: 'signs 1,0,0' },
        { message: 'commit', from: 'u1', note: 'signs 1,1,0' },
        { message: 'commit', from: 'u2', note: 'signs 1,1,1' },
        { panel: VECTORS, note: 'a single chain' },
      ],
    },
    {
      name: 'hide',
      formerNumber: 2,
      act: 'Hide the fix from Bob again',
      setup:
        'Ann writes her fix, and signs 2,1,1. When Bob reads, the server gives him the vectors ' +
        'and the file from before the fix.',
      ask: multipleChoice('What does Bob do?', {
        'He accepts, and signs 1,2,1': CORRECT,
        'He accepts, and signs 2,2,1':
          "He has not seen Ann's second operation, so he cannot count it.",
        'He raises an alarm': 'To Bob, this looks exactly as if Ann had done nothing.',
      }),
      windowMs: [300, 600],
      say:
        "No client can prevent this. But Bob's vector now records that he read without the fix, " +
        "and Ann's that she wrote without his read. The history has split in two, which is " +
        'called a fork.',
      highlight: [
        { message: 'commit', from: 'u0', note: 'signs 2,1,1' },
        { message: 'lock.reply', to: 'u1', note: 'old vectors' },
        { message: 'commit', from: 'u1', note: 'signs 1,2,1' },
        { panel: USERS, ids: ['u1'] },
        { panel: VECTORS, ids: ['3', '4'], note: 'neither includes the other' },
      ],
    },
    {
      name: 'show',
      formerNumber: 3,
      act: 'Show Bob the fix afterwards',
      setup:
        "As before, the server now shows Bob the fix, with Ann's vector 2,1,1. Bob last signed " +
        '1,2,1.',
      ask: multipleChoice('What does Bob do this time?', {
        'He merges the two into 2,2,1':
          'He first checks that all vectors fit into one chain, and these two do not.',
        'He reports that the server lied': CORRECT,
        "He ignores Ann's vector":
          "Ann's signature is valid, so the vector is evidence that he cannot dismiss.",
      }),
      windowMs: [600, 800],
      say:
        'An honest server can never produce two such vectors, so they prove the lie. To stay ' +
        'undetected, the server must hide all that Ann does from Bob, and the reverse, forever. ' +
        'This guarantee is fork consistency.',
      highlight: [
        { message: 'lock.reply', to: 'u1', note: "Ann's 2,1,1" },
        { node: 'u1', note: 'has signed 1,2,1' },
        { panel: VECTORS, ids: ['3', '4'], note: 'the branches can never be joined' },
      ],
    },
    {
      name: 'box',
      act: 'Keep the fork up forever',
      change: withBox,
      setup:
        'So the server never joins the fork. But the users have added a trusted time stamp box, ' +
        "which writes the time to a file of Ann's every 300 ms. Bob checks that file in every " +
        'operation.',
      ask: multipleChoice('What does Bob notice?', {
        'Nothing, the server passes the time on':
          "Each time stamp is one of Ann's operations. Showing it would expose the fork.",
        'Two vectors that conflict': 'The server avoids that by showing him nothing new.',
        'The time stops advancing': CORRECT,
      }),
      windowMs: [0, 660],
      say:
        "Bob's copy of the time stops changing, and when it is 600 ms old he stops working. He " +
        'has no proof, because the box could have crashed. But a fork can no longer go unnoticed.',
      highlight: [
        { message: 'run', from: 'box', note: 'the time' },
        { node: 'u1', note: 'sees an old time' },
        { panel: USERS, ids: ['u0', 'u1'] },
      ],
      shows: [{ node: 'u1', fields: { isWaitingForBox: true }, byMs: 660 }],
    },
    {
      name: 'interval',
      act: 'Choose how often the box writes',
      change: withBox,
      panels: [USERS],
      setup: 'Bob stops when the time that he sees is two intervals old.',
      slider: boxInterval,
      windowMs: [0, 2000],
      say:
        'The interval limits how long a fork can fool a user. A short one costs more writes, and ' +
        'stops the users even when the box is only briefly delayed.',
    },
  ],
  challenge,
};

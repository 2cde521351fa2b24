import type { Challenge, Lesson, Move, RunSpec } from '../../harness/index.ts';

const run: RunSpec = { scenario: 'ct/quiet', seed: '1', params: { browsers: 2, chaosMs: 2500 } };

const forge = (atMs: number): Move => ({
  do: 'request',
  intent: { op: 'forge', browser: 'b0' },
  atMs,
});

const challenge: Challenge = {
  title: 'Hide a forged certificate from its owner',
  text:
    'You are the log. This monitor does not compute the root of the entries that it fetches. Get ' +
    'b0 to accept a forged certificate without the monitor ever finding out.',
  run,
  bug: 'CT5',
  goal: { check: 'a forged certificate is exposed' },
  maxMoves: 3,
  startMs: 300,
  hints: [
    'Your lies are in the "Send request" menu. b0 checks ' +
      'inclusion, so the certificate must be in the tree.',
    'Gossip compares heads, so everyone must get the same tree. Only the entries can differ.',
  ],
  diff: {
    file: 'systems/certificate-transparency/rules.ts',
    correct: 'matchesEntries: (computed, signed) => computed === signed,',
    buggy: 'matchesEntries: () => true,',
  },
  solution: [{ do: 'request', intent: { op: 'disguise' }, atMs: 300 }, forge(350)],
  debrief:
    'Every head and proof was valid, but the monitor was ' +
    'shown a harmless entry. A correct monitor ' +
    'hashes the entries, and finds that they do not lead to the signed root.',
};

/**
 * The moves of a split-view attack: the log shows browser b0 a separate tree while b0 cannot
 * gossip.
 */
const split: readonly Move[] = [
  { do: 'partition', sides: [['b0'], ['b1', 'monitor']], atMs: 290 },
  { do: 'request', intent: { op: 'split' }, atMs: 300 },
  forge(320),
  { do: 'request', intent: { op: 'issue', browser: 'b1' }, atMs: 340 },
];

export const splitView: Lesson = {
  name: 'two-trees',
  title: 'Catching a log that lies to one victim',
  source: 'RFC 6962, §5',
  text:
    'A browser accepts only certificates that a log has promised to publish. That cannot stop a ' +
    'forgery, but it lets the owner of the name find out, even if the log helps the attacker.',
  run,
  steps: [
    {
      act: 'Forge a certificate',
      change: { moves: [forge(300)] },
      ask: {
        question:
          'An attacker logs a certificate for a name that it does not own. Does b0 accept it?',
        options: ['Yes', 'No, the log rejects it'],
        answer: 'Yes',
      },
      windowMs: [299, 950],
      say:
        'The log accepts anything, and b0 checks only that it has done so. After the merge ' +
        'delay, the monitor finds the certificate in the log, and tells the owner.',
      highlight: [
        { message: 'add' },
        { message: 'visit.reply' },
        { message: 'getEntries.reply', note: 'new entry' },
        { node: 'monitor' },
        {
          panel: 'The leaves of the tree',
          ids: ['monitor'],
          indexes: [3],
          note: 'the monitor sees the forgery',
        },
      ],
    },
    {
      act: 'Give the victim its own tree',
      change: { moves: split },
      ask: {
        question: "Only b0's tree has the forged certificate. Do b0's proofs fail?",
        options: ['Yes, the inclusion proof', 'Yes, the consistency proof', 'No'],
        answer: 'No',
      },
      windowMs: [299, 1300],
      say:
        'Each tree only grows, so every proof is valid. The two sides have different roots, but ' +
        'they cannot compare them.',
      highlight: [
        { message: 'getInclusion.reply', to: 'b0', note: 'valid proof' },
        {
          panel: 'The leaves of the tree',
          ids: ['b0'],
          indexes: [3],
          note: 'only in the tree of b0',
        },
        { panel: 'Accepted heads', ids: ['b0', 'monitor'], note: 'different roots' },
      ],
    },
    {
      act: 'Let the victim gossip',
      change: { moves: [...split, { do: 'heal', atMs: 1300 }] },
      ask: {
        question: 'b0 and the others now exchange their heads. What can the log do?',
        options: ['Prove that one tree extends the other', 'Nothing: it has signed both'],
        answer: 'Nothing: it has signed both',
      },
      windowMs: [1299, 2200],
      say:
        'The log signed a head with 4 entries for b0, and later a head with only 3 for the ' +
        'others. Together, the two heads say that the tree shrank, which an append-only log ' +
        'cannot do. Any auditor can check both signatures.',
      highlight: [
        { node: 'b0' },
        { node: 'monitor' },
        { message: 'gossip', from: 'b0', note: 'evidence' },
        {
          panel: 'Accepted heads',
          ids: ['b0', 'monitor'],
          note: 'the head of size 3 was signed after the head of size 4',
        },
      ],
    },
  ],
  challenge,
};

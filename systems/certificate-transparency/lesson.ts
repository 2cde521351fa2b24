import {
  CORRECT,
  type Lesson,
  type Move,
  type RunSpec,
  type Slider,
  multipleChoice,
} from '../../framework/authoring/index.ts';
import { challenge } from './challenge.ts';
import { forge, lie, run } from './lesson-runs.ts';

const VICTIM = 'Tree that b0 sees';
const MONITOR = 'Tree that the monitor sees';
const ROOTS = 'Signed roots';

/** Returns a run in which the bank logs `count` certificates, and shows the last one to b0. */
const withCertificates = (count: number): Partial<RunSpec> => ({
  params: { browsers: 2, chaosMs: 1000 },
  edits: {
    clients: [
      {
        id: 'c0',
        settings: {},
        intents: Array.from({ length: count }, (_, i) => ({
          op: 'issue',
          browser: i === count - 1 ? 'b0' : 'b1',
        })),
      },
    ],
  },
});

const logSize: Slider = {
  label: 'Certificates in the log',
  stops: [4, 8, 16, 32, 64].map((count) => ({
    label: String(count),
    change: withCertificates(count),
  })),
  initial: 1,
  measure: {
    label: "Hashes in Ann's proof",
    read({ messages }) {
      const reply = messages.findLast(
        ({ type, to }) => type === 'getInclusion.reply' && to === 'b0',
      );
      return (reply!.content as { proof: readonly string[] }).proof.length;
    },
  },
};

const brokenPromise = [lie('forge-proof', 300), forge(320)];

/** The log shows the browser b0 a separate tree, while b0 cannot gossip. */
const split: readonly Move[] = [
  { do: 'partition', sides: [['b0'], ['b1', 'monitor']], atMs: 290 },
  lie('split', 300),
  forge(320),
  { do: 'request', intent: { op: 'issue', browser: 'b1' }, atMs: 340 },
];

/** In runs with a lie, the client c1 only tells the log to lie, and c2 is the attacker. */
const withLie = { c1: 'briber', c2: 'Eve', c3: 'shop' };

export const splitView: Lesson = {
  name: 'two-trees',
  title: 'Making forged certificates public',
  source: 'RFC 6962, §2.1, §5',
  text:
    'A certificate tells a browser that a key belongs to a website. Hundreds of authorities can ' +
    "issue one, and a single hacked authority lets Eve pose as Ann's bank without the bank ever " +
    'knowing. Certificate Transparency forces every certificate into a public log, without ' +
    'trusting that log.',
  run,
  names: { b0: 'Ann', b1: 'Bob', c0: 'bank', c1: 'Eve' },
  steps: [
    {
      name: 'cast',
      act: 'Visit the bank',
      panels: [VICTIM],
      cast: [
        { nodes: ['log'], text: 'A public list of certificates, which may only grow.' },
        { nodes: ['b0', 'b1'], text: 'Browsers. Each shows how many log entries it knows of.' },
        { nodes: ['monitor'], text: "Reads the whole log on the bank's behalf." },
        { nodes: ['c0'], text: 'A website with two certificates.' },
      ],
      windowMs: [0, 4.1],
      say:
        'The bank submits each certificate to the log, and gets a signed promise that it will be ' +
        "published soon. Ann's browser accepts a certificate only with such a promise.",
      highlight: [{ message: 'add' }, { message: 'add.reply' }, { message: 'visit' }],
    },
    {
      name: 'forge',
      formerNumber: 1,
      act: 'Forge a certificate',
      change: { moves: [forge(300)] },
      panels: [MONITOR],
      setup:
        "Eve has tricked an authority into certifying her key for the bank's name. She submits " +
        'that certificate to the log.',
      ask: multipleChoice("What happens when Ann visits Eve's site?", {
        'Ann is fooled, but the bank finds out': CORRECT,
        'The log has already refused Eve':
          "The log cannot know which key is the bank's. It publishes whatever an authority has " +
          'issued.',
        "Ann's browser spots the forgery":
          'The certificate and the promise both have valid signatures.',
      }),
      windowMs: [299, 950],
      say:
        'The log does not prevent the attack. But the monitor soon downloads the new entry, and ' +
        "sees a key that is not the bank's. The bank can have it revoked.",
      highlight: [
        { message: 'add' },
        { message: 'visit.reply' },
        { message: 'getEntries.reply', note: 'new entry' },
        { panel: MONITOR, ids: ['2-3'] },
      ],
    },
    {
      name: 'trust',
      act: "Take the log's word",
      change: { bug: 'CT4', moves: brokenPromise },
      names: withLie,
      panels: [MONITOR],
      setup:
        'Now Eve bribes the log. It signs the promise, but never publishes the certificate. ' +
        'Suppose that Ann later asks whether it is in the log, and believes the reply without ' +
        'checking.',
      windowMs: [299, 1300],
      say:
        'The log says yes. The monitor sees only genuine certificates, so the bank never learns ' +
        'of the attack. Ann needs a proof, and cannot download billions of certificates for it.',
      highlight: [
        { message: 'lie', note: 'hide it' },
        { message: 'visit.reply' },
        { message: 'getInclusion.reply', to: 'b0', note: 'yes, trust me' },
        { panel: MONITOR, note: 'no forgery in sight' },
      ],
      reason: 'neither found the certificate nor accused the log',
      violation: 'Ann accepted a forged certificate, and nobody will ever know.',
    },
    {
      name: 'proof',
      act: 'Ask an honest log for a proof',
      change: withCertificates(4),
      panels: [VICTIM],
      setup:
        'The log hashes its certificates in pairs, then those hashes in pairs, up to one hash: ' +
        'the root. This is a Merkle tree. The log signs the root. Ann has the last of four ' +
        'certificates.',
      ask: multipleChoice('What does she need in order to recompute the root?', {
        'The other three certificates': 'One hash can stand for the whole first pair.',
        'Nothing but her certificate': 'The root depends on all four certificates.',
        'Two hashes': CORRECT,
      }),
      windowMs: [400, 700],
      say:
        "She hashes her certificate with its neighbour's hash, and the result with the hash of " +
        'the other pair. If she gets the signed root, her certificate is in the tree. No one can ' +
        'find false hashes that fit.',
      highlight: [
        { message: 'getInclusion', from: 'b0' },
        { message: 'getInclusion.reply', to: 'b0', note: 'two hashes' },
        { panel: VICTIM, ids: ['0-2', '2-3'], note: 'the proof for the last certificate' },
      ],
    },
    {
      name: 'log-size',
      act: 'Let the log grow',
      panels: [VICTIM],
      slider: logSize,
      windowMs: [400, 900],
      setup: 'Ann asks for the proof of the newest certificate.',
      say:
        'A proof has one hash for each level of the tree, so doubling the log adds one hash. For ' +
        'a billion certificates, thirty hashes are enough.',
    },
    {
      name: 'check',
      act: 'Repeat the bribe, and let Ann check',
      change: { moves: brokenPromise },
      names: withLie,
      panels: [VICTIM],
      setup: 'Again the log leaves the forged certificate out. This time Ann checks the proof.',
      windowMs: [299, 1000],
      say:
        "The log can only send the proof of another certificate, which does not lead from Eve's " +
        'to the root. Ann holds a signed promise that the log cannot show it has kept.',
      highlight: [
        { message: 'visit.reply' },
        { message: 'getInclusion.reply', to: 'b0', note: 'a proof that fails' },
        { node: 'b0' },
      ],
    },
    {
      name: 'erase',
      act: 'Publish the forgery, and then erase it',
      panels: [VICTIM, ROOTS],
      names: { c2: 'briber' },
      change: {
        moves: [
          {
            do: 'partition',
            sides: [
              ['b1', 'monitor'],
              ['log', 'b0'],
            ],
            atMs: 290,
          },
          forge(300),
          lie('replace', 1000),
        ],
      },
      setup:
        "The log really adds Eve's certificate, and Ann verifies that. Before the monitor can " +
        'look, the log overwrites it, adds another entry, and signs the new root.',
      ask: multipleChoice('What can Ann find out?', {
        'Nothing, since roots change all the time':
          'They do, but she accepts a new root only with a proof that links it to her old one.',
        'That the old tree is not part of the new one': CORRECT,
        'Only something if she downloads the log':
          'A few hashes are enough, as in the proof for a certificate.',
      }),
      windowMs: [999, 1300],
      say:
        'For each new root, Ann demands a consistency proof: a few hashes from which she can ' +
        'compute both her old root and the new one. It exists only if the log has done nothing ' +
        'but add entries.',
      highlight: [
        { message: 'getConsistency', from: 'b0' },
        { message: 'getConsistency.reply', to: 'b0', note: 'a proof that fails' },
        { panel: VICTIM, ids: ['2-3'], note: 'this entry was the forgery' },
      ],
    },
    {
      name: 'own-tree',
      formerNumber: 2,
      act: 'Show Ann a tree of her own',
      change: { moves: split },
      names: withLie,
      panels: [VICTIM, MONITOR],
      setup:
        'The log tries once more. It keeps two trees, and puts the forgery only in the one that ' +
        'it shows to Ann. She cannot reach Bob or the monitor.',
      ask: multipleChoice("Which of Ann's checks fails?", {
        'The proof for the certificate': 'The certificate really is in her tree.',
        'The proof that the tree only grew': 'Her tree does only grow. So does the other one.',
        'Neither of them': CORRECT,
      }),
      windowMs: [299, 1300],
      say:
        'Each tree is flawless in itself, so every proof is valid. But the two roots differ, and ' +
        'the log has signed both.',
      highlight: [
        { message: 'getInclusion.reply', to: 'b0', note: 'valid proof' },
        { panel: VICTIM, ids: ['2-3'] },
        { panel: MONITOR, note: 'no forgery, and another root' },
      ],
    },
    {
      name: 'gossip',
      formerNumber: 3,
      act: 'Let Ann talk to the others',
      change: { moves: [...split, { do: 'heal', atMs: 1300 }] },
      names: withLie,
      panels: [ROOTS],
      setup:
        'Browsers and monitors pass on the signed roots that they have seen. This is called ' +
        'gossip.',
      ask: multipleChoice('What can the log do when the two roots meet?', {
        'Nothing that hides its lie': CORRECT,
        'Prove that one tree grew from the other':
          'They differ in an entry that both have, so no such proof exists.',
        'Say that Ann made her root up': "It carries the log's own signature.",
      }),
      windowMs: [1299, 2200],
      askAtMs: 1300.1,
      say:
        'No consistency proof can link the two signed roots, so anyone can see that the log ' +
        'lied. To get away with it, the log would have to keep Ann apart from everyone else ' +
        'forever.',
      highlight: [
        { message: 'gossip', from: 'b0', note: 'both roots' },
        { panel: ROOTS, ids: ['b0', 'monitor'], note: 'both signed by the log' },
      ],
    },
  ],
  challenge,
};

import type { Challenge, Intent, Lesson, RunSpec } from '../../harness/index.ts';
import { completeImages } from './invariants.ts';
import { publish, start } from './workload.ts';

function runOf(...intents: Intent[]): RunSpec {
  return {
    scenario: 'lambda/quiet',
    seed: '1',
    params: { workers: 2, caches: 5, chaosMs: 1500 },
    edits: { clients: [{ id: 'c0', settings: {}, intents }] },
  };
}

const PANEL = 'Where chunks came from';

const challenge: Challenge = {
  title: 'Publish an image without its chunks',
  text:
    'The origin stores chunks in generations called roots, and starts a new root every 400 ms. ' +
    'This buggy publisher never uploads a chunk twice, even if the root has changed. Make it ' +
    "save a manifest in a root that lacks the image's chunks.",
  run: runOf(publish(0)),
  bug: 'LB2',
  goal: { check: completeImages.name },
  maxMoves: 3,
  hints: [
    'The chunks must go to root 1, and the manifest to root 2.',
    'Step until the uploads are in flight. Then pause the publisher until the origin has ' +
      'started a new root.',
  ],
  diff: {
    file: 'systems/lambda/publisher.ts',
    correct: '[...new Set(names)]',
    buggy: '[...new Set(names)].filter((name) => !this.uploaded.has(name))',
  },
  solution: [
    { do: 'pause', node: 'publisher', atMs: 2.2 },
    { do: 'resume', node: 'publisher', atMs: 450 },
  ],
  debrief:
    'The chunks are in root 1, but the manifest is in root 2. No manifest in root 1 refers to ' +
    'the chunks, so they will be deleted with that root. A correct publisher uploads them ' +
    'again to the new root.',
};

export const coldStart: Lesson = {
  name: 'cold-start',
  title: 'Starting an image that no worker has',
  source: 'Lambda (ATC 2023)',
  text:
    'A function must start within milliseconds, on any worker. Its image is therefore split into ' +
    'chunks, which workers load on demand through two tiers of caches.',
  run: runOf(publish(0), start(0, 0), start(0, 1, 100), publish(1, 50), start(1, 1)),
  steps: [
    {
      act: 'Publish an image and start it on w0',
      ask: {
        question:
          'Worker w0 fetches each chunk from the origin. How does it store the chunk in the ' +
          'cache servers that all workers of the zone share?',
        options: [
          'As one full copy on one server',
          'As five full copies',
          'As five stripes, each a quarter of the chunk in size',
        ],
        answer: 'As five stripes, each a quarter of the chunk in size',
      },
      windowMs: [0, 100],
      say:
        'Four stripes hold a quarter of the chunk each, and the fifth is their parity. Any ' +
        'four stripes are enough to restore the chunk, and all five need only 25% more memory ' +
        'than one copy.',
      highlight: [
        { message: 'putStripe', note: 'stripe' },
        { panel: PANEL, ids: ['w0'], note: 'w0 got all five chunks from the origin' },
      ],
    },
    {
      act: 'Pause a cache server, and start the image on w1',
      change: { moves: [{ do: 'pause', node: 'z1', atMs: 150 }] },
      ask: {
        question:
          'Cache server z1 has a stripe of every chunk, but does not reply. ' +
          'What does worker w1 do?',
        options: [
          'w1 waits for a timeout',
          'w1 fetches the chunks from the origin',
          'w1 uses the stripes of the other four servers',
        ],
        answer: 'w1 uses the stripes of the other four servers',
      },
      windowMs: [149, 200],
      say:
        'w1 asks all five cache servers at once, and uses the first four replies. It never has ' +
        'to decide whether z1 is slow or dead, and no read is delayed.',
      highlight: [
        { message: 'getStripe.reply' },
        { node: 'z1', note: 'no reply' },
        { panel: PANEL, ids: ['w1'], note: "w1 got all five chunks from the zone's cache servers" },
      ],
    },
    {
      act: "Publish and start another customer's image",
      ask: {
        question:
          "Three of the second image's five chunks are identical to chunks of the first image. " +
          'How many chunks does the publisher upload?',
        options: ['Five, because each customer has different keys', 'Two'],
        answer: 'Two',
      },
      windowMs: [210, 300],
      say:
        "A chunk's encryption key is derived from its content, so identical chunks have " +
        'identical ciphertexts and names. The origin stores the three shared chunks only once, ' +
        'and w1 already has them in its own cache.',
      highlight: [
        { message: 'findMissing.reply' },
        {
          panel: PANEL,
          ids: ['w1'],
          note: 'second image: w1 had 3 chunks cached, and got 2 from the origin',
        },
      ],
    },
  ],
  challenge,
};

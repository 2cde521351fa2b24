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
    'This publisher never uploads a chunk twice, even if the active root has changed. The root ' +
    'changes every 400 ms. Make it save a manifest in a root that lacks the chunks.',
  run: runOf(publish(0)),
  bug: 'LB2',
  goal: { check: completeImages.name },
  maxMoves: 3,
  hints: [
    'The chunks must go to root 1, and the manifest to root 2.',
    'Step until the uploads are in flight. Then pause the publisher until the root has changed.',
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
    'The chunks are in root 1, where no manifest refers ' +
    'to them, so they will be deleted with it. ' +
    'Only a chunk in the active root counts as uploaded.',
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
        question: 'w0 gets each chunk from the origin. How does it store the chunk in the zone?',
        options: ['As a copy on one server', 'As five copies', 'As five stripes of a quarter each'],
        answer: 'As five stripes of a quarter each',
      },
      windowMs: [0, 100],
      say:
        'Four stripes hold the data, and the fifth is their parity. Any four of them restore the ' +
        'chunk, at a cost of 25% more memory.',
      highlight: [
        { message: 'putStripe', note: 'stripe' },
        { panel: PANEL, ids: ['w0'], note: 'w0 got all five chunks from the origin' },
      ],
    },
    {
      act: 'Pause a cache server, and start the image on w1',
      change: { moves: [{ do: 'pause', node: 'z1', atMs: 150 }] },
      ask: {
        question: 'z1 has a stripe of every chunk, but does not reply. What does w1 do?',
        options: ['It waits for a timeout', 'It asks the origin', 'It uses the other four stripes'],
        answer: 'It uses the other four stripes',
      },
      windowMs: [149, 200],
      say:
        'w1 asks all five servers at once and uses the first ' +
        'four replies. It never has to decide ' +
        'whether z1 is slow or dead, and no read is delayed.',
      highlight: [
        { message: 'getStripe.reply' },
        { node: 'z1', note: 'no reply' },
        { panel: PANEL, ids: ['w1'], note: 'w1 got all five chunks from the zone' },
      ],
    },
    {
      act: "Publish and start another customer's image",
      ask: {
        question: 'Three of its five chunks equal those of the first image. How many are uploaded?',
        options: ['Five, because each customer has different keys', 'Two'],
        answer: 'Two',
      },
      windowMs: [210, 300],
      say:
        "A chunk's key is derived from its content, so equal chunks have equal ciphertexts and " +
        'names. The origin stores them once, and w1 already has them in its own cache.',
      highlight: [
        { message: 'findMissing.reply' },
        {
          panel: PANEL,
          ids: ['w1'],
          note: 'second image: 3 from its own cache, 2 from the origin',
        },
      ],
    },
  ],
  challenge,
};

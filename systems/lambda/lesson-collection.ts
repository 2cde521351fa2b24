import {
  CORRECT,
  type Lesson,
  type Move,
  multipleChoice,
} from '../../framework/authoring/index.ts';
import { runOf } from './lesson-runs.ts';
import { publish, start } from './workload.ts';

const ROOTS = 'Roots';
const panels = [ROOTS];

const crashWhileCopying: readonly Move[] = [
  { do: 'crash', node: 'origin', atMs: 412 },
  { do: 'restart', node: 'origin', atMs: 450 },
];

export const collection: Lesson = {
  name: 'interrupted-collection',
  title: 'Deleting chunks that many images share',
  source: 'Lambda §3.4',
  text:
    "AWS Lambda stores each function's files, its image, as chunks, and millions of images share " +
    'chunks. Unused chunks must be deleted some day. Counting the users of each chunk is risky, ' +
    "because one wrong count destroys a customer's code. Lambda instead moves what is in use, " +
    'and discards the rest.',
  run: { ...runOf(publish(0)), params: { workers: 2, caches: 5, chaosMs: 2500 } },
  names: {
    c0: 'Ann',
    image0: 'photos',
    image1: 'invoices',
    owner: 'Bob',
    app0: 'photos',
    runtime: 'Python',
  },
  steps: [
    {
      name: 'cast',
      act: 'Publish an image',
      panels,
      cast: [
        { nodes: ['origin'], text: 'Stores the chunks, in generations that are called roots.' },
        {
          nodes: ['publisher'],
          text: "Uploads an image's chunks, and then their list: the manifest.",
        },
        { nodes: ['w0', 'w1'], text: 'Workers. They read chunks to run functions.' },
        { nodes: ['z0', 'z1', 'z2', 'z3', 'z4'], text: 'Caches, which play no part here.' },
        { nodes: ['c0'], text: 'A customer.' },
      ],
      windowMs: [0, 5],
      say: 'Ann publishes the image "photos". New data always goes to the one active root.',
      highlight: [
        { message: 'upload', note: 'five chunks' },
        { message: 'saveManifest' },
        { panel: ROOTS, ids: ['root 1'] },
      ],
    },
    {
      name: 'new-root',
      act: 'Start a new root',
      panels,
      setup: 'At regular intervals, the origin retires the active root and starts an empty one.',
      windowMs: [399, 500],
      say:
        'The origin copies each image that is still wanted to root 2: first its chunks, then its ' +
        'manifest. Chunks that no image lists stay behind. Root 1 will later expire, and then be ' +
        'deleted as a whole.',
      highlight: [
        { node: 'origin', note: 'copied photos' },
        { panel: ROOTS, ids: ['root 1', 'root 2'], note: 'both have the image' },
      ],
    },
    {
      name: 'delete',
      act: 'Delete an image that shares chunks',
      panels,
      change: { scenario: 'lambda/deleted-image', params: { workers: 2, caches: 5 }, edits: {} },
      setup:
        'Bob has published "invoices", which has two chunks of its own and shares three with ' +
        '"photos". Now he deletes it, which removes only its manifest.',
      ask: multipleChoice('Which of its chunks does the next root get?', {
        'None of the five': '"photos" still needs three of them.',
        'The three shared ones': CORRECT,
        'All five': 'No manifest lists the other two, so nothing copies them.',
      }),
      windowMs: [600, 900],
      say:
        'The origin copies what "photos" lists, and never asks who else used it. Bob\'s own ' +
        'chunks stay behind in the old roots, and disappear with them.',
      highlight: [
        { message: 'deleteImage' },
        { panel: ROOTS, ids: ['root 3'], note: 'only "photos" was copied' },
      ],
    },
    {
      name: 'crash',
      act: 'Crash the origin while it copies',
      panels,
      change: { moves: crashWhileCopying },
      setup: 'The origin has copied two of the five chunks when it crashes. Then it restarts.',
      ask: multipleChoice('How does it know that the image is incomplete in root 2?', {
        'It has logged its progress':
          'It needs no log, because the roots themselves show what is left.',
        'It counts the chunks in root 2':
          'Images share chunks, so a count says nothing about one image.',
        'Root 2 lacks the manifest': CORRECT,
      }),
      windowMs: [399, 500],
      askAtMs: 413,
      say:
        'The manifest is copied last, so an image is either complete in root 2 or still read ' +
        'from root 1. After the restart, the origin compares the two roots and continues.',
      highlight: [{ panel: ROOTS, ids: ['root 2'], note: 'complete after the restart' }],
    },
    {
      name: 'unused',
      act: 'Use an origin that forgets to continue',
      panels,
      change: { bug: 'LB8', moves: crashWhileCopying },
      setup:
        'Suppose that a bug keeps the origin from continuing after the crash. No function uses ' +
        'the image for a while.',
      windowMs: [500, 1800],
      say:
        'The image was never copied, and is deleted with root 1. Deletion cannot be undone, so ' +
        'Lambda wants a warning of such bugs before it deletes anything.',
      highlight: [
        { node: 'origin', note: 'deleted root 1' },
        { panel: ROOTS, note: 'no root has the image' },
      ],
      reason: 'the only copy of image0',
      violation: "The only copy of Ann's image was deleted.",
    },
    {
      name: 'late-read',
      act: 'Repeat the bug, and start the function',
      panels,
      change: {
        bug: 'LB8',
        moves: crashWhileCopying,
        edits: runOf(publish(0), start(0, 0, 1000)).edits,
      },
      setup:
        'Root 1 has expired, but is not deleted yet. Now w0 needs a chunk that only root 1 has.',
      ask: multipleChoice('What does the origin do?', {
        'It serves the read, and raises an alarm': CORRECT,
        'It rejects the read': "That would break Ann's function although the data still exists.",
        'It serves the read, and nothing more': 'Root 1 would then be deleted as before.',
      }),
      windowMs: [500, 1800],
      say:
        'No function should need an expired root, so a read is evidence of an incomplete copy. ' +
        'The alarm stops deletions until an operator has looked. It is only a safety net: it ' +
        'needs a read to come in time.',
      highlight: [
        { message: 'getChunk.reply', note: 'from root 1' },
        { panel: ROOTS, ids: ['root 1'], note: 'kept because of the alarm' },
      ],
    },
  ],
};

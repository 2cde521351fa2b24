import {
  CORRECT,
  type Lesson,
  type Move,
  type RunSpec,
  type Slider,
  multipleChoice,
} from '../../framework/authoring/index.ts';
import { challenge } from './challenge.ts';
import { runOf } from './lesson-runs.ts';
import { BASE_CHUNKS, publish, start } from './workload.ts';

const CHUNKS = 'Chunks';
const SOURCES = 'Where chunks came from';
const panels = [CHUNKS, SOURCES];

const pauseCache: readonly Move[] = [{ do: 'pause', node: 'z1', atMs: 150 }];

/** Returns the data file's size in an image of `chunks` distinct chunks. One chunk repeats. */
const dataChunksOf = (chunks: number): number => chunks - BASE_CHUNKS + 1;

/** The function reads six chunks of an image that has 50. */
const largeImage: Partial<RunSpec> = {
  ...runOf(publish(0), start(0, 0)),
  params: {
    workers: 2,
    caches: 5,
    chaosMs: 300,
    rotateMs: 5000,
    dataChunks: dataChunksOf(50),
    reads: 6,
  },
};

const imageSize: Slider = {
  label: "Chunks loaded, of the image's total",
  stops: ['LB9', undefined].flatMap((bug) =>
    [10, 25, 50].map((chunks) => ({
      label: `${bug === undefined ? 6 : 'all'} of ${chunks}`,
      change: { bug, params: { dataChunks: dataChunksOf(chunks) } },
    })),
  ),
  initial: 5,
  measure: {
    label: 'Time until the function has run',
    unit: 'ms',
    read: ({ operations: [, call] }) => call!.untilMs! - call!.fromMs,
  },
};

const names = {
  c0: 'Ann',
  image0: 'photos',
  image1: 'invoices',
  app0: 'photos',
  app1: 'invoices',
  data0: 'data',
  runtime: 'Python',
};
/** The contents of the small images' chunks, by the chunks' hashes. */
const chunkNames = {
  chunk1: 'photos 0',
  chunk3: 'photos 1',
  chunk5: 'Python 0',
  chunk7: 'Python 1',
  chunk9: 'Python 2',
  chunk12: 'invoices 0',
  chunk14: 'invoices 1',
};

export const coldStart: Lesson = {
  name: 'cold-start',
  title: 'Starting a program that no machine has yet',
  source: 'Lambda §2 to §4',
  text:
    'Ann uploads a function that resizes photos, and AWS Lambda runs it whenever a request ' +
    'arrives. The function comes as an image: all files that it needs, up to 10 GB. When traffic ' +
    'surges, thousands of machines that have never seen this image must start it within a ' +
    'fraction of a second.',
  run: runOf(publish(0), start(0, 0), start(0, 1, 100), publish(1, 50), start(1, 1)),
  names,
  steps: [
    {
      name: 'cast',
      act: 'Publish an image',
      panels: [CHUNKS],
      names: chunkNames,
      cast: [
        {
          nodes: ['publisher'],
          text: 'Cuts an image into pieces, called chunks, and encrypts them.',
        },
        { nodes: ['origin'], text: 'Stores all chunks safely, but is slow.' },
        { nodes: ['w0', 'w1'], text: 'Workers. They run functions.' },
        {
          nodes: ['z0', 'z1', 'z2', 'z3', 'z4'],
          text: 'Fast cache servers that the workers share.',
        },
        { nodes: ['c0'], text: 'A customer.' },
      ],
      windowMs: [0, 3.9],
      say:
        "This small image has two chunks of Ann's code and three of Python. The publisher " +
        "uploads them, and then a manifest: the list of the image's chunks.",
      highlight: [
        { message: 'submit' },
        { message: 'upload', note: 'five chunks' },
        { message: 'saveManifest' },
        { panel: CHUNKS, ids: ['origin'] },
      ],
    },
    {
      name: 'download',
      act: 'Download a large image, and then start it',
      panels: [CHUNKS],
      change: { ...largeImage, bug: 'LB9' },
      setup:
        'Try the obvious design on a larger image. It has 50 chunks, and the function will read ' +
        'six of them.',
      windowMs: [4, 700],
      say:
        'w0 loads all 50 chunks before the function can start, and 44 of them are never used. ' +
        'Real images are like this: they are full of libraries and tools that a run does not ' +
        'touch.',
      highlight: [
        { message: 'getChunk.reply', note: '50 chunks' },
        { panel: CHUNKS, ids: ['w0'] },
      ],
    },
    {
      name: 'large-image',
      act: 'Start the same image on Lambda',
      panels,
      change: largeImage,
      setup: 'Lambda starts the function as soon as w0 has the manifest.',
      ask: multipleChoice('How does w0 know which chunks to load?', {
        'Ann lists them when she publishes':
          'What a function reads depends on its request, so no list would be right.',
        'It waits until the function reads one': CORRECT,
        'It loads the start of the image':
          'The files that a function needs can be anywhere in the image.',
      }),
      windowMs: [4, 100],
      say:
        'The function sees an ordinary disk. When it reads a part that w0 lacks, the read waits ' +
        'while w0 fetches that one chunk.',
      highlight: [
        { message: 'getManifest.reply' },
        { message: 'getChunk.reply', note: 'six chunks' },
        { panel: SOURCES, ids: ['w0'], note: 'six of 50' },
      ],
    },
    {
      name: 'image-size',
      act: 'Change the size of the image',
      panels: [SOURCES],
      change: largeImage,
      setup:
        'The function reads six chunks. In the first three runs, w0 downloads the whole image.',
      slider: imageSize,
      windowMs: [4, 700],
      say:
        'With a download, every chunk of the image delays the start. With loading on demand, ' +
        'only the chunks that are read matter, so a large image starts as quickly as a small one.',
    },
    {
      name: 'stripes',
      formerNumber: 1,
      act: 'Start the small image on w0',
      panels,
      names: chunkNames,
      setup:
        'If thousands of workers all asked the origin, it would be overwhelmed. So w0 passes ' +
        'each chunk that it fetches on to the cache servers. Their memory is scarce, and any of ' +
        'them may be slow.',
      ask: multipleChoice('How does w0 store a chunk there?', {
        'One whole copy, on one server':
          'Every read of the chunk would then depend on that one server.',
        'Five whole copies, one per server':
          'That would be fast, but would take five times the memory.',
        'Five pieces, each a quarter of its size': CORRECT,
      }),
      windowMs: [0, 100],
      say:
        'The pieces are called stripes. Four hold a quarter of the chunk each. The fifth is ' +
        'their parity, from which any one missing quarter can be computed. This costs only 25% ' +
        'more than one copy.',
      highlight: [
        { message: 'putStripe', note: 'stripe' },
        { panel: SOURCES, ids: ['w0'], note: 'the first start needs the origin' },
      ],
    },
    {
      name: 'all-five',
      act: 'Wait for every cache server',
      panels: [SOURCES],
      names: chunkNames,
      change: { bug: 'LB3', moves: pauseCache },
      setup:
        'Now w1 starts the same image, while the cache server z1 hangs. Suppose that w1 waits ' +
        'for all five replies, or for a timeout.',
      windowMs: [149, 466],
      say:
        'Each chunk waits for the timeout, so the start takes about 250 ms. A real start reads ' +
        'hundreds of chunks from many servers, so it would almost always meet a slow one.',
      highlight: [
        { message: 'getStripe', from: 'w1', to: 'z1', note: 'no reply' },
        { node: 'w1', note: 'waited for every chunk' },
      ],
    },
    {
      name: 'paused-cache',
      formerNumber: 2,
      act: 'Repeat that start on Lambda',
      panels: [SOURCES],
      names: chunkNames,
      change: { moves: pauseCache },
      setup: 'Again, z1 has a stripe of every chunk, but does not reply.',
      ask: multipleChoice('What does w1 do?', {
        'It uses the other four stripes': CORRECT,
        'It fetches the chunks from the origin':
          'One slow cache server would then send all workers to the origin.',
        'It asks z1 again': 'A retry comes only after a timeout, which is the delay to avoid.',
      }),
      windowMs: [149, 200],
      askAtMs: 150.1,
      say:
        'w1 asks all five servers at once, and rebuilds the chunk from the first four replies. ' +
        'It never has to decide whether z1 is slow or dead. The start takes 7 ms.',
      highlight: [
        { message: 'getStripe.reply' },
        { node: 'z1', note: 'no reply' },
        { panel: SOURCES, ids: ['w1'], note: 'no chunk from the origin' },
      ],
    },
    {
      name: 'second-image',
      formerNumber: 3,
      act: 'Publish and start another image',
      panels: [CHUNKS],
      names: chunkNames,
      setup:
        'A function for invoices has two chunks of its own, and the same three of Python. Every ' +
        'chunk is encrypted, and with a different key per image, equal chunks would look ' +
        'different.',
      ask: multipleChoice(
        "Lambda still stores Python only once. How does it choose a chunk's key?",
        {
          'One key for all customers': "Any worker could then decrypt every customer's code.",
          'From a hash of the chunk itself': CORRECT,
          'At random, and the origin compares the contents':
            'The origin and the caches never see a decrypted chunk.',
        },
      ),
      windowMs: [210, 300],
      say:
        'This is convergent encryption. Equal chunks get equal keys, and so look equal when ' +
        "encrypted. The manifest holds the keys, locked with the customer's own key. Only two " +
        'chunks are uploaded, and w1 already has the other three.',
      highlight: [
        { message: 'findMissing' },
        { message: 'findMissing.reply' },
        { panel: CHUNKS, ids: ['origin'], note: 'two images in seven chunks' },
      ],
    },
  ],
  challenge,
};

/** Clients publish images and start functions. A function reads all or part of its image. */
import { z } from 'zod';
import {
  callTask,
  type Check,
  drawClients,
  type Intent,
  type Job,
  jobClient,
  type JobOutcome,
  loadOfClient,
  type TaskMonitor,
  type Workload,
  remainingIntents,
} from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import type { Image, LambdaWorker } from './contract.ts';
import { flatten } from './publisher.ts';
import { sleepUntil, startField } from '../../framework/definitions/define/follow-faults.ts';

export interface ImageLoad {
  readonly clients: number;
  readonly operations: number;
  readonly thinkMs: number;
  readonly images: number;
  readonly workers: number;
  readonly handler: HandlerName;
  readonly dataChunks: number;
  readonly reads: number;
}

const HANDLER_NAMES = ['echo', 'throwing', 'unserializable', 'nondeterministic'] as const;
type HandlerName = (typeof HANDLER_NAMES)[number];

/**
 * A request to publish or start an image. The job's `seed` field holds the image's number, and
 * `handler` names the code that the function runs (default: `echo`). `dataChunks` is the size of
 * the image's data file (default: 0), and `positions` lists the chunks to read (default: all).
 */
export interface ImageJob extends Job {
  readonly handler?: HandlerName;
  readonly dataChunks?: number;
  readonly positions?: readonly number[];
}

/** The customer code that a function can run, by name. Each handler gets the image's chunks. */
const handlers: Readonly<Record<HandlerName, (chunks: string[], random: () => number) => unknown>> =
  {
    echo: (chunks) => chunks,
    throwing() {
      throw new RangeError('the input has a malformed record');
    },
    unserializable: () => () => 0,
    nondeterministic: (_, random) => random(),
  };

const taskOf = ({ id }: Job): string => `${id}/handler`;

function callHandler(job: ImageJob, chunks: string[], random: () => number): JobOutcome {
  return callTask(taskOf(job), () => handlers[job.handler ?? 'echo'](chunks, random));
}

export const READS_CHECK = 'functions read the published bytes';
/**
 * The crash point after a function has run, but before its worker replies. After a crash there, the
 * client's retry runs the function again.
 */
export const BEFORE_REPLY = 'function:before-reply';
const NOT_PUBLISHED = 'the image is not published';

/** The number of chunks of an image without a data file. */
export const BASE_CHUNKS = 5;

/**
 * Returns test image number `n`. It has two chunks of its own, and three that all images share.
 * @param dataChunks the size of an additional file, whose first and last chunks are equal
 */
export function imageOf(n: number, dataChunks: number = 0): Image {
  const data = Array.from(
    { length: dataChunks },
    (_, i) => `data${n} ${i % (dataChunks - 1) || 0}`,
  );
  const files = [
    { path: '/lib/runtime', chunks: ['runtime 0', 'runtime 1', 'runtime 2'] },
    { path: '/app/main', chunks: [`app${n} 0`, `app${n} 1`] },
    ...(dataChunks === 0 ? [] : [{ path: '/etc/data', chunks: data }]),
  ];
  return { name: `image${n}`, files };
}

export function publish(image: number, thinkMs = 0): Intent {
  return { op: 'publish', image, worker: 0, thinkMs };
}

export function start(image: number, worker: number, thinkMs = 0): Intent {
  return { op: 'start', image, worker, thinkMs };
}

/**
 * Runs one function invocation. It reads chunks of its image, pausing for `pauseMs` after each
 * read, and then passes them to its handler. It reads a whole image in order, and a list of
 * positions two at a time.
 */
export async function runFunction(
  env: Env,
  worker: LambdaWorker,
  job: ImageJob,
  pauseMs: number,
  monitor: TaskMonitor,
): Promise<JobOutcome> {
  const device = await worker.open(imageOf(job.seed).name);
  if (device === undefined) return { error: NOT_PUBLISHED };
  const chunks = [];
  const positions = [...(job.positions ?? Array.from({ length: device.length }, (_, i) => i))];
  while (positions.length > 0) {
    const batch = positions.splice(0, job.positions === undefined ? 1 : 2);
    const results = await Promise.all(batch.map((position) => device.read(position)));
    for (const [i, chunk] of results.entries()) {
      if (chunk === undefined) return { error: `chunk ${batch[i]} cannot be read` };
      chunks.push(chunk);
    }
    if (pauseMs > 0) await env.sleep(pauseMs);
  }
  const outcome = callHandler(job, chunks, () => env.random.uint32());
  monitor.record({ name: taskOf(job), node: env.id, parents: [] }, chunks, outcome);
  env.point(BEFORE_REPLY);
  return outcome;
}

function describeOutcome(outcome: JobOutcome): string {
  return JSON.stringify('error' in outcome ? outcome.error : outcome.value);
}

const publishedBytes: Check = {
  name: READS_CHECK,
  description: 'A function that starts after its image was published reads exactly that image.',
  judge({ history }) {
    const finished = history.filter(({ status }) => status === 'ok');
    const publications = finished.filter(({ input }) => (input as Job).program === 'publish');
    for (const { client, input, output, invoked, event } of finished) {
      const job = input as ImageJob;
      const { program, seed: image } = job;
      if (program !== 'start' || job.handler === 'nondeterministic') continue;
      const outcome = output as JobOutcome;
      const wasPublished = publications.some(
        (line) => (line.input as Job).seed === image && line.completed! < invoked,
      );
      if ('error' in outcome && outcome.error === NOT_PUBLISHED && !wasPublished) continue;
      const device = flatten(imageOf(image, job.dataChunks));
      const chunks = job.positions?.map((position) => device[position]!) ?? device;
      // If the handler ran, expect its result for the correct chunks. If the function failed
      // earlier, report the image's chunks as the expected result.
      const { error } = outcome as { readonly error?: unknown };
      const hasRun = typeof error !== 'string' || error.startsWith(`task ${taskOf(job)} `);
      const expected = describeOutcome(
        hasRun ? callHandler(job, chunks, () => 0) : { value: chunks },
      );
      const actual = describeOutcome(outcome);
      if (actual === expected) continue;
      const message =
        `${client} started a function from image${image}, ` +
        `which returned ${actual} instead of ${expected}`;
      const kind = 'error' in outcome ? 'unreadable image' : 'wrong bytes';
      return { verdict: 'violation', class: 'safety', message, kind, event };
    }
    return undefined;
  },
};

const intent = z.strictObject({
  op: z.enum(['publish', 'start']),
  image: z.int().min(0),
  worker: z.int().min(0),
  thinkMs: z.number().min(0),
  atMs: startField,
});

/**
 * The workload that publishes images and starts functions. It reuses the `Job` request of the
 * generic job workload, and passes the image's number in the `seed` field.
 */
export const imageWorkload: Workload<ImageLoad, undefined> = {
  params: {
    clients: z.int().min(1).max(1000).default(5).describe('number of clients'),
    operations: z.int().min(1).default(20).describe('number of operations per client'),
    thinkMs: z.int().min(0).default(120).describe('longest pause before an operation, in ms'),
    images: z.int().min(1).max(100).default(6).describe('number of images'),
    workers: z.int().min(1).max(1000).default(3).describe('number of workers'),
    handler: z
      .enum(HANDLER_NAMES)
      .default('echo')
      .describe('handler that each function runs after it has read its image'),
    dataChunks: z
      .int()
      .min(0)
      .max(1000)
      .default(0)
      .describe('number of chunks in an additional file of each image'),
    reads: z
      .int()
      .min(0)
      .max(1000)
      .default(0)
      .describe('number of random chunks that a function reads; 0 reads the whole image'),
  },
  checks: [publishedBytes],
  drawClients: (stream, params, needs) =>
    drawClients(stream, params.clients, (random, i) => {
      const { operations, thinkMs } = loadOfClient({ ...params, keys: 1 }, i, needs);
      return Array.from({ length: operations }, (_, n) => {
        const [image, pauseMs] = [random.below(params.images), random.between(0, thinkMs)];
        if (n === 0 || random.chance(1, 5)) return publish(image, pauseMs);
        return start(image, random.below(params.workers), pauseMs);
      });
    }),
  addClient(t, client) {
    const intents = t.intentsOf(client, intent);
    t.addClient(client.id, async (env) => {
      for (const [i, { op, image, worker, thinkMs, atMs }] of remainingIntents(intents)) {
        await env.sleep(thinkMs);
        await sleepUntil(env, atMs);
        // Wrap the index, because shrinking a failing run may have removed the planned worker.
        const node = op === 'publish' ? 'publisher' : `w${worker % t.params.workers}`;
        const { handler, dataChunks, reads } = t.params;
        const drawPosition = (): number => env.random.below(BASE_CHUNKS + dataChunks);
        const job: ImageJob = {
          id: `${client.id}.${i}`,
          program: op,
          seed: image,
          width: 1,
          ...(handler !== 'echo' && { handler }),
          ...(dataChunks > 0 && { dataChunks }),
          ...(reads > 0 &&
            op === 'start' && { positions: Array.from({ length: reads }, drawPosition) }),
        };
        const label = `${op} image${image}`;
        const outcome = await t.record(env, job, () => jobClient(env, node)(job), undefined, label);
        if (op === 'start' && 'value' in outcome) t.count('functions started');
        if ('error' in outcome && outcome.error !== NOT_PUBLISHED) t.count('failed jobs');
      }
    });
  },
  // No final reads are needed, because `completeImages` checks each image when it is published.
  audit: () => Promise.resolve(),
  minimumActivity: ({ clients, operations }) => ({ operations: clients * operations }),
};

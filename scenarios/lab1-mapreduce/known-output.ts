/**
 * Runs the lab's applications on an input whose results are written down here. The other scenarios
 * compare a job with a sequential run, which shares any bug of an application or of its records.
 */
import { z } from 'zod';
import { phaseFields } from '../../framework/definitions/define/phases.ts';
import { defineScenario, type Scenario } from '../../framework/definitions/define/scenario.ts';
import { grep, invertedIndex, sort, wordCount, type Application } from '../../mapreduce/index.ts';
import { drawJobChaos } from './chaos-plan.ts';
import { outputsAreWrittenOnce } from './checks.ts';
import { Cluster, mapReduceLayers } from './cluster.ts';
import { throughJobPhases } from './job-phases.ts';

/** A word with a combining accent. */
const CAFE = 'cafe\u0301';

/** The input splits. The file `b` has two, and they come before that of `a`. */
const INPUT = [
  { file: 'b', text: '\uFEFFfox dog\r\nbad fox\r\n\r\nfox dog\r\n' },
  { file: 'b', text: `fox dog\nOwl 7 ${CAFE}\nugly\n` },
  { file: 'a', text: 'bad\nfox-fox\nbad dog\ndog' },
  { file: 'empty', text: '' },
];

/** Counts words, but throws on the lines with `bad`, and on the first and the last key (§4.6). */
const fragile: Application = {
  map(file, content) {
    if (content.includes('bad')) throw new Error('a bad line');
    return wordCount.map(file, content);
  },
  reduce(key, values) {
    if (key === 'Owl' || key === 'ugly') throw new Error('a bad key');
    return wordCount.reduce(key, values);
  },
};

interface Job {
  readonly name: string;
  readonly application: Application;
  /** The expected lines, in sorted order. */
  readonly output: readonly string[];
}

const JOBS: readonly Job[] = [
  {
    name: 'word count with bad records',
    application: fragile,
    output: [`${CAFE} 1`, 'dog 4', 'fox 5'],
  },
  {
    name: 'word count',
    application: wordCount,
    output: ['Owl 1', 'bad 3', `${CAFE} 1`, 'dog 5', 'fox 6', 'ugly 1'],
  },
  {
    name: 'inverted index',
    application: invertedIndex,
    output: ['Owl 1 b', 'bad 2 a,b', `${CAFE} 1 b`, 'dog 2 a,b', 'fox 2 a,b', 'ugly 1 b'],
  },
  {
    name: 'grep',
    application: grep(/dog$|^$/u),
    output: [' 1', 'bad dog 1', 'dog 1', 'fox dog 3'],
  },
  {
    name: 'sort',
    application: sort(['ugly', 'bad', 'fox dog', 'dog']),
    output: [
      `Owl 7 ${CAFE} 1`,
      'bad 1',
      'bad dog 1',
      'bad fox 1',
      'dog 1',
      'fox dog 3',
      'fox-fox 1',
      'ugly 1',
    ],
  },
];

const SIZES = { workers: 3, reduces: 3 };
const POLL_MS = 50;

/** The choices of a seed, which the plan stores as the settings of its only client. */
const choices = z.object({
  job: z.enum(JOBS.map(({ name }) => name)),
  intermediate: z.enum(['local', 'shared']),
});

export const knownOutput: Scenario = defineScenario({
  name: 'mapreduce/known-output',
  description: 'each application, and a job with bad records, gives a known output despite faults',
  referenceOnlyReason:
    "it tests the lab's own applications, and the optional skipping of bad records",
  params: z.object(phaseFields),
  defaults: { chaosMs: 500 },
  layers: mapReduceLayers,
  checks: [outputsAreWrittenOnce],
  plan(stream, params, turn = 0) {
    const intermediate = turn % 2 === 0 ? 'local' : 'shared';
    const settings = { job: JOBS[turn % JOBS.length]!.name, intermediate };
    return {
      ...drawJobChaos(stream, { ...params, ...SIZES, reads: 0 }, intermediate),
      clients: [{ id: 'job', settings, intents: [] }],
    };
  },
  setup(t) {
    // The shrinker tries plans without the client.
    const [client] = t.clients;
    const { job: name, intermediate = 'local' } = client ? t.settingsOf(client, choices) : {};
    const job = JOBS.find((one) => one.name === name) ?? JOBS[0]!;
    const cluster = new Cluster(t, {
      ...SIZES,
      splits: INPUT.map(({ file }, from) => ({ file, from, to: from + 1 })),
      read: ({ from = 0 }) => INPUT[from]!.text,
      makeApplication: () => job.application,
      intermediate,
      expiryMs: 500,
      backups: true,
      skipBadRecords: job.application === fragile,
      pollMs: POLL_MS,
      lingerMs: POLL_MS,
    });
    return { cluster, job };
  },
  async run(t, { cluster, job: { name, application, output } }) {
    const isDone = await throughJobPhases(t, cluster);
    t.expectInTime('the job finishes after the faults have ended', isDone, () => ({
      kind: name,
      message: `${name}: ${cluster.describeUnfinished()}`,
    }));
    if (t.params.safetyOnly) return;
    const lines = cluster.outputs().join('').split('\n').slice(0, -1);
    // A job that partitions its keys by range is already sorted.
    const found = JSON.stringify(application.partition === undefined ? lines.toSorted() : lines);
    const expected = JSON.stringify(output);
    t.expect('the output equals the output of a sequential run', found === expected, () => ({
      kind: name,
      message: `the output of ${name} is ${found}, but should be ${expected}`,
    }));
  },
});

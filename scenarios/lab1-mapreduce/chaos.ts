import { z } from 'zod';
import {
  invertedIndex,
  outputName,
  wordCount,
  type Application,
  type Intermediate,
  type MakeApplication,
  type MapReduceLayers,
} from '../../mapreduce/index.ts';
import type { Probe } from '../../framework/definitions/define/check.ts';
import { oneRunIn, seen, withFault } from '../../framework/definitions/judge/probes.ts';
import { phaseFields, settableMs } from '../../framework/definitions/define/phases.ts';
import type { Plan } from '../../framework/definitions/define/plan.ts';
import {
  defineScenario,
  type Scenario,
  type ScenarioDefinition,
} from '../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import { drawJobChaos, drawLostDisks, drawPowerCuts, READER, readIntent } from './chaos-plan.ts';
import { outputsAreWrittenOnce } from './checks.ts';
import { Cluster, mapReduceLayers } from './cluster.ts';
import { revealing } from './data-panel.ts';
import { drawInputs, inputsOf } from './inputs.ts';
import { throughJobPhases } from './job-phases.ts';

/** The default parameters of the MapReduce chaos scenarios. A scenario can override them. */
const DEFAULTS = {
  workers: 5,
  words: 60,
  reduces: 10,
  mapMs: 300,
  reduceMs: 30,
  expiryMs: 600,
  backups: true,
  chaosMs: 2500,
};

function paramsWith(own: Partial<typeof DEFAULTS>) {
  const usual = { ...DEFAULTS, ...own };
  return z.object({
    workers: z.int().min(1).max(100).default(usual.workers).describe('number of workers'),
    files: z.int().min(1).max(1000).default(24).describe('number of input files, one per map task'),
    reduces: z.int().min(1).max(1000).default(usual.reduces).describe('number of reduce tasks'),
    words: z.int().min(1).max(1_000_000).default(usual.words).describe('words per input file'),
    text: z
      .string()
      .optional()
      .describe('input to use instead of generated files; a "/" starts the next file'),
    app: z
      .enum(['word-count', 'inverted-index'])
      .default('word-count')
      .describe('MapReduce application to run; only word-count has a combiner'),
    mapMs: settableMs(0, usual.mapMs, 'maximum CPU time of a map task'),
    reduceMs: settableMs(0, usual.reduceMs, 'maximum CPU time to reduce one key'),
    expiryMs: settableMs(1, usual.expiryMs, 'timeout after which a task is reassigned'),
    backups: z
      .boolean()
      .default(usual.backups)
      .describe('run backup tasks for stragglers near the end of the job'),
    reads: z
      .int()
      .min(0)
      .max(10_000)
      .default(80)
      .describe('number of times that an output is read while the job runs'),
    ...phaseFields,
    chaosMs: settableMs(1, usual.chaosMs, 'duration of the fault phase'),
  });
}
const params = paramsWith({});
type Params = z.output<typeof params>;
type Run = Tester<Params, MapReduceLayers>;

const apps: Readonly<Record<Params['app'], Application>> = {
  'word-count': wordCount,
  'inverted-index': invertedIndex,
};

/** The number of distinct words in the input. */
const VOCABULARY = 150;
const POLL_MS = 20;

/** Wraps an application so that each call takes a random amount of CPU time. */
function withCpuTime(app: Application, { mapMs, reduceMs }: Params): MakeApplication {
  return (env) => ({
    ...app,
    async map(file, content) {
      await env.compute(env.random.between(0, mapMs));
      return await app.map(file, content);
    },
    async reduce(key, values) {
      await env.compute(env.random.between(0, reduceMs));
      return await app.reduce(key, values);
    },
  });
}

const CRASHED: Probe = { name: 'a worker crashed', within: oneRunIn(2), seen: seen.crash };
const AGAIN: Probe = { name: 'a map task was done again', within: oneRunIn(2) };

const probes: readonly Probe[] = [
  CRASHED,
  AGAIN,
  { name: 'an output was refused', within: oneRunIn(8) },
  {
    name: 'a request arrived late',
    within: oneRunIn(5),
    when: withFault('delay'),
    seen: seen.late,
  },
  { name: 'a message was lost', within: oneRunIn(2), seen: seen.lost },
  {
    name: 'a crash point was reached',
    within: oneRunIn(8),
    when: withFault('crash-point'),
    seen: seen.crashPoint,
  },
];

/** Creates a scenario that runs a job under all kinds of faults at once. */
export function mapReduceChaos(intermediate: Intermediate): Scenario {
  const where =
    intermediate === 'shared' ? 'workers share one disk' : 'each worker has its own disk';
  return underFaults(intermediate, {
    name: `mapreduce/chaos-${intermediate}`,
    description: `${where}; the job runs under all kinds of fault, and must finish afterwards`,
    atLeast: { operations: 60, 'under faults': 30, crashes: 3, 'maps done again': 2 },
    isChaos: true,
    params,
    probes,
    plan: (stream, chosen) => drawJobChaos(stream, chosen, intermediate),
  });
}

/**
 * A scenario in which workers lose power. Its map outputs are larger than a disk block, so a power
 * cut can leave one partly written.
 */
export const powerCuts: Scenario = underFaults('local', {
  name: 'mapreduce/power-cuts',
  description: 'workers lose power and part of their unsynced writes, and restart quickly',
  params: paramsWith({ words: 300, reduces: 5, chaosMs: 1200 }),
  atLeast: { operations: 60, crashes: 1 },
  probes: [CRASHED, AGAIN],
  plan: drawPowerCuts,
});

/**
 * A scenario in which map outputs are lost and recomputed while reduce tasks are slowly fetching
 * them. The task timeout is long, so a slow reduce attempt is not replaced by a new one and must
 * itself produce the correct output.
 */
export const movedOutputs: Scenario = underFaults('local', {
  name: 'mapreduce/moved-outputs',
  description: 'workers lose their disks while paused workers are fetching map outputs from them',
  params: paramsWith({
    workers: 8,
    words: 30,
    reduces: 30,
    chaosMs: 1500,
    mapMs: 100,
    reduceMs: 2,
    expiryMs: 3000,
    backups: false,
  }),
  atLeast: { operations: 60, crashes: 2, 'maps done again': 2 },
  probes: [CRASHED, AGAIN],
  plan: drawLostDisks,
});

/** Defines a scenario whose job runs under faults and must finish after they have healed. */
function underFaults(
  intermediate: Intermediate,
  own: Pick<
    ScenarioDefinition<typeof params, MapReduceLayers>,
    'name' | 'description' | 'isChaos' | 'params' | 'atLeast' | 'probes' | 'plan'
  >,
): Scenario {
  return defineScenario({
    ...own,
    layers: mapReduceLayers,
    checks: [outputsAreWrittenOnce],
    sizes: ['workers', 'files', 'reduces'],
    setup(t) {
      const { files, words, text, reduces, workers, expiryMs, backups, app } = t.params;
      const inputs =
        text === undefined
          ? drawInputs(t.world, { files, words, vocabulary: VOCABULARY })
          : inputsOf(text.split('/'));
      t.reveal('inputs', '', () => inputs.splits.map(inputs.read));
      const cluster = new Cluster(t, {
        ...inputs,
        workers,
        reduces,
        makeApplication: withCpuTime(revealing(t, apps[app]), t.params),
        intermediate,
        expiryMs,
        backups,
        pollMs: POLL_MS,
        lingerMs: POLL_MS,
      });
      for (const client of t.clients) addReader(t, cluster, client);
      return cluster;
    },
    run: runChaos,
  });
}

function addReader(t: Run, cluster: Cluster, client: Plan['clients'][number]): void {
  const intents = t.intentsOf(client, readIntent);
  cluster.addReader(client.id, async (env, read) => {
    for (const { file, thinkMs } of intents) {
      await env.sleep(thinkMs);
      await read(file);
    }
  });
}

async function runChaos(t: Run, cluster: Cluster): Promise<void> {
  const isDone = await throughJobPhases(t, cluster);
  t.expectInTime('the job finishes after the faults have ended', isDone, () => {
    const missing = cluster.outputs().filter((output) => output === undefined).length;
    const waitedMs = t.now() - t.params.warmUpMs - t.params.chaosMs;
    return {
      kind: `${t.params.convergeMs} ms after healing ${missing} outputs are missing`,
      message:
        `the job had not finished ${Math.round(waitedMs)} ms after all faults ` +
        `ended: ${cluster.describeUnfinished()}`,
    };
  });
  cluster.recordCounts();
  if (t.params.safetyOnly) return;
  cluster.checkNoEarlyExit();
  await readAll(t, cluster);
  await cluster.checkOutput(apps[t.params.app]);
}

/** Reads every output file once more, so that the checked history includes the final contents. */
async function readAll(t: Run, cluster: Cluster): Promise<void> {
  cluster.addReader(`${READER} of the end`, async (_env, read) => {
    for (let i = 0; i < t.params.reduces; i++) await read(outputName(i));
  });
  await cluster.untilDone();
}

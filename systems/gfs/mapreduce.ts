/** A scenario that runs the MapReduce implementation of lab 1 with its input and output in GFS. */
import { z } from 'zod';
import {
  defineScenario,
  fleet,
  lastingKinds,
  phaseFields,
  planChaos,
  type Scenario,
  throughPhases,
} from '../../framework/authoring/index.ts';
import {
  type Files,
  makeCoordinator,
  makeWorker,
  outputName,
  sequential,
  wordCount,
} from '../../mapreduce/index.ts';
import type { Env } from '../../sim/index.ts';
import type { GfsClient } from './client.ts';
import { gfsLayers, settingsOf } from './reference.ts';

const SETTINGS = settingsOf({ leaseMs: 400 });
const CHUNKSERVERS = fleet('s', 4);
const WORKERS = fleet('w', 3);
const REDUCES = 3;
const WORDS = ['chunk', 'lease', 'master', 'record', 'replica', 'primary', 'version'];
const INPUTS = new Map(
  fleet('in', 6).map((file, n) => [
    file,
    Array.from({ length: 40 }, (_, i) => WORDS[(i * i + n * i) % WORDS.length]).join(' '),
  ]),
);
const splits = [...INPUTS.keys()].map((file) => ({ file }));

/**
 * Implements MapReduce's file interface with a GFS client. A reduce task commits its output with
 * the GFS master's atomic rename (MapReduce §3.3).
 */
function filesOn(client: GfsClient): Files {
  return {
    read: async (name) => (await client.readAll(`/${name}`)).blocks?.join(''),
    async write(name, content) {
      await client.create(`/${name}`);
      if (content !== '') await client.write(`/${name}`, 0, content.match(/.{1,32}/gs)!);
    },
    commit: async (from, to) => (await client.rename(`/${from}`, `/${to}`)).error === undefined,
  };
}

export const mapReduceOnGfs: Scenario = defineScenario({
  name: 'gfs/mapreduce',
  description: 'a MapReduce word count runs on GFS while workers, chunkservers and the master fail',
  layers: gfsLayers,
  params: z.object(phaseFields),
  defaults: { chaosMs: 3000, convergeMs: 120_000 },
  atLeast: { crashes: 1 },
  plan: (stream, params) =>
    planChaos(stream, params, {
      profiles: ['lan', 'madsim'],
      disks: ['perfect', 'lossy', 'torn'],
      clients: [],
      servers: ['master', ...CHUNKSERVERS, ...WORKERS],
      kinds: lastingKinds,
      aimed: [
        { name: 'gfs', node: { oneOf: ['master', ...CHUNKSERVERS] }, counts: [2, 4] },
        { name: 'worker', node: { oneOf: WORKERS }, counts: [2, 4] },
      ],
    }),
  setup(t) {
    const connect = (env: Env): Files => filesOn(t.layers(env).makeGfsClient(env, SETTINGS));
    const output: string[] = [];
    t.addNode('master', (env) => void t.layers(env).makeGfsMaster(env, SETTINGS));
    t.addNodes(
      CHUNKSERVERS,
      (env) => void t.layers(env).makeGfsChunkserver(env, { ...SETTINGS, report: () => {} }),
    );
    t.addClient('coordinator', async (env) => {
      const files = connect(env);
      for (const [file, content] of INPUTS) await files.write(file, content);
      const coordinator = makeCoordinator(env, {
        splits,
        reduces: REDUCES,
        intermediate: 'local',
        expiryMs: 2000,
        backups: true,
      });
      env.serve(coordinator.handlers);
      while (!coordinator.done()) await env.sleep(50);
      for (let i = 0; i < REDUCES; i++)
        output.push(...((await files.read(outputName(i))) ?? '').split('\n'));
    });
    t.addNodes(WORKERS, async (env) => {
      const files = connect(env);
      while ((await files.read(splits.at(-1)!.file)) !== INPUTS.get(splits.at(-1)!.file))
        await env.sleep(100);
      await makeWorker(
        env,
        {
          coordinator: env.peer('coordinator'),
          holder: env.id,
          peer: (holder) => (holder === env.id ? undefined : env.peer(holder)),
          input: async ({ file }) => (await files.read(file))!,
          files,
        },
        wordCount,
      );
    });
    return output;
  },
  async run(t, output) {
    const isDone = await throughPhases(t, () => t.clientsDone());
    if (t.params.safetyOnly) return;
    t.expectInTime(
      'the job finishes',
      isDone,
      () => 'the job did not finish after the faults had ended',
    );
    const [actual, expected] = [
      output,
      await sequential(wordCount, splits, ({ file }) => INPUTS.get(file)!),
    ].map((lines) =>
      lines
        .map((line) => line.trim())
        .filter(Boolean)
        .toSorted()
        .join(', '),
    );
    t.expect(
      'the output matches that of a sequential run',
      actual === expected,
      () => `expected "${expected}", got "${actual}"`,
    );
  },
});

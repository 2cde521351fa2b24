import { expect, test } from 'vitest';
import {
  coordinatorOf,
  coordinatorRules,
  makeCoordinator,
  makeWorker,
  outputName,
  partitionOf,
  sort,
  workerOf,
  workerPorts,
  type CoordinatorRules,
  type MakeCoordinator,
  type MapReduceLayers,
  type WorkerPorts,
} from '../../mapreduce/index.ts';
import { intermediateName } from '../../mapreduce/names.ts';
import { encode } from '../../mapreduce/pairs.ts';
import { packs } from '../catalogue.ts';
import { lab1Edits } from '../testing/wrong-solutions/lab1.ts';
import { Registry } from '../../framework/pack/registry.ts';
import {
  firstFailure,
  findDiscrepancies,
  withTitles,
  type BrokenCase,
} from '../testing/broken-code.ts';
import { bulkPorts } from './bulk.ts';

const registry = new Registry(packs);

type Layers = Partial<MapReduceLayers>;

const rules = (rule: Partial<CoordinatorRules>): Layers => ({
  makeCoordinator: coordinatorOf({ ...coordinatorRules, ...rule }),
});
const ports = (port: Partial<WorkerPorts>): Layers => ({
  makeWorker: workerOf({ ...workerPorts, ...port }),
});

/** Workers whose map tasks drop the pairs for the first reduce task. */
const forgetful = ports({
  keep: (env, output, buckets) =>
    workerPorts.keep(env, output, new Map([...buckets].filter(([reduce]) => reduce !== 0))),
});
/** A coordinator that reports the job as done once all tasks have been assigned. */
const early = rules({ isDone: (_maps, { idle }) => idle === 0 });
/** An implementation in which every output file exists, empty, from the start. */
const premature: Layers = {
  ...early,
  async makeWorker(env, host, app) {
    for (let i = 0; i < 10; i++) {
      const name = outputName(i);
      if ((await host.files.read(name)) === undefined) await host.files.write(name, '');
    }
    await workerOf({
      ...workerPorts,
      commit: ({ files }, _temporary, final, content) => files.write(final, content),
    })(env, host, app);
  },
};

/**
 * Returns a coordinator that assigns a task to a worker only if `may` returns true. Otherwise it
 * tells the worker to wait.
 */
const only = (
  may: (worker: string, busy: ReadonlySet<string>, last: string) => boolean,
): MakeCoordinator => {
  return (env, job) => {
    const ours = makeCoordinator(env, job);
    const busy = new Set<string>();
    let last = '';
    return {
      ...ours,
      handlers: {
        ...ours.handlers,
        assign(args: { worker: string }) {
          busy.delete(args.worker);
          if (!ours.done() && !may(args.worker, busy, last)) return { kind: 'wait' };
          busy.add(args.worker);
          last = args.worker;
          return ours.handlers['assign']!(args as never, args.worker);
        },
      },
    };
  };
};
const favoured: Layers = { makeCoordinator: only((worker) => worker === 'w0') };
const inTurn: Layers = {
  makeCoordinator: only((worker, busy, last) => busy.size === 0 && worker !== last),
};
const patient = rules({ hasExpired: () => false });
const eager = rules({
  wantsBackup: () => true,
});
/** Workers that exit after completing one task. */
const lazy: Layers = {
  makeWorker: (env, host, app) =>
    makeWorker(
      env,
      {
        ...host,
        coordinator: { ...host.coordinator, call: () => Promise.resolve({ kind: 'exit' }) },
      },
      app,
    ),
};
/** Workers that commit empty output files. */
const hollow = ports({ commit: ({ files }, _temporary, final) => files.write(final, '') });
/** Workers that append an extra line to each output file. */
const talkative = ports({
  commit: (host, temporary, final, content) =>
    workerPorts.commit(host, temporary, final, content + (final === outputName(3) ? '~ 1\n' : '')),
});
/** An implementation that skips part of the input. */
const careless: Layers = {
  makeCoordinator: (env, job) => makeCoordinator(env, { ...job, splits: job.splits.slice(1) }),
};
/** Workers that write each output file in place, in several steps. */
const inPlace = ports({
  async commit({ files }, _temporary, final, content) {
    await files.write(final, content.slice(0, content.length >> 1));
    await files.write(final, content);
  },
});

const OUTPUT = 'the output equals the output of a sequential run';
const LEAVES = 'no process exits before the job has finished';

const cases: BrokenCase[] = [
  ...['job-count', 'map-parallelism', 'reduce-parallelism'].map((name) => ({
    broken: 'workers that commit empty files',
    scenario: `mapreduce/${name}`,
    layers: hollow,
    params: { rules: 'course' },
    check: "the output exists when the course's script reads it",
  })),
  {
    broken: 'a worker that drops pairs',
    scenario: 'mapreduce/wc',
    layers: forgetful,
    check: OUTPUT,
    says: /line \d+ is .* instead of .*\. It has \d+ lines instead of \d+/,
  },
  {
    broken: 'a worker that writes an extra line',
    scenario: 'mapreduce/wc',
    layers: talkative,
    check: OUTPUT,
  },
  {
    broken: 'a worker that skips part of its input',
    scenario: 'mapreduce/job-count',
    layers: careless,
    check: 'each map task is run once',
    class: 'performance',
    says: /ran 7 times, but the job has 8 map tasks/,
  },
  {
    broken: 'a worker that drops pairs',
    scenario: 'mapreduce/unsynced-local',
    layers: forgetful,
    check: OUTPUT,
  },
  { broken: 'empty outputs', scenario: 'mapreduce/indexer', layers: hollow, check: OUTPUT },
  { broken: 'empty outputs', scenario: 'mapreduce/any-pairs', layers: hollow, check: OUTPUT },
  {
    broken: 'a coordinator that favours one worker',
    scenario: 'mapreduce/map-parallelism',
    layers: favoured,
    check: 'both workers run map tasks',
    says: /only 1 of the 2/,
  },
  {
    broken: 'a coordinator that assigns one task at a time',
    scenario: 'mapreduce/map-parallelism',
    layers: inTurn,
    check: 'map tasks run in parallel',
  },
  {
    broken: 'a coordinator that assigns one task at a time',
    scenario: 'mapreduce/reduce-parallelism',
    layers: inTurn,
    check: 'reduce tasks run in parallel',
    says: /0 reduce calls overlapped/,
  },
  ...['mapreduce/job-count', 'mapreduce/long-job'].map((scenario) => ({
    broken: 'a coordinator that backs up every task',
    scenario,
    layers: eager,
    check: 'each map task is run once',
    class: 'performance' as const,
  })),
  {
    broken: 'a coordinator that is done once its last task is assigned',
    scenario: 'mapreduce/early-exit',
    layers: early,
    check: LEAVES,
    says: /output files were still missing/,
  },
  {
    broken: 'output files that exist before their content does',
    scenario: 'mapreduce/early-exit',
    layers: premature,
    check: 'the output files do not change after the first process exits',
  },
  {
    broken: 'workers that exit early',
    scenario: 'mapreduce/crash',
    layers: lazy,
    check: LEAVES,
  },
  {
    broken: 'a coordinator that waits for a dead worker',
    scenario: 'mapreduce/crash',
    layers: patient,
    check: 'the job finishes in time',
    class: 'liveness',
  },
  {
    broken: 'a coordinator that waits for a dead worker',
    scenario: 'mapreduce/dead-worker',
    layers: patient,
    check: 'the job finishes in time',
    class: 'liveness',
    says: /the death of w\d; \d+ output files are missing/,
  },
  {
    broken: 'a coordinator that waits for a dead worker',
    scenario: 'mapreduce/each-rpc',
    layers: patient,
    check: 'the job finishes in time',
    class: 'liveness',
  },
  {
    broken: 'workers that ask without a pause',
    scenario: 'mapreduce/dead-worker',
    layers: ports({ waitMs: () => 0 }),
    check: 'a worker pauses before it asks for a task again',
    class: 'performance',
  },
  ...['chaos-shared', 'chaos-local'].map((name) => ({
    broken: 'a coordinator that waits for a dead worker',
    scenario: `mapreduce/${name}`,
    layers: patient,
    check: 'the job finishes after the faults have ended',
    class: 'liveness' as const,
    seeds: 10,
  })),
  {
    broken: 'a worker that ignores a failed write',
    scenario: 'mapreduce/disk-errors',
    layers: ports({
      async keep(env, output, buckets) {
        await workerPorts.keep(env, output, new Map());
        await workerPorts.keep(env, output, buckets).catch(() => {});
      },
    }),
    check: OUTPUT,
    seeds: 10,
  },
  { broken: 'workers that exit early', scenario: 'mapreduce/chaos', layers: lazy, check: LEAVES },
  ...['chaos-shared', 'chaos-local', 'power-cuts', 'moved-outputs'].flatMap(
    (name): BrokenCase[] => {
      const scenario = `mapreduce/${name}`;
      return [
        {
          broken: 'outputs that change',
          scenario,
          layers: inPlace,
          check: 'outputs are written once',
        },
        { broken: 'a worker that drops pairs', scenario, layers: forgetful, check: OUTPUT },
        { broken: 'workers that exit early', scenario, layers: lazy, check: LEAVES },
      ];
    },
  ),
  ...['word-count', 'inverted-index', 'grep', 'sort', 'short-windows'].flatMap(
    (name): BrokenCase[] => {
      const scenario = `mapreduce/${name}`;
      return [
        { broken: 'a worker that drops pairs', scenario, layers: forgetful, check: OUTPUT },
        { broken: 'workers that exit early', scenario, layers: lazy, check: LEAVES },
      ];
    },
  ),
];

/** Workers whose map tasks store no output. */
const emptied: Layers = {
  makeWorker: workerOf({
    ...workerPorts,
    ...bulkPorts,
    keep: (env, output, buckets) =>
      bulkPorts.keep(env, output, output.task === 3 ? new Map() : buckets),
  }),
};
/** A sort that does not partition its lines by range. */
const scattered: object = {
  application: { ...sort([]), partition: partitionOf },
};
cases.push(
  {
    broken: 'a sort without range partitioning',
    scenario: 'mapreduce/sort',
    layers: scattered,
    check: 'the concatenated output files are sorted',
    says: /line \d+ of \d+ is smaller/,
  },
  {
    broken: 'a map task without output',
    scenario: 'mapreduce/cluster-sort',
    layers: emptied,
    check: 'every output has the records of each map task once',
    says: /100 of 100 output files/,
  },
  {
    broken: 'a coordinator that waits for a dead worker',
    scenario: 'mapreduce/cluster-sort',
    layers: rules({ hasExpired: () => false, wantsBackup: () => false }),
    check: 'the job finishes in time',
    class: 'liveness',
  },
);

test.each(withTitles(cases))('%s', async (_title, guard) => {
  expect(await findDiscrepancies(registry.scenario(guard.scenario), guard)).toEqual([]);
});

test('a worker does not use map output that a crash has torn', async () => {
  const layers = ports({
    // Store the map output without calling fsync.
    keep: ({ disk }, { task, attempt, reduces }, buckets) => {
      for (let reduce = 0; reduce < reduces; reduce++) {
        const name = intermediateName(task, attempt, reduce);
        disk.write(name, encode(buckets.get(reduce) ?? []));
      }
      return Promise.resolve();
    },
  });
  const scenario = registry.scenario('mapreduce/chaos-shared');
  const { broken, correct } = await firstFailure(scenario, { layers, seeds: 20 });

  expect(broken).toMatchObject({ verdict: 'crash', check: 'uncaught error' });
  expect(broken?.reason).toContain('an intermediate file is truncated');
  expect(correct).toMatchObject({ verdict: 'pass' });
});

test('every scenario of lab 1 has a failing case, here or for a rule', () => {
  const guarded = new Set([
    ...cases.map(({ scenario }) => scenario),
    ...lab1Edits.edits.map(({ shows }) => shows[0]),
  ]);
  const lab1 = registry.scenarios.filter(({ lab }) => lab === 1).map(({ name }) => name);

  expect(lab1.filter((name) => !guarded.has(name))).toEqual([]);
});

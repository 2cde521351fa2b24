/** Ports of the course's tests of lab 1: test-mr.sh until 2025, and mr/mr_test.go in 2026. */
import { z } from 'zod';
import {
  invertedIndex,
  wordCount,
  type MakeApplication,
  type MapReduceLayers,
} from '../../mapreduce/index.ts';
import type { Env } from '../../sim/index.ts';
import { defineScenario, type Scenario } from '../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import { hasCourseRules, rulesField } from '../../framework/definitions/define/params.ts';
import { outputsAreWrittenOnce } from './checks.ts';
import { Cluster, COORDINATOR, mapReduceLayers } from './cluster.ts';
import { drawInputs } from './inputs.ts';
import {
  anyPairs,
  countedMaps,
  crashing,
  facts,
  parallelMaps,
  parallelReduces,
  SLOW_WORDS,
  slowWords,
} from './official-apps.ts';
import { stricter } from '../stricter.ts';

/** The number of map tasks in the course's tests. */
const MAPS = 8;
const REDUCES = 10;
const EXPIRY_MS = 10_000;
const POLL_MS = 1000;
const VOCABULARY = 1000;
/**
 * The delay before a dead worker is restarted, in ms. `script` is the delay in test-mr.sh (until
 * 2025), and `goTest` is the delay in the Go tests (2026).
 */
const RESPAWN_MS = { script: 1000, goTest: 1 } as const;
/** The time limit of every test in test-mr.sh until 2022, in ms. */
const OLD_SCRIPT_LIMIT_MS = 180_000;
/** The default time limit of `go test`, in ms. The course's 2026 tests have no other limit. */
const GO_TEST_LIMIT_MS = 600_000;
/**
 * How long a worker may keep running after the coordinator has exited, in ms. This limit is
 * Faultlab's own addition to the course's 2026 tests.
 */
const WORKER_EXIT_MS = 45_000;

const params = z.object({
  edition: z
    .literal([2020, 2021, 2022, 2023, 2024, 2025, 2026])
    .default(2026)
    .describe('year of the course, which sets the number of workers and the time limit'),
  rules: rulesField,
  words: z.int().min(1).max(1_000_000).default(400).describe('words per input file'),
});
type Params = z.output<typeof params>;
type Run = Tester<Params, MapReduceLayers>;

/** The callbacks for one run of a test. They can share state, such as a count of map calls. */
interface TestRun {
  readonly makeApplication: MakeApplication;
  /** Checks the result after the nodes have exited. */
  check(cluster: Cluster): void | Promise<void>;
  /** Restarts a worker. Set if the test replaces workers that exit. */
  readonly respawn?: (worker: string) => void;
}

interface OfficialTest {
  readonly name: string;
  /** The name of the Go test of 2026. Undefined if the course does not have this test. */
  readonly test?: string;
  /** The first edition that has this test. Default: 2020. */
  readonly since?: number;
  /** The number of map tasks. Default: 8. */
  readonly maps?: number;
  readonly description: string;
  /** The number of workers: first in the course's tests until 2025, then in its 2026 tests. */
  readonly workers: readonly [number, number];
  /** The test's time limit in the course's 2023 to 2025 editions, in ms. */
  readonly limitMs: number;
  /** True if the Go test of 2026 waits for the workers as well as for the coordinator. */
  readonly waitsForWorkers?: boolean;
  /** The workers that test-mr.sh starts only after another one has exited. Default: none. */
  readonly startsAfter?: Readonly<Record<string, string>>;
  /** Default: test-mr.sh reads the output after all processes have exited. */
  readonly scriptRead?: ScriptRead;
  /** @param abandon reports a worker that has crashed permanently */
  start(t: Run, abandon: (worker: string) => void): TestRun;
}

/** The moment at which test-mr.sh reads the output, while other processes may still be running. */
interface ScriptRead {
  /** The process whose exit the script waits for. */
  readonly after: string;
  /** The number of lines without which the test fails. Default: all lines of the final output. */
  readonly lines?: number;
  /** The first edition whose test fails without those lines. Default: 2020. */
  readonly since?: number;
}

function official(test: OfficialTest): Scenario {
  const { name, description, workers, since = 2020, maps = MAPS } = test;
  return defineScenario({
    name: `mapreduce/${name}`,
    test: test.test,
    stricter,
    description,
    params,
    layers: mapReduceLayers,
    maxSimMs: GO_TEST_LIMIT_MS + 60_000,
    checks: [outputsAreWrittenOnce],
    setup(t) {
      const { edition, words } = t.params;
      const { makeApplication, check, respawn } = test.start(t, (id) => cluster.abandon(id));
      const read: { lines?: number } = {};
      const size = { files: maps, words, vocabulary: VOCABULARY };
      const respawnUnlessDone = async (env: Env): Promise<void> => {
        if (cluster.direct === undefined) return;
        // A worker that exits because the job is done usually does so just before the coordinator
        // reports that. Wait for one polling interval, so that such a worker is not restarted.
        await env.sleep(POLL_MS);
        if (cluster.doneMs !== undefined) return;
        respawn!(env.id);
        await env.sleep(1);
      };
      const cluster: Cluster = new Cluster(t, {
        ...drawInputs(t.world, size, `${SLOW_WORDS.join(' ')}\n`),
        workers: workers[edition < 2026 ? 0 : 1],
        reduces: REDUCES,
        makeApplication,
        intermediate: 'shared',
        expiryMs: EXPIRY_MS,
        backups: false,
        pollMs: POLL_MS,
        lingerMs: POLL_MS,
        afterWorkerExit: respawn && respawnUnlessDone,
        readsAllOutputs: true,
        startsAfter: edition < 2026 ? test.startsAfter : undefined,
        onExit(node) {
          if (edition < 2026 && node === test.scriptRead?.after && cluster.direct !== undefined)
            read.lines = cluster.direct.lines().length;
        },
      });
      return { cluster, check, read, hasCrashes: respawn !== undefined };
    },
    async run(t, { cluster, check, read, hasCrashes }) {
      // With `rules=course`, the test passes trivially if the selected year did not have it yet.
      if (hasCourseRules(t.params) && t.params.edition < since) return;
      await waitForExits(t, cluster, test, hasCrashes);
      cluster.recordCounts();
      cluster.checkNoEarlyExit();
      await check(cluster);
      if (read.lines !== undefined) checkScriptRead(t, cluster, test.scriptRead!, read.lines);
      // These tests of 2026 take their counts from the output, so they fail without it.
      else if (t.params.edition === 2026 && test.scriptRead?.lines !== undefined)
        expectLines(t, cluster, test.scriptRead.lines);
    },
  });
}

/** @param found the number of lines that the output had when the script read it */
function checkScriptRead(t: Run, cluster: Cluster, read: ScriptRead, found: number): void {
  const { after, since = 2020, lines = cluster.direct!.lines().length } = read;
  if (t.params.edition < since) return;
  t.expect("the output exists when the course's script reads it", found >= lines, () => ({
    kind: 'the script read an incomplete output',
    subject: { node: after },
    message:
      `the course's script reads the output as soon as ${after} has exited. At that moment, the ` +
      `output had ${found} lines, and the test needs ${lines}`,
  }));
}

function expectLines(t: Run, cluster: Cluster, least: number): void {
  const found = cluster.outputLines().length;
  t.expect("the output exists when the course's script reads it", found >= least, () => ({
    kind: 'the job ended with an incomplete output',
    message: `the job has ended with ${found} lines of output, but the test needs ${least}`,
  }));
}

/** Waits for the nodes to exit, and fails the run if they take longer than the test allows. */
async function waitForExits(
  t: Run,
  cluster: Cluster,
  test: OfficialTest,
  hasCrashes: boolean,
): Promise<void> {
  const { edition } = t.params;
  const { direct } = cluster;
  const expectExit = async (limitMs: number, exit: Promise<void>): Promise<void> => {
    const isInTime = await t.inTime(limitMs, exit);
    // At its time limit, test-mr.sh kills the processes and checks the output anyway.
    const isCheckedAnyway =
      edition < 2026 && hasCourseRules(t.params) && (direct?.lines().length ?? 0) > 0;
    t.expectInTime('the job finishes in time', isInTime || isCheckedAnyway, () => ({
      kind: `after ${limitMs} ms somebody is still at work`,
      message: `after ${limitMs} ms ${cluster.describeUnfinished()}`,
    }));
  };
  if (edition < 2026) {
    const exits = hasCrashes ? cluster.untilExited() : t.clientsDone();
    await expectExit(edition < 2023 ? OLD_SCRIPT_LIMIT_MS : test.limitMs, exits);
  } else if (test.waitsForWorkers === true || (direct === undefined && !hasCourseRules(t.params))) {
    await expectExit(GO_TEST_LIMIT_MS, t.clientsDone());
  } else {
    await expectExit(GO_TEST_LIMIT_MS, cluster.untilDone([]));
    if (!hasCourseRules(t.params)) await expectExit(WORKER_EXIT_MS, t.clientsDone());
  }
}

/** Runs an application without side effects, and compares its output with a sequential run. */
function compareOutput(app: typeof wordCount): TestRun {
  return { makeApplication: () => app, check: (cluster) => cluster.checkOutput(app) };
}

/** Runs slow map tasks, and checks that each runs exactly once. */
function countMaps(t: Run, expected: number): TestRun {
  const calls: { file: string; worker: string; event: number }[] = [];
  return {
    makeApplication: countedMaps((file, worker) =>
      calls.push({ file, worker, event: t.world.events }),
    ),
    check() {
      const maps = calls.length;
      const byFile = [...Map.groupBy(calls, ({ file }) => file).values()];
      const [first, again] = byFile.find(({ length }) => length > 1) ?? [];
      const repeated = first && again && { file: first.file, event: [first.event, again.event] };
      const example = repeated
        ? `. ${first.worker} and then ${again.worker} mapped ${first.file}`
        : '';
      t.expectWithin('each map task is run once', maps === expected, () => ({
        kind: `${maps} map tasks were run, not ${expected}`,
        subject: repeated,
        message:
          `the map function ran ${maps} times, but the job has ${expected} map tasks` + example,
      }));
    },
  };
}

/** Records which workers ran a task, and how many tasks were running at each task's start. */
class Parallelism {
  readonly workers = new Set<string>();
  readonly counts: number[] = [];

  readonly record = (worker: string, running: number): void => {
    this.workers.add(worker);
    this.counts.push(running);
  };
}

const tests: readonly OfficialTest[] = [
  {
    name: 'wc',
    test: 'TestWc',
    description: 'word count with three workers; the output must match a sequential run',
    workers: [3, 3],
    limitMs: 45_000,
    scriptRead: { after: COORDINATOR, since: 2021 },
    start: () => compareOutput(wordCount),
  },
  {
    name: 'indexer',
    test: 'TestIndexer',
    description: 'inverted index with two workers; the output must match a sequential run',
    workers: [2, 2],
    limitMs: 45_000,
    scriptRead: { after: 'w1' },
    start: () => compareOutput(invertedIndex),
  },
  {
    name: 'map-parallelism',
    test: 'TestMapParallel',
    description: 'two workers must run map tasks at the same time',
    workers: [2, 2],
    limitMs: 45_000,
    scriptRead: { after: 'w1', lines: 3 },
    start(t) {
      const { workers, counts, record } = new Parallelism();
      return {
        makeApplication: parallelMaps(record),
        check() {
          t.expect('both workers run map tasks', workers.size === 2, () => ({
            kind: `${workers.size} of 2 workers have run a map task`,
            message: `only ${workers.size} of the 2 workers ran a map task`,
          }));
          // The course's 2026 test passes even if only one map task runs at a time, so
          // `rules=course` waives this check for that year.
          const isWaived = t.params.edition === 2026 && hasCourseRules(t.params);
          t.expect('map tasks run in parallel', counts.includes(2) || isWaived, () => ({
            kind: 'no map task has seen another one beside it',
            message: 'no two map tasks ran at the same time',
          }));
        },
      };
    },
  },
  {
    name: 'reduce-parallelism',
    test: 'TestReduceParallel',
    description: 'two workers must run reduce tasks at the same time',
    workers: [2, 2],
    limitMs: 45_000,
    scriptRead: { after: 'w1', lines: 2 },
    start(t) {
      const { counts, record } = new Parallelism();
      return {
        makeApplication: parallelReduces(record),
        check() {
          const parallel = counts.filter((running) => running === 2).length;
          t.expect('reduce tasks run in parallel', parallel >= 2, () => ({
            kind: `${parallel} reduces have seen another one beside them, not 2`,
            message: `${parallel} reduce calls overlapped with another one; expected at least 2`,
          }));
        },
      };
    },
  },
  {
    name: 'job-count',
    test: 'TestJobCount',
    since: 2021,
    description: 'map tasks take 2 to 5 s, and each must run exactly once',
    workers: [4, 4],
    startsAfter: { w2: 'w1', w3: 'w1' },
    // The script of 2021 accepts an empty output.
    scriptRead: { after: 'w3', lines: 1, since: 2022 },
    limitMs: 45_000,
    start: (t) => countMaps(t, MAPS),
  },
  {
    name: 'early-exit',
    test: 'TestEarlyExit',
    since: 2021,
    description: 'some reduce tasks take 3 s; no node may exit before the output is complete',
    workers: [3, 4],
    limitMs: 45_000,
    waitsForWorkers: true,
    start: (t) => ({
      makeApplication: slowWords,
      async check(cluster) {
        const check = 'the output files do not change after the first process exits';
        if (cluster.direct === undefined) {
          const changed = cluster.outputs().filter((text, i) => text !== cluster.atFirstExit?.[i]);
          t.expect(check, changed.length === 0, () => ({
            kind: `${changed.length} outputs have changed since`,
            message: `${changed.length} output files changed after the first node had exited`,
          }));
        } else cluster.checkNoEarlyExit(check);
        // The course's tests only compare the output with itself.
        if (!hasCourseRules(t.params)) await cluster.checkOutput(wordCount);
        else if (t.params.edition === 2026) expectLines(t, cluster, 1);
      },
    }),
  },
  {
    name: 'crash',
    test: 'TestCrashWorker',
    description: 'a third of all map and reduce calls crash the worker, and another third are slow',
    workers: [4, 3],
    // Eleven crashes of one task use up this limit. Like the course's test of 2025, that edition
    // therefore fails a correct solution in about one job in 1,000.
    limitMs: 120_000,
    start(t, abandon) {
      let exits = 0;
      const respawn = (worker: string): void => {
        const atMs = t.now();
        const untilMs = atMs + (t.params.edition < 2026 ? RESPAWN_MS.script : RESPAWN_MS.goTest);
        const crash = { id: `exit ${exits++}`, kind: 'crash', atMs, node: worker } as const;
        // test-mr.sh runs three workers in loops, but starts the first one only once.
        const isPermanent = t.params.edition < 2026 && worker === 'w0';
        if (isPermanent) abandon(worker);
        t.world.inject([isPermanent ? crash : { ...crash, untilMs }]);
      };
      return {
        makeApplication: crashing((worker) => {
          t.probe('a worker died in its application');
          respawn(worker);
        }),
        check: (cluster) => cluster.checkOutput(facts),
        respawn,
      };
    },
  },
];

/** The seven official tests of lab 1. */
export const officialTests: readonly Scenario[] = tests.map(official);

const LONG_JOB_MAPS = 30;

/**
 * A variant of the course's job count test, which checks that each map task runs exactly once. Here
 * the job lasts longer than the task timeout. The course's job ends before the coordinator's first
 * timer fires, so it cannot find bugs in timeout handling.
 */
export const longJob: Scenario = official({
  name: 'long-job',
  description: 'the job outlasts the task timeout, and each map task must still run exactly once',
  workers: [3, 3],
  maps: LONG_JOB_MAPS,
  limitMs: 120_000,
  start: (t) => countMaps(t, LONG_JOB_MAPS),
});

export const anyPairsJob: Scenario = official({
  name: 'any-pairs',
  description: 'the job has unusual keys and values: empty strings, spaces, quotes and line breaks',
  workers: [3, 3],
  limitMs: 45_000,
  start: (t) => compareOutput(anyPairs(t)),
});

/**
 * Measures the CPU time and the simulated events of each test, and fails a test that exceeds its
 * budget of events. The budget counts events because they do not depend on the machine.
 */
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { threadId } from 'node:worker_threads';
import { afterAll, afterEach, beforeEach, type RunnerTask, type TaskMeta } from 'vitest';

export interface Cost {
  readonly cpuMs: number;
  readonly events: number;
}

declare module 'vitest' {
  interface TaskMeta {
    /** A larger budget for a test, or for each test of a suite, and why it is needed. */
    budget?: readonly [events: number, reason: string];
    /** The measured cost. For a file, it is the cost of its imports and of its suites' hooks. */
    cost?: Cost;
  }
}

/** The default budgets of a unit test or a property of `npm test`, and of any other test. */
const BUDGETS = { quick: 200_000, slow: 500_000 };
/** The labs' folders may hold a user's tests, so their budgets must never fall. */
const LAB_BUDGETS = { quick: 250_000, slow: 1_000_000 };

/** Linux reports CPU time in ticks of this length. */
const TICK_MS = 10;

// Every run appends to this file (see `nodeHost`), also in workers and children.
const eventLog = path.join(tmpdir(), `faultlab-events-${process.pid}-${threadId}`);
process.env['FAULTLAB_EVENT_LOG'] = eventLog;

/** Returns `fallback` if the file is missing, for example because its process has just exited. */
function unlessMissing<T>(read: () => T, fallback: T): T {
  try {
    return read();
  } catch {
    return fallback;
  }
}

const numbersIn = (file: string): number[] =>
  (unlessMissing(() => readFileSync(file, 'utf8'), '').match(/\d+/g) ?? []).map(Number);
const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);

/**
 * Returns the CPU ticks of a process or thread and of all its descendants. Linux credits a child
 * that has exited to the whole process, so with several workers a test is also charged for the
 * children of other tests that exit while it runs.
 * @param folder the folder of the process or thread in /proc
 * @param threads the folders of the threads whose children count
 */
function ticksOf(folder: string, threads: readonly string[]): number {
  const stat = unlessMissing(() => readFileSync(`${folder}/stat`, 'utf8'), '');
  // These fields are utime, stime, cutime and cstime. The name before them may contain spaces.
  const own = stat.replace(/.*\) /s, '').split(' ').slice(11, 15).map(Number);
  const children = threads.flatMap((thread) => numbersIn(`${thread}/children`));
  return sum([...own, ...children.map((pid) => ticksOf(`/proc/${pid}`, threadsOf(pid)))]);
}

const threadsOf = (pid: number): string[] =>
  unlessMissing(() => readdirSync(`/proc/${pid}/task`), []).map((id) => `/proc/${pid}/task/${id}`);
const ticksSoFar = (): number => ticksOf('/proc/thread-self', ['/proc/thread-self']);

let lastTicks = ticksSoFar();

/** Adds the cost since the previous call to a test or file. */
function charge(meta: TaskMeta): void {
  const { cpuMs = 0, events = 0 } = meta.cost ?? {};
  const ticks = ticksSoFar();
  meta.cost = {
    cpuMs: cpuMs + Math.max(0, ticks - lastTicks) * TICK_MS,
    events: events + sum(numbersIn(eventLog)),
  };
  lastTicks = ticks;
  rmSync(eventLog, { force: true });
}

const withSeparators = (count: number): string => String(count).replace(/\B(?=(\d{3})+$)/g, '_');

/**
 * Throws if a cost exceeds its budget. The deep tests have no budget, since they add seeds. Budgets
 * apply only in CI, so that they do not fail the tests that a user adds to a clone.
 */
function enforceBudget(
  { meta, file }: Readonly<RunnerTask>,
  subject: string,
  remedy: string,
): void {
  const { cost, budget } = meta;
  const isQuick = file.projectName === 'unit';
  const usual = /^(raft|kvsrv|mapreduce|shardkv)\//.test(file.name) ? LAB_BUDGETS : BUDGETS;
  const [limit] = isQuick ? [usual.quick] : (budget ?? [usual.slow]);
  const isExempt = process.env['FAULTLAB_DEEP'] === '1' || process.env['CI'] === undefined;
  if (cost!.events <= limit || isExempt) return;
  throw new Error(
    `${subject} simulated ${withSeparators(cost!.events)} events, but the budget is ` +
      `${withSeparators(limit)}. Use fewer seeds or a shorter run, or ` +
      (isQuick ? 'move it to a file named *.slow.test.ts.' : remedy),
  );
}

beforeEach(({ task }) => charge(task.file.meta));

afterEach(({ task }) => {
  charge(task.meta);
  const enough = withSeparators(Math.ceil((task.meta.cost!.events * 1.25) / 50_000) * 50_000);
  const option = `{ meta: { budget: [${enough}, 'REASON'] } }`;
  enforceBudget(task, 'The test', `pass ${option} after the title of the test or its suite.`);
});

// Vitest requires a hook's first parameter to be a pattern.
// oxlint-disable-next-line no-empty-pattern
afterAll(({}, file) => {
  charge(file.meta);
  enforceBudget(file, 'The code outside the tests', 'move the runs into tests.');
});

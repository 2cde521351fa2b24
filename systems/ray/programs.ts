/**
 * The application programs that run on Ray, and a sequential interpreter that computes their
 * expected results.
 */
import {
  callTask,
  type Job,
  type JobOutcome,
  type JobPrograms,
} from '../../framework/authoring/index.ts';
import type { Future, TaskContext, TaskSpec, Value } from './contract.ts';
import { randomTask } from './random-program.ts';
import type { Call, Steps } from './task-function.ts';

/** Lets a running task spend virtual time on computation and draw random numbers. */
export interface Machine {
  work(ms: number, done: () => void): void;
  random(): number;
}

export const CALLS_PER_WORKER = 100;
const TASK_MS = 10;
const SLOW_MS = 200;

const small = (data: number, futures: Future[] = []): Value => ({ data, futures, isLarge: false });
const large = (data: number): Value => ({ data, futures: [], isLarge: true });
const range = (length: number): number[] => Array.from({ length }, (_, i) => i);

/** Hashes a list of values, so that a missing, repeated or reordered value changes the result. */
function combine(values: readonly Value[]): number {
  return values.reduce((sum, { data }) => (sum * 31 + data) % 1_000_003, 1);
}

/**
 * A program that loads and transforms `width` blocks of data, and sums the results twice. It pauses
 * between the two sums, so that a crash can destroy blocks that the second sum needs.
 */
function* sumTwice({ params: [seed, width], call }: Call, load: string): Steps {
  const blocks = range(width!).map((i) => call(`load${i}`, load, [seed! + i]));
  const mapped = blocks.map((block, i) => call(`map${i}`, 'map', [], [block]));
  const first = yield call('sum1', 'sum', [], mapped);
  yield 150;
  return small(combine([first, yield call('sum2', 'sum', [], mapped)]));
}

function* getAll(futures: readonly Future[]): Steps {
  const values = [];
  for (const future of futures) values.push(yield future);
  return small(combine(values));
}

/**
 * A program in which the task `produce` returns a future, and the task `consume` uses that future
 * although another worker owns it.
 */
function produceAndConsume({ params: [seed], call }: Call): Steps {
  return getAll([call('consume', 'consume', [], [call('produce', 'produce', [seed!])])]);
}

/**
 * The main function of each program, by program name. A main function runs on the driver. It has no
 * caller, so it never receives futures that another worker owns.
 */
const mains: Readonly<Record<string, (call: Call) => Steps>> = {
  reuse: (call) => sumTwice(call, 'load'),
  tree: ({ params: [seed], call }) => getAll([call('node1', 'node', [seed!, 1])]),
  borrow: produceAndConsume,
  'nested-borrow': ({ params, call }) => getAll([call('outer', 'outer', [...params])]),
  'fan-out': ({ params: [, width], call }) =>
    getAll(range(width!).map((i) => call(`parent${i}`, 'parent', [i]))),
  shared: ({ params, call }) => getAll([call('A', 'share', [...params])]),
  'hand-off': ({ params, call }) => getAll([call('follow', 'follow', [...params])]),
  'random-graph': ({ params: [seed], call }) => getAll([call('task1', 'random', [seed!, 1, 0, 0])]),
  'random-shared': ({ params: [seed], call }) =>
    getAll([call('task1', 'random', [seed!, 1, 0, 1])]),
  nondeterministic: (call) => sumTwice(call, 'loadRandom'),
  throwing: (call) => sumTwice(call, 'loadMalformed'),
  unserializable: (call) => sumTwice(call, 'loadFunction'),
};

/** The task functions, by name. A task that calls no other tasks returns its value directly. */
const tasks: Readonly<Record<string, (call: Call) => Steps | Value>> = {
  load: ({ params }) => large(params[0]! * 7),
  map: ({ args }) => large(combine(args)),
  sum: ({ args }) => small(combine(args)),
  *node({ params: [seed, n], call }) {
    if (n! >= 4) return large(seed! + n!);
    const children = [2 * n!, 2 * n! + 1].map((i) => call(`node${i}`, 'node', [seed!, i]));
    return large((yield* getAll(children)).data);
  },
  *produce({ params, call }) {
    const block = call('block', 'load', [...params]);
    return small((yield block).data, [block]);
  },
  *consume({ args: [produced], call }) {
    yield 100;
    return small((yield call('map', 'map', [], [...(produced?.futures ?? [])])).data);
  },
  /** Runs `x = B(); y = C(shared(x))`. C passes x on to D, so C owns z and borrows x. */
  share: ({ params, call }) =>
    getAll([call('C', 'passOn', [], [], [call('B', 'slowLoad', [...params])])]),
  passOn: ({ shared, call }) => getAll([call('D', 'slowMap', [], [...shared])]),
  *slowLoad({ params }) {
    yield SLOW_MS;
    return large(params[0]! * 7);
  },
  *slowMap({ args }) {
    yield SLOW_MS;
    return large(combine(args));
  },
  /** Gets the future inside each value in turn, starting from the result of `handOff`. */
  *follow({ params, call }) {
    let value = yield call('A', 'handOff', [...params]);
    while (value.futures.length > 0) value = yield value.futures[0]!;
    return small(value.data);
  },
  /** Like `share`, but A and C return at once, so that the references to x keep changing hands. */
  *handOff({ params, call }) {
    const x = call('B', 'load', [...params]);
    yield x;
    return small(0, [call('C', 'forward', [], [], [x])]);
  },
  forward: ({ shared, call }) => small(0, [call('D', 'map', [], [...shared])]),
  random: randomTask,
  outer: produceAndConsume,
  parent: ({ params: [n], call }) =>
    getAll(range(CALLS_PER_WORKER).map((i) => call(`child${n}.${i}`, 'sum', []))),
  loadRandom: ({ random }) => large(random()),
  loadMalformed() {
    throw new RangeError('the input has a malformed record');
  },
  loadFunction: () => large((() => 0) as never),
};

function* stepsOf(fn: string, call: Call): Steps {
  const result = (mains[fn] ?? tasks[fn]!)(call);
  return 'data' in result ? result : yield* result;
}

/** Returns the ID of the job to which a task belongs. */
export function jobOf(task: string): string {
  return task.slice(0, task.indexOf('/'));
}

/** Runs a task's function. If one of its inputs is an error, the result is that error. */
export function runTask(
  { name, fn, params, shared = [] }: TaskSpec,
  args: readonly Value[],
  context: TaskContext & Machine,
  done: (value: Value) => void,
): void {
  const job = jobOf(name);
  const steps = stepsOf(fn, {
    params,
    args,
    shared,
    random: () => context.random(),
    call: (label, callee, calleeParams, futures = [], passed = []) => {
      const spec = { name: `${job}/${label}`, fn: callee, params: calleeParams, args: futures };
      return context.call(passed.length === 0 ? spec : { ...spec, shared: passed });
    },
  });
  const resume = (input: Value = small(0)): void => {
    if (input.error !== undefined) return done(input);
    const outcome = callTask(name, () => steps.next(input));
    if ('error' in outcome) return done({ ...small(0), error: outcome.error });
    const step = outcome.value;
    if (step.done === true) done(step.value);
    else if (typeof step.value === 'number') context.work(step.value, resume);
    else context.get(step.value, resume);
  };
  context.work(TASK_MS, () => resume(args.find(({ error }) => error !== undefined)));
}

export function mainOf({ id, program, seed, width }: Job): TaskSpec {
  return { name: `${id}/main`, fn: program, params: [seed, width], args: [] };
}

export function outcomeOf({ data, error }: Value): JobOutcome {
  return error === undefined ? { value: data } : { error };
}

export const rayPrograms: JobPrograms = {
  names: Object.keys(mains),
  mix: ['reuse', 'tree', 'borrow', 'nested-borrow'],
  runSequentially(job) {
    const values = new Map<string, Value>();
    const context: TaskContext & Machine = {
      call(spec) {
        const args = spec.args.map(({ id }) => values.get(id)!);
        runTask(spec, args, context, (value) => values.set(spec.name, value));
        return { id: spec.name, owner: '', task: spec.name };
      },
      get: ({ id }, done) => done(values.get(id)!),
      work: (_, done) => done(),
      random: () => 0,
    };
    return outcomeOf(values.get(context.call(mainOf(job)).id)!);
  },
};

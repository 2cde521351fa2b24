/**
 * The example Spark programs that clients submit (§3.2), and a sequential interpreter that computes
 * their expected results.
 */
import { callTask, type Job, type JobOutcome, type JobPrograms } from '../../harness/index.ts';
import type { Pair, Rdd, Records, SparkDriver } from './contract.ts';
import { partitionName } from './messages.ts';

type Inputs = readonly (readonly Pair[])[];

/**
 * The arguments of the function that computes an RDD's partition. Only deliberately
 * nondeterministic functions call `random`.
 */
interface Call {
  readonly partition: number;
  readonly partitions: number;
  readonly captured: readonly number[];
  readonly inputs: Inputs;
  readonly random: () => number;
}

const RECORDS_PER_PARTITION = 3;

/** Simulates a read from stable storage by generating a partition's records deterministically. */
function readInput(call: Call, valueOf: (draw: (n: number) => number) => number[]): Pair[] {
  return Array.from({ length: RECORDS_PER_PARTITION }, (_, i) => {
    const key = i * call.partitions + call.partition;
    let state = 1 + call.captured[0]! * 101 + key * 7919;
    return [key, valueOf((n) => (state = (state * 48_271) % 2_147_483_647) % n)];
  });
}

/**
 * Approximates the logistic function with basic arithmetic, because JavaScript engines round
 * `Math.exp` differently.
 */
function sigmoid(x: number): number {
  let exponential = 1 - x / 1024;
  for (let i = 0; i < 10; i++) exponential *= exponential;
  return 1 / (1 + exponential);
}

function sumByKey(records: readonly Pair[]): Pair[] {
  const sums = new Map<number, readonly number[]>();
  for (const [key, value] of records) {
    sums.set(
      key,
      value.map((x, i) => x + (sums.get(key)?.[i] ?? 0)),
    );
  }
  return [...sums];
}

const functions: Readonly<Record<string, (call: Call) => Pair[]>> = {
  readPoints: (call) =>
    readInput(call, (draw) => {
      const [x0, x1] = [draw(200) / 100 - 1, draw(200) / 100 - 1];
      return [x0, x1, x0 + x1 > 0 ? 1 : -1];
    }),
  gradient: ({ inputs: [points], captured: [w0, w1] }) =>
    sumByKey(
      points!.map(([, [x0, x1, y]]) => {
        const scale = (sigmoid(y! * (w0! * x0! + w1! * x1!)) - 1) * y!;
        return [0, [x0! * scale, x1! * scale]];
      }),
    ),
  readLinks(call) {
    const pages = RECORDS_PER_PARTITION * call.partitions;
    return readInput(call, (draw) => [draw(pages), draw(pages)]);
  },
  contributions({ inputs: [links, ranks] }) {
    const rankOf = new Map(ranks);
    return links!.flatMap(([page, targets]): Pair[] => {
      // Every page starts with a rank of 1. A page also contributes 0 to itself, so that it gets a
      // rank even if it has no incoming links.
      const share = (ranks === undefined ? 1 : (rankOf.get(page)?.[0] ?? 0)) / targets.length;
      return [[page, [0]], ...targets.map((target): Pair => [target, [share]])];
    });
  },
  rank: ({ inputs }) => sumByKey(inputs[0]!).map(([page, [sum]]) => [page, [0.15 + 0.85 * sum!]]),
  readEdges(call) {
    const pages = RECORDS_PER_PARTITION * call.partitions;
    return readInput(call, (draw) => [draw(pages)]).map(([from, [to]]) => [to!, [from]]);
  },
  groupByKey({ inputs }) {
    const groups = new Map<number, readonly number[]>();
    for (const [key, value] of inputs[0]!) groups.set(key, [...(groups.get(key) ?? []), ...value]);
    return [...groups];
  },
  count: ({ inputs }) => [[0, [inputs[0]!.length]]],
  longerThan: ({ inputs, captured: [length] }) =>
    inputs[0]!.filter(([, value]) => value.length > length!),
  randomPoints: (call) => readInput(call, () => [call.random() / 2 ** 32, 0, 1]),
  throwing({ partition }) {
    if (partition === 0) throw new RangeError('the input has a malformed record');
    return [];
  },
  unserializable: ({ partition }) => (partition === 0 ? [[0, [(() => 0) as never]]] : []),
};

/** Runs the function of an RDD for one partition. */
export function computePartition(
  { id, partitions, closure }: Rdd,
  partition: number,
  inputs: Inputs,
  random: () => number,
): Records {
  const call = { partition, partitions, captured: closure.captured, inputs, random };
  return callTask(partitionName(id, partition), () => functions[closure.name]!(call));
}

/**
 * A Spark program, written as a generator. It yields an RDD to collect it, and the `yield`
 * expression returns the RDD's records.
 */
export type Program = Generator<Rdd, unknown, readonly Pair[]>;

function makeRdd(job: Job, label: string, name: string, parents: Rdd[], captured: number[]): Rdd {
  return {
    id: `${job.id}/${label}`,
    partitions: job.width,
    parents,
    isWide: false,
    // By default, the programs persist the RDDs that they read from stable storage.
    isPersisted: parents.length === 0,
    closure: { name, captured: [...captured] },
  };
}

/** Sums all values of an RDD on the driver. This is the action `reduce` of §3.2, with addition. */
function* sum(rdd: Rdd): Generator<Rdd, readonly number[], readonly Pair[]> {
  return sumByKey(yield rdd)[0]?.[1] ?? [];
}

/** The action `count` (§3.2). Each partition sends only its number of records to the driver. */
function* count(job: Job, label: string, rdd: Rdd): Generator<Rdd, number, readonly Pair[]> {
  return (yield* sum(makeRdd(job, label, 'count', [rdd], [])))[0] ?? 0;
}

/** Logistic regression by gradient descent (§3.2.1). Each iteration is one action. */
export function* regression(job: Job, iterations = 3, source = 'readPoints'): Program {
  const points = makeRdd(job, 'points', source, [], [job.seed]);
  let weights = [0, 0];
  for (let i = 1; i <= iterations; i++) {
    const total = yield* sum(makeRdd(job, `grad${i}`, 'gradient', [points], weights));
    weights = weights.map((weight, j) => weight - (total[j] ?? 0) / job.width);
  }
  return weights;
}

/**
 * Runs two iterations of PageRank (§3.2.2). Links and ranks are partitioned in the same way, so
 * joining them needs no shuffle.
 */
function* pageRank(job: Job): Program {
  const links = makeRdd(job, 'links', 'readLinks', [], [job.seed]);
  let ranks: Rdd[] = [];
  for (let i = 1; i <= 2; i++) {
    const contributions = makeRdd(job, `map${i}`, 'contributions', [links, ...ranks], []);
    ranks = [{ ...makeRdd(job, `sum${i}`, 'rank', [contributions], []), isWide: true }];
  }
  return yield ranks[0]!;
}

/** Groups links by their target, persists the groups, and queries them several times. */
function* inDegrees(job: Job): Program {
  const edges = { ...makeRdd(job, 'edges', 'readEdges', [], [job.seed]), isPersisted: false };
  const grouped = makeRdd(job, 'groups', 'groupByKey', [edges], []);
  const groups = { ...grouped, isWide: true, isPersisted: true };
  const counts = [];
  for (let degree = 0; degree < 3; degree++) {
    const pages = makeRdd(job, `above${degree}`, 'longerThan', [groups], [degree]);
    counts.push(yield* count(job, `count${degree}`, pages));
  }
  return counts;
}

const programs: Readonly<Record<string, (job: Job) => Program>> = {
  regression,
  pagerank: pageRank,
  'in-degrees': inDegrees,
  nondeterministic: (job) => regression(job, 10, 'randomPoints'),
  throwing: (job) => regression(job, 1, 'throwing'),
  unserializable: (job) => regression(job, 1, 'unserializable'),
};

/** Runs a program's actions on a driver. The first error ends the program. */
export function runProgram(
  program: Program,
  driver: SparkDriver,
  done: (outcome: JobOutcome) => void,
): void {
  const resume = (records: Records): void => {
    if ('error' in records) return done({ error: records.error });
    const step = program.next(records.value);
    if (step.done === true) done({ value: step.value });
    else driver.collect(step.value, resume);
  };
  resume({ value: [] });
}

export function programOf(job: Job): Program {
  return programs[job.program]!(job);
}

/** Computes all partitions of an RDD on one machine, or returns the first error. */
function evaluate(rdd: Rdd): (readonly Pair[])[] | string {
  const parents: (readonly Pair[])[][] = [];
  for (const parent of rdd.parents.map(evaluate)) {
    if (typeof parent === 'string') return parent;
    parents.push(parent);
  }
  const partitions = [];
  for (let p = 0; p < rdd.partitions; p++) {
    const inputs = parents.map((parent) =>
      rdd.isWide ? parent.flat().filter(([key]) => key % rdd.partitions === p) : parent[p]!,
    );
    const records = computePartition(rdd, p, inputs, () => 0);
    if ('error' in records) return records.error;
    partitions.push(records.value);
  }
  return partitions;
}

const sequentialDriver: SparkDriver = {
  collect(rdd, done) {
    const partitions = evaluate(rdd);
    done(typeof partitions === 'string' ? { error: partitions } : { value: partitions.flat() });
  },
};

export const sparkPrograms: JobPrograms = {
  names: Object.keys(programs),
  mix: ['regression', 'pagerank'],
  runSequentially(job) {
    let result!: JobOutcome;
    runProgram(programOf(job), sequentialDriver, (outcome) => (result = outcome));
    return result;
  },
};

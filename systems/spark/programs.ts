/**
 * The example Spark programs that clients submit (§3.2), and a sequential interpreter that computes
 * their expected results.
 */
import type { Job, JobOutcome, JobPrograms } from '../../framework/authoring/index.ts';
import { Streams } from '../../sim/index.ts';
import type { Pair, PlanTransformation, Rdd, Records, SparkDriver } from './contract.ts';
import { computePartition, sumByKey } from './functions.ts';
import {
  type Dataset,
  type JobContext,
  narrowInputs,
  planTransformation,
  readDataset,
} from './transformations.ts';

/**
 * A Spark program, written as a generator. It yields an RDD to collect it, and the `yield`
 * expression returns the RDD's records.
 */
export type Program<Result = unknown> = Generator<Rdd, Result, readonly Pair[]>;

type SparkJob = Job & JobContext;

function read(job: SparkJob, label: string, source: string, isHashPartitioned = false): Dataset {
  return readDataset(job, label, [source, job.seed], { partitions: job.width, isHashPartitioned });
}

/** Sums all values of a dataset on the driver. This is the action `reduce`, with addition. */
function* sum({ rdd }: Dataset): Program<readonly number[]> {
  return sumByKey(yield rdd)[0]?.[1] ?? [];
}

/** Logistic regression by gradient descent (§3.2.1). Each iteration is one action. */
export function* regression(job: SparkJob, iterations = 3, source = 'readPoints'): Program {
  const points = read(job, 'points', source).persist();
  let weights = [0, 0];
  for (let i = 1; i <= iterations; i++) {
    const total = yield* sum(points.map(`grad${i}`, ['gradient', ...weights]));
    weights = weights.map((weight, j) => weight - (total[j] ?? 0) / job.width);
  }
  return weights;
}

/**
 * Runs two iterations of PageRank on links that are stored by key. The join and the `flatMap` are
 * one function, so that a lineage graph stays small enough to draw.
 */
function* pageRank(job: SparkJob): Program {
  const links = read(job, 'links', 'readLinks', true).persist();
  const first = links.map('map1', ['contributions']).reduceByKey('sum1', ['rank']);
  const contributions = links.join('map2', first, ['contributions']).withoutPartitioner();
  return yield contributions.reduceByKey('sum2', ['rank']).rdd;
}

/** Runs two iterations of PageRank with the transformations of §3.2.2. */
function* paperPageRank(job: SparkJob, usesPartitionBy: boolean): Program {
  const file = read(job, 'file', 'readUnsortedLinks');
  const links = (usesPartitionBy ? file.partitionBy('links', job.width) : file).persist();
  let ranks = links.mapValues('ranks0', ['firstRanks']);
  for (let i = 1; i <= 2; i++) {
    const contributions = links.join(`join${i}`, ranks, ['withRank']).map(`map${i}`, ['shares']);
    ranks = contributions.reduceByKey(`ranks${i}`, ['rank']);
  }
  return yield ranks.rdd;
}

/** Groups links by their target, persists the groups, and queries them several times. */
function* inDegrees(job: SparkJob): Program {
  const groups = read(job, 'edges', 'readEdges').reduceByKey('groups', ['groupByKey']).persist();
  const counts = [];
  for (let degree = 0; degree < 3; degree++) {
    const pages = groups.mapValues(`above${degree}`, ['longerThan', degree]);
    counts.push((yield* sum(pages.map(`count${degree}`, ['count'])))[0] ?? 0);
  }
  return counts;
}

/** Shuffles and persists long records, but collects only their number. */
function* longRecords(job: SparkJob): Program {
  const records = read(job, 'records', 'readLongRecords').map('rekeyed', ['rekey', 2]);
  const groups = records.reduceByKey('groups', ['groupByKey']).persist();
  return yield* sum(groups.map('count', ['count']));
}

/**
 * Builds a lineage graph from the job's seed, and collects some of its datasets. The graphs have
 * shared ancestors, empty partitions, and shuffles that change the number of partitions.
 */
function* randomLineage(job: SparkJob, hasUnions: boolean): Program {
  const random = new Streams(String(job.seed)).stream('lineage');
  const datasets = [read(job, 'in0', 'readEdges'), read(job, 'in1', 'readLinks', true).persist()];
  const results = [];
  for (let i = 0; i < 6; i++) {
    const [parent, other] = [random.pick(datasets.slice(-2)), random.pick(datasets)];
    const [number, partitions] = [random.between(2, 4), random.between(1, job.width + 1)];
    const transformations = [
      () => parent.map(`map${i}`, ['rekey', number]),
      () => parent.mapValues(`filter${i}`, ['dropSome', number]),
      () => parent.reduceByKey(`reduce${i}`, ['hashByKey'], partitions),
      () => parent.reduceByKey(`reduce${i}`, ['hashByKey']),
      () => parent.join(`join${i}`, other, ['hashByKey']),
      ...(hasUnions ? [() => parent.union(`union${i}`, other)] : []),
    ];
    const dataset = random.pick(transformations)();
    datasets.push(random.chance(1, 3) ? dataset.persist() : dataset);
    if (random.chance(1, 3) || i === 5) results.push(yield datasets.at(-1)!.rdd);
  }
  return results;
}

const programs: Readonly<Record<string, (job: SparkJob) => Program>> = {
  regression,
  pagerank: pageRank,
  'pagerank-plain': (job) => paperPageRank(job, false),
  'pagerank-partitioned': (job) => paperPageRank(job, true),
  'in-degrees': inDegrees,
  'long-records': longRecords,
  'random-lineage': (job) => randomLineage(job, false),
  'random-unions': (job) => randomLineage(job, true),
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

export function programOf(job: Job, plan: PlanTransformation = planTransformation): Program {
  return programs[job.program]!({ ...job, plan });
}

/** Computes all partitions of an RDD on one machine, or returns the first error. */
function evaluate(rdd: Rdd): (readonly Pair[])[] | string {
  const parents = new Map<Rdd, (readonly Pair[])[]>();
  for (const parent of rdd.parents) {
    const result = evaluate(parent);
    if (typeof result === 'string') return result;
    parents.set(parent, result);
  }
  const shuffled = rdd.isWide ? parents.get(rdd.parents[0]!)!.flat() : [];
  const partitions = [];
  for (let p = 0; p < rdd.partitions; p++) {
    const inputs = rdd.isWide
      ? [shuffled.filter(([key]) => key % rdd.partitions === p)]
      : narrowInputs(rdd, p).map(([parent, partition]) => parents.get(parent)![partition]!);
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

/** The users' functions that the example programs pass to their transformations. */
import { callTask } from '../../framework/authoring/index.ts';
import type { Pair, Rdd, Records } from './contract.ts';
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

export function sumByKey(records: readonly Pair[]): Pair[] {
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
  /** Returns the same kind of records as `readLinks`, but each in the wrong partition. */
  readUnsortedLinks: (call) =>
    functions['readLinks']!({ ...call, partition: (call.partition + 1) % call.partitions }),
  identity: ({ inputs }) => [...inputs[0]!],
  firstRanks: ({ inputs }) => inputs[0]!.map(([page]) => [page, [1]]),
  /** Joins each page's links with its rank, which becomes the first element of the value. */
  withRank({ inputs: [links, ranks] }) {
    const rankOf = new Map(ranks);
    return links!.map(([page, targets]) => [page, [rankOf.get(page)?.[0] ?? 0, ...targets]]);
  },
  shares: ({ inputs }) =>
    inputs[0]!.flatMap(([page, [rank, ...targets]]): Pair[] => [
      [page, [0]],
      ...targets.map((target): Pair => [target, [rank! / targets.length]]),
    ]),
  rekey: ({ inputs, captured: [factor] }) =>
    inputs[0]!.map(([key, value]) => [(key * factor! + value[0]!) % 11, value]),
  dropSome: ({ inputs, captured: [divisor] }) =>
    inputs[0]!.filter(([key, value]) => (key + value[0]!) % divisor! !== 0),
  /** Hashes the values of each key, so that a missing, repeated or reordered record shows. */
  hashByKey({ inputs }) {
    const hashes = new Map<number, number>();
    for (const [key, value] of inputs.flat()) {
      hashes.set(key, ((hashes.get(key) ?? 1) * 31 + value[0]!) % 1_000_003);
    }
    return [...hashes].map(([key, hash]) => [key, [hash]]);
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
  /** Reads records whose values have as many numbers as the job's seed says. */
  readLongRecords: (call) =>
    readInput(call, (draw) => Array.from({ length: call.captured[0]! }, () => draw(1000))),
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

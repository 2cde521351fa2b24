/**
 * Measures the simulated MapReduce. It runs the paper's sort at full size, and compares word count
 * on 100 MB of text with a sequential count that does not use the simulator.
 */
import { closeSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { JsonObject } from '../harness/define/plan.ts';
import { readInput } from '../harness/run/node-input.ts';
import { wordCount } from '../mapreduce/index.ts';
import { PAPER } from '../scenarios/lab1-mapreduce/figure-3.ts';
import { ZipfText } from '../scenarios/lab1-mapreduce/zipf-text.ts';
import { Streams } from '../sim/index.ts';
import { callInChild, medianBy, repeat, time, withTempFolder } from './measure.ts';
import { peakMb } from './peak.ts';
import { FAULT_FREE, runPassing } from './run-passing.ts';
import type { Cell, Table } from './table.ts';

const MEGABYTES = 100;
const VOCABULARY = 50_000;
const SPLIT_KB = 4000;
const ROUNDS = 3;

/** The parameters of the three sort runs in Figure 3 of the MapReduce paper. */
const SORTS: Readonly<Record<string, JsonObject>> = {
  'normal execution': { ...PAPER, killed: 0 },
  'no backup tasks': { ...PAPER, killed: 0, backups: false },
  '200 workers killed': { ...PAPER, killed: 200 },
};

/** Runs one sort. Returns its wall time and CPU time in s, its events and its peak memory in MB. */
export async function measureSort(params: JsonObject): Promise<number[]> {
  const sort = await time(() => runPassing('mapreduce/cluster-sort', 1, { params }));
  return [sort.wallMs / 1000, sort.cpuMs / 1000, sort.value.result.events, peakMb()];
}

interface InputFile {
  readonly file: string;
  readonly bytes: number;
}

/** Writes a text file whose word frequencies follow Zipf's law, as in natural language. */
function writeInput(file: string): InputFile {
  const zipf = new ZipfText(VOCABULARY);
  const random = new Streams('text').stream('text');
  const descriptor = openSync(file, 'w');
  let bytes = 0;
  while (bytes < MEGABYTES * 1e6) bytes += writeSync(descriptor, zipf.text(random, 10_000));
  closeSync(descriptor);
  return { file, bytes };
}

/** Runs word count on a fault-free simulated cluster, and returns its output lines. */
async function countInCluster(input: InputFile, useCombiner: boolean): Promise<string[]> {
  const { map, reduce } = wordCount;
  const application = useCombiner ? wordCount : { map, reduce };
  const params = {
    input: [{ ...input }],
    splitKB: SPLIT_KB,
    cpuMsPerMB: 0,
    compare: false,
    // Use a task timeout that never expires. No task needs to be reassigned, because there are no
    // faults and computation takes no virtual time.
    expiryMs: 3_600_000,
  };
  const { outputs } = await runPassing(
    'mapreduce/word-count',
    1,
    { ...FAULT_FREE, params, hardware: 'ideal' },
    { readInput, implementation: { name: 'bench', evaluate: () => ({ application }) } },
  );
  return outputs.flatMap(([, text]) => text.split('\n').filter((line) => line !== ''));
}

/** The baseline: counts the same splits sequentially into one map, without the simulator. */
function countSequentially({ file, bytes }: InputFile): string[] {
  const counts = new Map<string, number>();
  for (let from = 0; from < bytes; from += SPLIT_KB * 1000) {
    const content = readInput(file, from, Math.min(bytes, from + SPLIT_KB * 1000));
    for (const word of content.match(/\p{L}+/gu) ?? []) {
      counts.set(word, (counts.get(word) ?? 0) + 1);
    }
  }
  return [...counts].map(([word, count]) => `${word} ${count}`);
}

async function measureWordCount(folder: string): Promise<Cell[][]> {
  const input = writeInput(join(folder, 'text.txt'));
  const variants = Object.entries({
    'sequential baseline': () => Promise.resolve(countSequentially(input)),
    'cluster with combiner': () => countInCluster(input, true),
    'cluster without combiner': () => countInCluster(input, false),
  });
  // Check that all variants give the same word counts. These runs also warm up the JIT compiler.
  const expected = countSequentially(input).toSorted().join('\n');
  for (const [name, count] of variants.slice(1)) {
    if ((await count()).toSorted().join('\n') === expected) continue;
    throw new Error(`the word counts of the ${name} differ from the sequential baseline`);
  }
  const timeVariants = async (): Promise<number[]> => {
    const times = [];
    for (const [, count] of variants) times.push((await time(count)).wallMs);
    return times;
  };
  const rounds = await repeat(ROUNDS, timeVariants, 0);
  return variants.map(([name], i) => [
    name,
    medianBy(rounds, (times) => times[i]!),
    medianBy(rounds, (times) => times[i]! / times[0]!),
  ]);
}

export async function run(): Promise<Table[]> {
  return [
    {
      title: "The 1 TB sorts of the MapReduce paper's Figure 3, one process per run",
      columns: ['run', ['wall s', 1], ['CPU s', 1], 'events', 'peak MB'],
      rows: Object.entries(SORTS).map(([name, params]) => [
        name,
        ...callInChild(import.meta.url, measureSort, params),
      ]),
    },
    {
      title: `Word count on ${MEGABYTES} MB of text (median of ${ROUNDS} rounds)`,
      columns: ['variant', 'wall ms', ['time / baseline', 2]],
      rows: await withTempFolder(measureWordCount),
    },
  ];
}

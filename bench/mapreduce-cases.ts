import { closeSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packs } from '../scenarios/catalogue.ts';
import type { JsonObject } from '../harness/define/plan.ts';
import { Registry } from '../harness/define/registry.ts';
import { PAPER } from '../scenarios/lab1-mapreduce/figure-3.ts';
import { ZipfText } from '../scenarios/lab1-mapreduce/zipf-text.ts';
import { makePlan } from '../harness/run/make-plan.ts';
import { nodeHost } from '../harness/run/node-host.ts';
import { readInput } from '../harness/run/node-input.ts';
import { runPlan, type Run, type RunOptions } from '../harness/run/run-plan.ts';
import { wordCount } from '../mapreduce/index.ts';
import { Streams } from '../sim/index.ts';

const registry = new Registry(packs);

async function passing(
  scenario: string,
  params: JsonObject,
  also: Partial<RunOptions> = {},
): Promise<Run> {
  const definition = registry.scenario(scenario);
  const quiet = scenario === COUNT ? { faults: [], clients: [], ...QUIET } : {};
  const plan = makePlan(definition, '1', { params, ...quiet });
  const run = await runPlan(definition, plan, { host: nodeHost(), ...also });
  const { verdict, reason } = run.result;
  if (verdict !== 'pass') throw new Error(`${scenario}: ${verdict}, ${reason}`);
  return run;
}

/** The word count scenario. It runs without faults on ideal hardware. */
const COUNT = 'mapreduce/word-count';
const QUIET = { profile: 'lan', disk: 'perfect', hardware: 'ideal', ties: 'fifo' } as const;

/** The three sort runs in Figure 3 of the MapReduce paper. */
export const sorts: readonly { readonly name: string; readonly params: JsonObject }[] = [
  { name: 'normal execution', params: { ...PAPER, killed: 0 } },
  { name: 'no backup tasks', params: { ...PAPER, killed: 0, backups: false } },
  { name: '200 workers killed', params: { ...PAPER, killed: 200 } },
];

export interface Sorted {
  readonly wallMs: number;
  readonly cpuMs: number;
  readonly events: number;
}

export async function sortOnce(params: JsonObject): Promise<Sorted> {
  const startedAt = performance.now();
  const before = process.cpuUsage();
  const { result } = await passing('mapreduce/cluster-sort', params);
  const { user, system } = process.cpuUsage(before);
  return {
    wallMs: performance.now() - startedAt,
    cpuMs: (user + system) / 1000,
    events: result.events,
  };
}

/** A temporary text file of a given size, with Zipf-distributed words like natural language. */
export class TextFile {
  readonly path: string;
  readonly bytes: number;
  private readonly folder = mkdtempSync(join(tmpdir(), 'faultlab-bench-'));

  constructor(megabytes: number, vocabulary: number) {
    this.path = join(this.folder, 'text.txt');
    const zipf = new ZipfText(vocabulary);
    const random = new Streams('text').stream('text');
    const file = openSync(this.path, 'w');
    let bytes = 0;
    while (bytes < megabytes * 1e6) bytes += writeSync(file, zipf.text(random, 10_000));
    closeSync(file);
    this.bytes = bytes;
  }

  remove(): void {
    rmSync(this.folder, { recursive: true });
  }
}

const SPLIT_KB = 4000;

/**
 * Runs word count on the simulated cluster and returns its output lines.
 * @param isCombined whether to use the combiner
 */
export async function countInCluster(
  { path, bytes }: TextFile,
  isCombined: boolean,
): Promise<string[]> {
  const { map, reduce } = wordCount;
  const application = isCombined ? wordCount : { map, reduce };
  const params = {
    ...{ input: [{ file: path, bytes }], splitKB: SPLIT_KB, cpuMsPerMB: 0, compare: false },
    // Tasks never need to expire, because only a worker's messages take virtual time.
    expiryMs: 3_600_000,
  };
  const { outputs } = await passing(COUNT, params, {
    readInput,
    implementation: { name: 'bench', evaluate: () => ({ application }) },
  });
  return outputs.flatMap(([, text]) => text.split('\n').filter((line) => line !== ''));
}

/** The baseline: counts the same splits sequentially into one map, without the simulator. */
export function countPlainly({ path, bytes }: TextFile): string[] {
  const counts = new Map<string, number>();
  for (let from = 0; from < bytes; from += SPLIT_KB * 1000) {
    const content = readInput(path, from, Math.min(bytes, from + SPLIT_KB * 1000));
    for (const word of content.match(/\p{L}+/gu) ?? []) {
      counts.set(word, (counts.get(word) ?? 0) + 1);
    }
  }
  return [...counts].map(([word, count]) => `${word} ${count}`);
}

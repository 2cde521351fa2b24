/** Compares the speed of the chaos scenarios of labs 3 to 5 with another version of Faultlab. */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { time } from './measure.ts';
import { runPassing } from './run-passing.ts';
import type { Cell, Table } from './table.ts';

type RunSeed = typeof runPassing;

/** The scenarios, and the number of measured seeds. As many seeds warm up the compiler. */
const SCENARIOS = [
  ['raft/chaos-5', 300],
  ['kvraft/chaos-5', 100],
  ['shardkv/chaos-3', 60],
] as const;

async function measureScenario(baseline: RunSeed, name: string, seeds: number): Promise<Cell[]> {
  const [before, now] = [
    { runSeed: baseline, cpuMs: 0, events: 0 },
    { runSeed: runPassing, cpuMs: 0, events: 0 },
  ];
  for (let seed = 2 * seeds; seed > 0; seed--) {
    // The order alternates, because a run also pays for the garbage of the previous one.
    for (const version of seed % 2 === 0 ? [before, now] : [now, before]) {
      const { value, cpuMs } = await time(() => version.runSeed(name, seed));
      if (seed > seeds) continue;
      version.cpuMs += cpuMs;
      version.events += value.result.events;
    }
  }
  const rates = [before, now].map(({ cpuMs }) => (1000 * seeds) / cpuMs);
  return [name, ...rates, before.cpuMs / now.cpuMs, now.events / before.events];
}

/** @param folder a built checkout of version 0.4.0 or later */
export async function run(folder: string): Promise<Table[]> {
  const file = pathToFileURL(resolve(folder, 'dist/bench/run-passing.js'));
  const { runPassing: baseline } = (await import(file.href)) as { runPassing: RunSeed };
  const rows = [];
  for (const [name, seeds] of SCENARIOS) rows.push(await measureScenario(baseline, name, seeds));
  const columns = [
    'scenario',
    ['baseline', 1],
    ['this version', 1],
    ['speedup', 2],
    ['ratio of events', 2],
  ] as const;
  return [{ title: 'Seeds per CPU second', columns, rows }];
}

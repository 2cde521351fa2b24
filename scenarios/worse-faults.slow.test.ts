/** Tests that a worse fault does not look better, on series of worsening faults in every lab. */
import { expect, test } from 'vitest';
import type { Settings } from '../framework/harness/experiment/settings.ts';
import { MeasurementTally } from '../framework/harness/sweep/quantities.ts';
import { runExperiment } from './testing/run-experiment.ts';

const SEEDS = process.env['FAULTLAB_DEEP'] === '1' ? 15 : 3;

/** The share by which a median may improve by chance. */
const CHANCE = 0.1;

const TIMES = ['callP50Ms', 'latencyP99Ms', 'longestWaitMs', 'durationMs'];

const SIZES: Readonly<Record<string, Settings>> = {
  mapreduce: { time: '2s', servers: 3 },
  kv: { time: '4s', rate: 40 },
  raft: { time: '4s', rate: 40, servers: 3 },
  kvraft: { time: '4s', rate: 40, servers: 3 },
  shardkv: { time: '4s', rate: 40, join: 'g1@0s' },
};

/** Each row has a lab, a kind of fault, and its values from the mildest to the worst. */
const SERIES = [
  ['mapreduce', 'latency', ['1ms', '20ms', '200ms']],
  ['kv', 'loss', ['0', '20%', '50%']],
  ['kv', 'latency', ['10ms@1s..3s', '100ms@1s..3s', '400ms@1s..3s']],
  ['kv', 'partition', ['all@0s..1s', 'all@0s..2500ms', 'all@0s..4s']],
  ['raft', 'crash', ['all@0s..500ms', 'all@0s..1500ms', 'all@0s']],
  ['raft', 'loss', ['0', '30%', '60%']],
  ['kvraft', 'latency', ['followers=20ms', 'followers=100ms', 'followers=200ms']],
  ['kvraft', 'crash', ['follower@1s..3s', 'leader@1s..3s', 'all@1s..3s']],
  ['shardkv', 'crash', ['g1.follower@2s', 'g1@2s..2500ms', 'g1@2s']],
] as const;

async function mediansOf(lab: string, settings: Settings): Promise<Map<string, number>> {
  const tally = new MeasurementTally();
  for (let seed = 1; seed <= SEEDS; seed++) {
    tally.add((await runExperiment(lab, settings, seed)).result.measured!);
  }
  return new Map(tally.summary()!.spreads.map(({ key, median }) => [key, median]));
}

/** Returns the share by which each quantity that both rows have is better in the second. */
function gainsOf(first: Map<string, number>, second: Map<string, number>): [string, number][] {
  return ['throughput', ...TIMES]
    .filter((key) => first.has(key) && second.has(key))
    .map((key) => {
      const growth = second.get(key)! / first.get(key)! - 1;
      return [key, key === 'throughput' ? growth : -growth];
    });
}

test.for(SERIES)('%s looks worse with each %s of %j', async ([lab, fault, values]) => {
  const rows: Map<string, number>[] = [];
  for (const value of values) rows.push(await mediansOf(lab, { ...SIZES[lab], [fault]: value }));

  for (let i = 1; i < rows.length; i++) {
    const gains = gainsOf(rows[i - 1]!, rows[i]!);
    expect(gains.filter(([, gain]) => gain > CHANCE)).toEqual([]);
    expect(Math.min(...gains.map(([, gain]) => gain))).toBeLessThan(0);
  }
});

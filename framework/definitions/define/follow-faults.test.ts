import { expect, test } from 'vitest';
import { Streams } from '../../../sim/index.ts';
import type { ClientPlan } from './plan.ts';
import type { DrawStream } from './scenario.ts';
import { busyAround, drawIsSteady, LEAD_MS, momentsOf } from './follow-faults.ts';

const clients: ClientPlan[] = ['c0', 'c1', 'c2', 'c3'].map((id) => ({
  id,
  settings: {},
  intents: Array.from({ length: 500 }, (_, n) => ({ op: 'put', n })),
}));
const moments = momentsOf([
  { id: 'a', kind: 'crash', node: 's0', atMs: 400, untilMs: 700 },
  { id: 'b', kind: 'crash', node: 's1', atMs: 1300 },
]);

function streamOf(seed: number): DrawStream {
  const streams = new Streams(String(seed));
  return (name) => streams.stream(name);
}

const draw = (seed: number): ClientPlan[] =>
  busyAround(streamOf(seed), { warmUpMs: 500, chaosMs: 1500 }, clients, moments);

const seeds = Array.from({ length: 100 }, (_, i) => i);

test('operations are dense just before a fault starts or ends, and rare elsewhere', () => {
  const times = seeds.flatMap((seed) =>
    draw(seed).flatMap(({ intents }) => intents.map(({ atMs }) => Number(atMs))),
  );
  const before = (endMs: number): number =>
    times.filter((atMs) => atMs >= endMs - LEAD_MS && atMs <= endMs).length;

  expect(moments).toEqual([400, 700, 1300]);
  expect(before(1000)).toBeGreaterThan(0);
  for (const moment of moments) expect(before(moment)).toBeGreaterThan(5 * before(1000));
  expect(Math.max(...times)).toBeGreaterThan(2000);
});

test('a client with few operations keeps them all if asked, and still meets the last fault', () => {
  const timesOf = (length: number, seed: number): number[] => {
    const client = { ...clients[0]!, intents: clients[0]!.intents.slice(0, length) };
    const phases = { warmUpMs: 500, chaosMs: 1500 };
    const [{ intents }] = busyAround(streamOf(seed), phases, [client], moments, true) as [
      ClientPlan,
    ];
    return intents.map(({ atMs }) => Number(atMs));
  };
  const isAtLastFault = (atMs: number): boolean => atMs >= 1300 - LEAD_MS && atMs <= 1300;

  expect(seeds.filter((seed) => timesOf(40, seed).length !== 40)).toEqual([]);
  expect(seeds.filter((seed) => timesOf(2, seed).some(isAtLastFault)).length).toBeGreaterThan(10);
});

test('some seeds keep the steady load', () => {
  const steady = seeds.filter((seed) => drawIsSteady(streamOf(seed), { load: 'drawn' }));

  expect(steady.length).toBeGreaterThan(5);
  expect(steady.length).toBeLessThan(25);
  expect(seeds.filter((seed) => drawIsSteady(streamOf(seed), { load: 'faults' }))).toEqual([]);
});

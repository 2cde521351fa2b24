/**
 * The measurements of generated experiments obey simple laws. The expected values come from the
 * history alone, without any code of `framework/definitions/measure/`.
 */
import * as fc from 'fast-check';
import { test, expect } from 'vitest';
import type { Run } from '../framework/harness/run/run-plan.ts';
import { runExperiment } from './testing/run-experiment.ts';
import { sum } from '../framework/common/sum.ts';
import { fleet } from '../framework/definitions/define/fleet.ts';

const TIME_MS = 2500;

/** The least number of one-way trips in a call. Lab 3's clients do not use the network. */
const TRIPS = { kv: 2, raft: 2, kvraft: 4, shardkv: 4, paxos: 2, chain: 2 };

const experiments = fc
  .record({
    name: fc.constantFrom(...(Object.keys(TRIPS) as (keyof typeof TRIPS)[])),
    seed: fc.nat(1000),
    clients: fc.integer({ min: 1, max: 4 }),
    rate: fc.constantFrom(8, 60, 1500),
    hardware: fc.constantFrom('ideal', 'server'),
    latency: fc.integer({ min: 5, max: 20 }),
  })
  .map((drawn) => ({ ...drawn, time: TIME_MS, servers: drawn.name === 'kv' ? undefined : 3 }));

function forAll<T>(
  inputs: fc.Arbitrary<T>,
  runs: number,
  check: (input: T) => Promise<void>,
): Promise<void> {
  const numRuns = process.env['FAULTLAB_DEEP'] === '1' ? 20 * runs : runs;
  return fc.assert(fc.property(fc.noBias(inputs), check), {
    ...(numRuns === runs && { seed: 1 }),
    numRuns,
    endOnFailure: true,
  });
}

/** Returns the times at which the clients got answers within the experiment's time, in ms. */
function answersMs({ history }: Run, prefix: string = 'c'): number[] {
  return history
    .filter(({ client, status }) => client.startsWith(prefix) && status === 'ok')
    .map(({ completedUs }) => completedUs! / 1000)
    .filter((ms) => ms <= TIME_MS)
    .toSorted((a, b) => a - b);
}

test('throughput, counts and call times agree with the history and the network', () =>
  forAll(
    fc.tuple(experiments, fc.constantFrom(0, 0, 0.05)),
    8,
    async ([{ name, seed, ...options }, loss]) => {
      const run = await runExperiment(name, { ...options, loss }, seed);
      const { throughput, callTime } = run.result.measured!;
      const isMeasured = (ms: number): boolean => ms >= TIME_MS / 2;
      const later = answersMs(run).filter(isMeasured);
      fc.pre(later.length > options.clients);
      const seconds = TIME_MS / 2 / 1000;
      // The backlog of the warm-up cannot raise a client's throughput above its load.
      const expected = sum(fleet('c', options.clients), (id) =>
        Math.min(
          answersMs(run, id).filter(isMeasured).length,
          (options.rate * seconds) / options.clients,
        ),
      );
      // Nor can it make up for the operations that wait behind the last calls.
      const heldMs = sum(run.history, ({ invokedUs, completedUs = Infinity }) =>
        completedUs > 1000 * TIME_MS ? Math.max(0, TIME_MS - invokedUs / 1000) : 0,
      );
      const slack = Math.min(expected / 3, (heldMs * options.rate) / options.clients / 1000);

      expect(Math.abs(throughput * seconds - expected)).toBeLessThanOrEqual(
        options.clients + slack,
      );
      expect(Math.round(throughput * seconds)).toBeLessThanOrEqual(later.length);
      expect(callTime.count).toBeLessThanOrEqual(run.history.length);
      expect(callTime.p50).toBeGreaterThanOrEqual(TRIPS[name] * options.latency);
    },
  ));

test('the end of a latency makes no call faster', () =>
  forAll(fc.tuple(fc.integer({ min: 300, max: 450 }), fc.nat(1000)), 2, async ([latency, seed]) => {
    const { result } = await runExperiment('kv', { time: 5 * latency, latency }, seed);

    expect(result.measured!.callTime.p50).toBeGreaterThanOrEqual(2 * latency);
  }));

test('a fault that does nothing changes nothing', () =>
  forAll(experiments, 2, async ({ name, seed, latency, ...options }) => {
    const faults = [{ id: 'slow', kind: 'delay', atMs: 0, extraMs: [latency, latency] }] as const;
    const alone = await runExperiment(name, { ...options, faults }, seed);
    const named = await runExperiment(name, { ...options, latency, loss: 0 }, seed);

    expect(alone.result.measured).toEqual(named.result.measured);
    expect(alone.result.checked).toEqual(named.result.checked);
  }));

test('nothing is answered while all servers are down', () =>
  forAll(
    fc.tuple(
      experiments.filter(({ name }) => name !== 'chain'),
      fc.constantFrom(0, 200, 1500),
    ),
    4,
    async ([{ name, seed, ...options }, fromMs]) => {
      const crash = `all@${fromMs}ms..${fromMs + 1000}ms`;
      const run = await runExperiment(name, { ...options, rate: 60, crash }, seed);
      fc.pre(answersMs(run).length > 0);

      // A reply may be on its way at the crash, and the next operation may not be due yet.
      expect(run.result.measured!.outageMs).toBeGreaterThan(850);
    },
  ));

test('a clerk that gives up has no answer before the first election', () =>
  forAll(fc.nat(1000), 3, async (seed) => {
    const { result } = await runExperiment(
      'kvraft',
      { time: 300, servers: 3, clocks: 'perfect' },
      seed,
    );

    expect([result.measured!.throughput, result.isUnserved]).toEqual([0, true]);
  }));

test('a call between regions takes their round trip', () =>
  forAll(
    experiments.filter(({ name }) => name.endsWith('raft')),
    2,
    async ({ name, seed, ...options }) => {
      const { result } = await runExperiment(
        name,
        { ...options, time: '4s', latency: 0, profile: 'wan' },
        seed,
      );

      expect(result.measured!.callTime.p50).toBeGreaterThanOrEqual(90);
    },
  ));

test('a job takes the round trips of its tasks', () =>
  forAll(fc.integer({ min: 100, max: 900 }), 2, async (latency) => {
    const { result, plan } = await runExperiment('mapreduce', { time: '1s', servers: 2, latency });

    expect(result.measured!.untilMs).toBeGreaterThan(Number(plan.params['files']) * latency);
  }));

test('a latency just beyond the tolerance gives a similar job', () =>
  forAll(fc.tuple(fc.constantFrom(13, 50), fc.nat(1000)), 2, async ([ms, seed]) => {
    const durationMs = async (latency: number): Promise<number> =>
      (await runExperiment('mapreduce', { time: '1s', servers: 1, latency }, seed)).result.measured!
        .untilMs;
    const ratio = (await durationMs(ms + 1)) / (await durationMs(ms));

    expect(ratio).toBeGreaterThan(1);
    expect(ratio).toBeLessThan(1.1);
  }));

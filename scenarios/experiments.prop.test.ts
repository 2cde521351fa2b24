/** No legal setting of an experiment blames the reference implementation, or passes emptily. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { MAX_CLIENTS, MAX_SERVERS } from '../framework/harness/define/experiment-support.ts';
import type { Settings } from '../framework/harness/experiment/settings.ts';
import { runExperiment } from './testing/run-experiment.ts';

const isDeep = process.env['FAULTLAB_DEEP'] === '1';

/** For each lab, the nodes and roles that exist at every size. */
const TARGETS = {
  mapreduce: { crash: ['w0', 'majority'], partition: ['w0', 'minority', 'coordinator'] },
  kv: { crash: ['server'], partition: ['server', 'c0'] },
  raft: { crash: ['s0', 'leader', 'leader,minority'], partition: ['s0', 'leader', 'majority'] },
  kvraft: { crash: ['s0', 'leader', 'follower'], partition: ['s0', 'leader', 'leader,c0', 'all'] },
  shardkv: {
    crash: ['g1', 'leader', 'g2.minority', 'ctrl0'],
    partition: ['g2.s0', 'leader', 'ctrl1', 'g1'],
  },
};

type Lab = keyof typeof TARGETS;

const maybe = <T>(value: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> =>
  fc.option(value, { nil: undefined, freq: 3 });

function settingsOf(lab: Lab, time: number): fc.Arbitrary<Settings> {
  const window = fc
    .tuple(fc.nat(time - 1), fc.nat(time - 1))
    .chain(([a, b]) =>
      fc.constantFrom('', `@${a}ms`, `@${Math.min(a, b)}ms..${Math.max(a, b) + 1}ms`),
    );
  const faults = (...values: string[]): fc.Arbitrary<string[] | undefined> =>
    maybe(
      fc.array(
        fc.tuple(fc.constantFrom(...values), window).map((parts) => parts.join('')),
        { maxLength: 2 },
      ),
    );
  const size = (max: number): fc.Arbitrary<number | undefined> =>
    maybe(fc.oneof(fc.integer({ min: 1, max: 3 }), fc.integer({ min: 1, max })));
  return fc.record({
    time: fc.constant(time),
    ...(lab !== 'kv' && { servers: size(isDeep ? MAX_SERVERS : 5) }),
    ...(lab !== 'mapreduce' && {
      clients: size(isDeep ? MAX_CLIENTS : 8),
      rate: fc.constantFrom(0.1, 5, 30, 150),
    }),
    loss: faults('0', '5%', '10%', '40%', '100%'),
    latency: faults('1ms', '0..13ms', '5ms..50ms', '0..900ms', '1m'),
    crash: faults(...TARGETS[lab].crash, 'all', 'random'),
    partition: faults(...TARGETS[lab].partition, 'random'),
  });
}

test.for(Object.keys(TARGETS) as Lab[])(
  'the reference of %s passes any experiment',
  async (lab) => {
    const experiments = fc
      .constantFrom(1, 300, 2000, isDeep ? 8000 : 3000)
      .chain((time) => settingsOf(lab, time))
      // These partitions leave no node on the other side, which is an error.
      .filter(
        ({ servers, partition = [] }) =>
          !(lab.endsWith('raft') && servers === 1 && partition.length > 0),
      );
    const property = fc.asyncProperty(experiments, fc.nat(), async (settings, seed) => {
      const { result, overview, plan } = await runExperiment(lab, settings, seed);

      expect([result.verdict, result.reason]).toEqual(['pass', undefined]);
      expect(result.operations).toBeGreaterThan(0);
      const hasMissed = plan.faults.length > 0 && overview!.faults.length === 0;
      expect(hasMissed && result.vacuity === undefined).toBe(false);
    });
    await fc.assert(property, { seed: 1, numRuns: isDeep ? 60 : 6, endOnFailure: true });
  },
);

test.for(['kvraft', 'shardkv'])('a clerk of %s may try many servers', async (lab) => {
  const { result } = await runExperiment(lab, {
    servers: MAX_SERVERS,
    clients: 1,
    time: '300ms',
    loss: 0,
  });

  expect([result.verdict, result.reason]).toEqual(['pass', undefined]);
});

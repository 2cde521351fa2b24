/** Checks that no timer is lost, early or out of order under pauses, slowness and clock faults. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { World, type FaultAction } from '../index.ts';

const anyTimes = fc
  .tuple(fc.nat(100), fc.integer({ min: 1, max: 80 }))
  .map(([atMs, lasts]) => ({ atMs, untilMs: atMs + lasts }));
const anyRange = fc.constantFrom<[number, number]>([0, 0], [1, 1], [0, 20]);
const anyFlap = fc.constantFrom<[number, number] | undefined>(undefined, [3, 4], [10, 1]);
const anyFault = fc
  .tuple(
    anyTimes,
    fc.oneof(
      fc.record({ kind: fc.constant('pause' as const) }),
      fc.record({ kind: fc.constant('slow' as const), stepMs: anyRange }),
      fc.record({
        kind: fc.constant('clock' as const),
        driftPpm: fc.constantFrom(-500_000, -3, 7, 250_000, 500_000),
        flapMs: anyFlap,
      }),
    ),
  )
  .map((parts) => Object.assign({ id: '', node: 'n' }, ...parts) as FaultAction);
const anyFaults = fc
  .array(anyFault, { maxLength: 4 })
  .map((faults) => faults.map((fault, i) => ({ ...fault, id: `f${i}` })));

/** A timer's start time on the node's clock and its duration, in ms. Some timers are cancelled. */
const anyTimer = fc.record({
  setAt: fc.constantFrom(0, 0, 0, 15, 40),
  ms: fc.oneof(fc.nat(120), fc.constantFrom(0.5, 10, 20)),
  isCancelled: fc.constantFrom(false, false, false, true),
});
type AnyTimer = typeof anyTimer extends fc.Arbitrary<infer T> ? T : never;

interface Fired {
  readonly timer: AnyTimer;
  readonly due: number;
  readonly at: number;
}

/** Tolerance for clock rate changes, which round a timer's remaining time to integer µs. */
const ROUNDING_MS = 0.5;

async function fire(
  timers: readonly AnyTimer[],
  faults: readonly FaultAction[],
  ties: 'fifo' | 'random',
) {
  const world = new World('timers', {
    host: nodeHost(),
    plan: { profile: 'steady', faults, ties },
  });
  const fired: Fired[] = [];
  world.addNode(
    'n',
    (env) => {
      const set = (timer: AnyTimer): void => {
        const due = env.now() + timer.ms;
        const taken = env.setTimer(timer.ms, () => {
          fired.push({ timer, due, at: env.now() });
        });
        if (timer.isCancelled) env.setTimer(timer.ms / 2, () => taken.cancel());
      };
      for (const timer of timers) {
        if (timer.setAt === 0) set(timer);
        else env.setTimer(timer.setAt, () => set(timer));
      }
    },
    { isSynchronous: true },
  );
  await world.run();
  expect(world.failure).toBeUndefined();
  return { fired, inQueue: world.kernel.queue.size };
}

test('each timer that is not cancelled fires once, in order, and not early', async () => {
  let late = 0;
  await fc.assert(
    fc.property(
      fc.array(anyTimer, { minLength: 1, maxLength: 20 }),
      anyFaults,
      fc.constantFrom('fifo' as const, 'random' as const),
      async (timers, faults, ties) => {
        const { fired, inQueue } = await fire(timers, faults, ties);
        const kept = timers.filter(({ isCancelled }) => !isCancelled);
        // A cancelled timer may have fired before it was cancelled, so only check the others.
        const once = fired.filter(({ timer }) => !timer.isCancelled);
        expect(new Set(once.map(({ timer }) => timer)).size).toBe(once.length);
        expect(once).toHaveLength(kept.length);
        expect(inQueue).toBe(0);
        for (const { due, at } of fired) expect(at).toBeGreaterThan(due - ROUNDING_MS);
        for (const [i, { due }] of fired.entries()) {
          const next = fired[i + 1];
          if (next !== undefined) expect(next.due).toBeGreaterThan(due - ROUNDING_MS);
        }
        late += fired.filter(({ due, at }) => at > due + 1).length;
      },
    ),
    { numRuns: 1000 },
  );
  expect(late).toBeGreaterThan(200);
});

test('without faults, each timer fires exactly on time', async () => {
  await fc.assert(
    fc.property(fc.array(anyTimer, { maxLength: 30 }), async (timers) => {
      const { fired } = await fire(timers, [], 'fifo');
      for (const { due, at } of fired) expect(at).toBe(due);
    }),
    { numRuns: 1000 },
  );
});

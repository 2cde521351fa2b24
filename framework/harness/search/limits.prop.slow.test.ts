/** Checks the limits of `autoFaults` against what nodes experience, without asking `Tolerance`. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { DiskError, type Env } from '../../../sim/index.ts';
import {
  autoFaultKinds,
  type AutoFaultKind,
  type AutoFaults,
} from '../../definitions/define/auto-faults.ts';
import type { Plan } from '../../definitions/define/plan.ts';
import { defineScenario, type Scenario } from '../../definitions/define/scenario.ts';
import { makePlan } from '../run/make-plan.ts';
import { nodeHost } from '../run/node-host.ts';
import { runPlan, type Run, type RunOptions } from '../run/run-plan.ts';
import { shrink } from '../testing/shrink.ts';
import { searchRuns } from './search.ts';
import { searchNearby } from '../regression/internal/nearby-plans.ts';

const NODES = ['a', 'b', 'c'];
const LINKS = ['a b', 'a c', 'b a', 'b c', 'c a', 'c b'];
const TICK_MS = 10;
const RUN_MS = 100;
/** An upper bound for the latency of the network without faults. */
const LATENCY_MS = 1;

/** The worst that has happened in one run. */
class Experience {
  delayMs = 0;
  pauseMs = 0;
  clockErrorMs = 0;
  downAtOnce = 0;
  duplicates = 0;
  silenceMs = 0;
  /** The time of the latest arrival on each link. */
  readonly heardMs = new Map<string, number>();
  readonly started = new Set<string>();
  readonly crashed = new Set<string>();
  readonly failedDisks = new Set<string>();
  readonly paused = new Set<string>();
  readonly received = new Set<string>();
  readonly punctual = new Set<string>();
}

let worst = new Experience();

function save(env: Env, file: string): void {
  try {
    env.disk.save(file, '1');
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    worst.failedDisks.add(env.id);
  }
}

/** Sends the true time to both peers at each tick. */
function gossip(env: Env, now: () => number): void {
  if (worst.started.has(env.id)) worst.crashed.add(env.id);
  worst.started.add(env.id);
  env.receive({
    time(sentMs: number, from: string) {
      const id = `${from} ${env.id} ${sentMs}`;
      if (worst.received.has(id)) worst.duplicates++;
      worst.received.add(id);
      worst.heardMs.set(`${from} ${env.id}`, now());
      if (now() - sentMs <= LATENCY_MS) worst.punctual.add(id);
      worst.delayMs = Math.max(worst.delayMs, now() - sentMs - LATENCY_MS);
    },
  });
  let tickedMs = now();
  const tick = (): void => {
    worst.pauseMs = Math.max(worst.pauseMs, Math.round(now() - tickedMs) - TICK_MS);
    if (Math.round(now() - tickedMs) > TICK_MS) worst.paused.add(env.id);
    tickedMs = now();
    worst.clockErrorMs = Math.max(worst.clockErrorMs, Math.round(Math.abs(env.now() - now())));
    for (const file of ['x', 'y']) save(env, file);
    for (const to of NODES) if (to !== env.id) env.send(to, 'time', now());
    env.setTimer(TICK_MS, tick);
  };
  env.setTimer(TICK_MS, tick);
}

/** Fails if at least `missing` messages are late or absent, so that there is a plan to shrink. */
function scenarioWith(autoFaults: AutoFaults, missing: number): Scenario {
  return defineScenario({
    name: 'gossip',
    description: 'three nodes send each other the time',
    autoFaults,
    setup(t) {
      worst = new Experience();
      t.addNodes(NODES, (env) => gossip(env, () => t.now()));
    },
    async run(t) {
      while (t.now() < RUN_MS + TICK_MS / 2) {
        const down = NODES.filter((id) => t.world.machine(id).currentIncarnation?.alive !== true);
        worst.downAtOnce = Math.max(worst.downAtOnce, down.length);
        const heardMs = Math.min(...LINKS.map((link) => worst.heardMs.get(link) ?? 0));
        worst.silenceMs = Math.max(worst.silenceMs, t.now() - heardMs - LATENCY_MS);
        await t.sleep(1);
      }
      const sent = (6 * RUN_MS) / TICK_MS;
      t.expect('few are missing', sent - worst.punctual.size < missing, () => 'too many');
    },
  });
}

function expectWithin(limits: AutoFaults, plan: Plan, { result }: Run): void {
  const { maxMs = Infinity, maxFaults = Infinity, maxDown = Infinity } = limits;
  const { maxClockMs = maxMs } = limits;
  const added = [...plan.faults, ...plan.overrides];
  const isListed = (kind: AutoFaultKind, id: string): boolean =>
    [limits[kind]].flat().some((one) => one === true || one === id);
  const spared = NODES.filter((id) => !autoFaultKinds.some((kind) => isListed(kind, id)));
  const punctualOn = (link: string): number =>
    [...worst.punctual].filter((id) => id.startsWith(link)).length;
  const broken = Object.entries({
    maxFaults: added.length > maxFaults,
    maxDown: worst.downAtOnce > maxDown,
    silence: 2 * TICK_MS <= maxMs && worst.silenceMs > maxMs + 2 * TICK_MS,
    crashList: [...worst.crashed].some((id) => !isListed('crash', id)),
    pauseList: [...worst.paused].some((id) => !isListed('pause', id) && !limits.slow),
    diskList: [...worst.failedDisks].some((id) => !isListed('disk', id)),
    sparedLink: spared.length === 2 && punctualOn(spared.join(' ')) < RUN_MS / TICK_MS,
    // A message also waits for a receiver that is paused.
    delay:
      !limits.pause &&
      !limits.slow &&
      worst.delayMs > (limits.delay || limits.duplicate ? maxMs : 0),
    pause: worst.pauseMs > (limits.pause || limits.slow ? maxMs : 0),
    clock: worst.clockErrorMs > (limits.clock || limits.drift ? maxClockMs : 0),
    crash: !limits.crash && result.activity['crashes']! > 0,
    duplicate: !limits.duplicate && worst.duplicates > 0,
    loss: !limits.loss && !limits.partition && !limits.crash && result.activity['lost']! > 0,
  }).flatMap(([name, isBroken]) => (isBroken ? [{ name, added }] : []));
  expect(broken).toEqual([]);
}

/** Most kinds are off, so that faults of one kind often overlap. */
const on = fc.constantFrom<(boolean | string[])[]>(false, false, false, true, ['a']);
const kinds = {
  crash: on,
  pause: on,
  partition: on,
  loss: on,
  delay: on,
  duplicate: on,
  clock: on,
  drift: on,
  slow: on,
  disk: on,
};
const bounds = {
  maxMs: fc.integer({ min: 5, max: 40 }),
  maxClockMs: fc.integer({ min: 1, max: 40 }),
  maxFaults: fc.integer({ min: 1, max: 6 }),
  maxDown: fc.integer({ min: 1, max: 2 }),
};
const settings = fc
  .tuple(fc.record(kinds), fc.record(bounds, { requiredKeys: [] }))
  .map(([some, limits]): AutoFaults => ({ ...some, ...limits }));

const MANY_RUNS = { meta: { budget: [850_000, 'each case is a search and a shrink'] } } as const;

test('the search, shrinking and nearby plans stay within autoFaults', MANY_RUNS, async () => {
  let shrunkPlans = 0;
  const holds = async (autoFaults: AutoFaults, seed: number, missing: number): Promise<void> => {
    const scenario = scenarioWith(autoFaults, missing);
    const run = async (plan: Plan, how: Partial<RunOptions> = {}): Promise<Run> =>
      await runPlan(scenario, plan, { ...how, host: nodeHost() });
    const checked = async (plan: Plan): Promise<Run> => {
      const done = await run(plan);
      expectWithin(autoFaults, plan, done);
      return done;
    };
    let last = makePlan(scenario, String(seed));
    for await (const one of searchRuns(last, { run })) {
      expectWithin(autoFaults, one.plan, one.run);
      last = one.plan;
    }
    const shrunk = await shrink(scenario, last, { host: nodeHost(), maxRuns: 80 });
    if (shrunk === undefined) return;
    shrunkPlans++;
    const { limits } = await checked(shrunk.plan);
    const expected = { verdict: 'violation', signature: 'another failure' } as const;
    await searchNearby({ plan: shrunk.plan, expected, limits, count: 12, run: checked });
  };
  const property = fc.property(settings, fc.nat(), fc.constantFrom(3, 8, 20), holds);
  const off = { crash: false, pause: false, partition: false, loss: false, duplicate: false };
  const examples = [1, 2].flatMap((seed): Parameters<typeof holds>[] => [
    [{ ...off, clock: true, delay: true, maxMs: 30 }, seed, 99],
    [{ ...off, loss: true, delay: true, maxFaults: 2 }, seed, 8],
    [{ ...off, delay: false, loss: true, maxMs: 20 }, seed, 99],
    [{ ...off, delay: false, partition: true, maxMs: 20 }, seed, 99],
    [{ ...off, delay: false, crash: true, maxMs: 20 }, seed, 99],
    [{ ...off, delay: true, crash: ['a'], pause: true, loss: true, maxMs: 20 }, seed, 99],
  ]);
  await fc.assert(property, { examples, endOnFailure: true });

  expect(shrunkPlans).toBeGreaterThan(10);
});

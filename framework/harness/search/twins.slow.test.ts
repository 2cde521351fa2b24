/** Tests the claims of the search, the shrinker and regressions on generated programs. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { falseLines } from '../../explain/testing/false-lines.ts';
import { Trace } from '../../../sim/index.ts';
import type { UntriedFaults } from '../../definitions/define/auto-faults.ts';
import type { Plan } from '../../definitions/define/plan.ts';
import type { Scenario } from '../../definitions/define/scenario.ts';
import { addExtents, type SearchExtent } from '../../definitions/define/search-extent.ts';
import { checkFixed } from '../regression/check-fixed.ts';
import { makePlan, startOfSearch } from '../run/make-plan.ts';
import { nodeHost } from '../run/node-host.ts';
import { runPlan, type Run, type RunOptions } from '../run/run-plan.ts';
import { shrink } from '../testing/shrink.ts';
import { twinOf, twinSpecs, type TwinSpec } from '../testing/twins.ts';
import { Origin } from './origin.ts';
import type { Runner } from './runner.ts';
import { ROUND_PARTS } from './round.ts';
import { extentOf, startRound } from './search.ts';

const PROGRAMS_PER_WEAKNESS = process.env['FAULTLAB_DEEP'] === '1' ? Infinity : 2;

const generated = [...(await fc.sample(twinSpecs, { seed: 1, numRuns: 1000 })).entries()];
const programs = [
  ...Map.groupBy(generated, ([, { weakness }]) => JSON.stringify(weakness)).values(),
].flatMap((same) => same.slice(0, PROGRAMS_PER_WEAKNESS));

const run = (scenario: Scenario, plan: Plan, how: Partial<RunOptions> = {}): Promise<Run> =>
  runPlan(scenario, plan, { ...how, host: nodeHost() });

/** Searches until a single fault fails, or until the search claims to have tried them all. */
async function search(
  scenario: Scenario,
  seed: number,
): Promise<{
  failed: Run[];
  singles: SearchExtent['singleFaults'];
  untried?: UntriedFaults | undefined;
}> {
  const runner: Runner = { run: (plan, how) => run(scenario, plan, how) };
  const origin = new Origin(startOfSearch(scenario, makePlan(scenario, `${seed}-1`)));
  const failed: Run[] = [];
  let extent: SearchExtent | undefined;
  let untried: UntriedFaults | undefined;
  for (let number = 1; number <= 20; number++) {
    const first = startOfSearch(scenario, makePlan(scenario, `${seed}-${number}`));
    const round = await startRound(first, runner, { origin, number });
    for (let part = 0; part < ROUND_PARTS && !failed.some(isSingle); part++) {
      // The odd parts are the single faults. One round of the other strategies is enough.
      if (number > 1 && part % 2 === 0) continue;
      for await (const one of round(part)) {
        extent = addExtents(extent, extentOf(one));
        untried ??= one.kinds?.untried;
        if (one.run.result.verdict !== 'pass') failed.push(one.run);
      }
    }
    const singles = extent!.singleFaults;
    if (singles.tried === singles.total || failed.some(isSingle))
      return { failed, singles, untried };
  }
  throw new Error('the search does not finish its single faults');
}

const isSingle = ({ plan }: Run): boolean => plan.strategy === 'single faults';

/** Returns true if the weakness needs a fault on a message of the tester, which is immune. */
function isOutOfReach({ sender, weakness: [, kinds] }: TwinSpec): boolean {
  return sender === 'tester' && !('crash' in kinds || 'pause' in kinds);
}

/** Shrinks a failure of the weak twin, and checks that the correct twin counts as its fix. */
async function checkRegression(spec: TwinSpec, failed: Run): Promise<void> {
  const [weak, correct] = [twinOf(spec, 'weak'), twinOf(spec, 'correct')];
  const shrunk = (await shrink(weak, failed.plan, { host: nodeHost(), maxRuns: 60 }))!;
  const passed = await run(correct, shrunk.plan);
  const saved = { file: 'twin.json', plan: shrunk.plan, expected: shrunk, passed };
  const { failure } = await checkFixed({ ...saved, count: 8, run: (plan) => run(correct, plan) });

  expect((await run(weak, shrunk.plan)).result.check).toBe(failed.result.check);
  expect(passed.result.verdict, 'the regression on the correct twin').toBe('pass');
  expect(failure?.run.plan, 'a variation that fails the correct twin').toBeUndefined();
}

async function checkTimeline(spec: TwinSpec, { plan }: Run): Promise<void> {
  const trace = new Trace();
  const traced = await run(twinOf(spec, 'weak'), plan, { trace });

  expect(falseLines({ ...traced, trace: trace.toColumns() })).toEqual([]);
}

test.for(programs)('program %i gets no false claim: %j', async ([seed, spec]) => {
  const correct = await search(twinOf(spec, 'correct'), seed);
  const weak = await search(twinOf(spec, 'weak'), seed);
  // A lossy network can expose the bug in the very first run, which then has no single faults.
  const failsAnyway =
    weak.singles.total === 0 &&
    weak.failed.length > 0 &&
    weak.failed[0]!.plan.strategy === undefined;
  const isExcused = isOutOfReach(spec) && weak.untried?.immunePeers?.includes('t.call') === true;

  expect(correct.failed[0]?.plan, 'a plan that fails the correct twin').toBeUndefined();
  expect(
    weak.failed.some(isSingle) || isExcused || failsAnyway,
    'a single fault finds the bug',
  ).toBe(true);
  for (const failed of weak.failed.slice(0, 4)) await checkTimeline(spec, failed);
  for (const failed of new Set([weak.failed[0], weak.failed.at(-1)]))
    if (failed !== undefined) await checkRegression(spec, failed);
});

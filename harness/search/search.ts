import { Streams, type Random } from '../../sim/index.ts';
import { checkAutoFaults, type AutoFaultKind } from '../define/auto-faults.ts';
import type { Plan } from '../define/plan.ts';
import { Tolerance } from '../define/tolerance.ts';
import { isAsExpected } from '../judge/result.ts';
import type { Run, RunOptions } from '../run/run-plan.ts';
import { withAimedFault, withRandomNetwork, type ObservedPlan } from './aim-fault.ts';
import { Injector, type Strategy } from './injector.ts';
import { bareMajorities } from './majorities.ts';
import { Observer } from './observer.ts';
import { linkPriorities } from './priorities.ts';
import { interruptedRecoveries, interruptedTakeovers } from './recoveries.ts';
import { Triggers } from './triggers.ts';

/** Runs the plans of a search. */
export interface Runner {
  readonly run: (plan: Plan, options: Pick<RunOptions, 'attach'>) => Promise<Run>;
  /** Called whenever the plan of the current run grows, in case that run never returns. */
  readonly planned?: ((plan: Plan) => void) | undefined;
  /** Called with a description of each failure that its replay did not repeat. */
  readonly warn?: ((text: string) => void) | undefined;
}

/** One run of a search. `seen` is empty if the run's faults were chosen while it ran. */
export interface SearchRun extends ObservedPlan {
  readonly run: Run;
}

type Runs = AsyncGenerator<SearchRun, void, void>;

/** The number of faults that are aimed one after the other. */
const AIMED_FAULTS = 4;

/** The number of random networks that half of the sequences try before they aim a fault. */
const RANDOM_NETWORKS = 4;

const triggers: Strategy = (injector) => new Triggers(injector);

/** The strategies of the runs that follow the aimed faults. The mix was chosen by measurement. */
const MIX: readonly (readonly Strategy[])[] = [
  ...[1, 2, 3, 4].flatMap(() => [[triggers], [bareMajorities], [triggers], [triggers]]),
  [triggers, bareMajorities],
  [triggers, linkPriorities],
  [linkPriorities],
  ...Array.from({ length: 6 }, () => [interruptedRecoveries]),
  ...Array.from({ length: 3 }, () => [interruptedTakeovers]),
];

/**
 * Runs a plan, and then about 35 variants of it with added faults. Ends after the first run
 * that fails. The runs depend only on the plan, the scenario's limits and the code.
 * @throws PlanError if `autoFaults` is invalid
 */
export async function* searchRuns(first: Plan, runner: Runner): Runs {
  const base = await observe(first, runner);
  const { autoFaults, nodes } = base.tolerance.limits;
  if (!isAsExpected(base.run.result)) return yield base;
  checkAutoFaults(autoFaults, nodes);
  yield base;
  for await (const one of variantsOf(base, runner)) {
    yield one;
    if (!isAsExpected(one.run.result)) return;
  }
}

async function* variantsOf(base: SearchRun, runner: Runner): Runs {
  const random = new Streams(base.plan.seed).stream('auto faults');
  let last = base;
  for (let left = random.chance(1, 2) ? RANDOM_NETWORKS : 0; left > 0; left--) {
    const plan = withRandomNetwork(base, random);
    if (plan === undefined) continue;
    last = await observe(plan, runner, base.tolerance);
    if (hasOtherNodes(last.run, base.run))
      last = await observe({ ...plan, streamSeed: base.plan.streamSeed }, runner, base.tolerance);
    yield last;
  }
  // Each fault is aimed at the previous run, so it can hit the recovery from an earlier fault.
  const kinds = drawKinds(base.tolerance, random);
  for (let used = last.plan.faults.length - base.plan.faults.length; used < AIMED_FAULTS; used++) {
    const plan = withAimedFault(last, kinds, random);
    if (plan === undefined) break;
    yield (last = await observe(plan, runner, base.tolerance));
  }
  for (const [i, strategies] of MIX.entries()) yield await runWith(strategies, base, i, runner);
}

/** Runs a plan, and records its messages and steps. */
async function observe(plan: Plan, runner: Runner, known?: Tolerance): Promise<SearchRun> {
  let seen = new Observer();
  const run = await runner.run(plan, {
    attach: (world) => void (seen = new Observer().attach(world)),
  });
  const tolerance = known ?? new Tolerance(run.limits ?? { autoFaults: {}, nodes: [] }, plan);
  return { plan, run, seen, tolerance };
}

/**
 * Returns true if `setup` has drawn other nodes from other random streams. Such a run has to be
 * repeated with the first run's streams, because the faults and limits name the first run's nodes.
 */
function hasOtherNodes({ nodes }: Run, first: Run): boolean {
  // A run has no nodes if it hung or if `setup` threw. That failure must be reported.
  const idsOf = (some: Run['nodes']): string =>
    some
      .map(({ id }) => id)
      .sort()
      .join();
  return nodes.length > 0 && idsOf(nodes) !== idsOf(first.nodes);
}

/** Runs a plan, by default with other random streams, and lets the strategies add faults to it. */
async function runWith(
  strategies: readonly Strategy[],
  base: SearchRun,
  variant: number,
  runner: Runner,
  keepsStreams: boolean = false,
): Promise<SearchRun> {
  const streamSeed = keepsStreams ? base.plan.streamSeed : `${base.plan.streamSeed}/${variant}`;
  const stream = keepsStreams ? `search/${variant}` : 'search';
  const start: Plan = { ...base.plan, streamSeed, flushOnHeal: true };
  let plan = start;
  const attach: RunOptions['attach'] = (world) => {
    const injector = new Injector(world, { ...base, plan: start }, world.streams.once(stream));
    injector.onChange = runner.planned;
    plan = injector.plan;
    const listeners = strategies.map((strategy) => strategy(injector));
    new Observer().attach(world, {
      onStep(step) {
        for (const listener of listeners) listener.onStep?.(step);
      },
      onMessage(message) {
        let fate;
        for (const listener of listeners) fate ??= listener.onMessage?.(message);
        return fate;
      },
    });
  };
  const live = await runner.run(start, { attach });
  if (!keepsStreams && hasOtherNodes(live, base.run))
    return await runWith(strategies, base, variant, runner, true);
  // Report a failure from a run of the plan alone, so that its digest and events are a replay's.
  const isFinal = isAsExpected(live.result) || ['hang', 'leak'].includes(live.result.check!);
  const run = isFinal ? { ...live, plan } : await runner.run(plan, {});
  if (!isFinal && isAsExpected(run.result)) {
    const { verdict, checkTitle = verdict, reason = 'unexpected verdict' } = live.result;
    runner.warn?.(
      'a run of the search failed, but passed when it was replayed. Some state may outlive a ' +
        'run, such as a module-level variable, or the replay may have reordered a fault and an ' +
        'event of the same microsecond. A longer search may find a failure that repeats.\n' +
        `The failure was: ${checkTitle}: ${reason}`,
    );
  }
  return { plan, run, seen: new Observer(), tolerance: base.tolerance };
}

/**
 * Returns the kinds of fault for one sequence of runs. Half of the sequences use only two draws of
 * a kind, because a bug often needs the same kind several times (swarm testing).
 */
export function drawKinds(tolerance: Tolerance, random: Random): readonly AutoFaultKind[] {
  const kinds = tolerance.kinds();
  // Crashes are drawn twice as often, because they have the most places to be aimed at.
  if (kinds.includes('crash')) kinds.push('crash');
  if (kinds.length === 0 || random.chance(1, 2)) return kinds;
  return [random.pick(kinds), random.pick(kinds)];
}

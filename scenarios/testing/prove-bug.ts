import type { TracedFailure } from '../../framework/explain/timeline/timeline.ts';
import { Trace } from '../../sim/index.ts';
import type { Pack } from '../../framework/pack/pack.ts';
import type { KnownBug } from '../../framework/definitions/define/known-bug.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import { loadCode } from '../../tools/testing/code/node-loader.ts';
import { SeedsFailed } from '../../tools/testing/run/over-seeds.ts';
import { runUnchecked } from '../../tools/testing/run/run-scenario.ts';

/** Describes how a scenario caught a known bug. */
export interface CaughtBug {
  readonly scenario: string;
  /** Number of seeds that were run, including the one that failed. */
  readonly seeds: number;
  readonly check: string;
}

/**
 * Verifies a known bug: each of its scenarios must catch it, and the reference implementation must
 * pass the same plan.
 * @param maxSeeds maximum number of seeds to try per scenario
 * @param first the first seed to try, which lets a test skip seeds that are known to pass
 * @throws SeedsFailed
 */
export async function proveBug(
  pack: Pack,
  bug: KnownBug,
  maxSeeds: number,
  first: number = 1,
): Promise<CaughtBug[]> {
  const caught = await catchBug(pack, bug, maxSeeds, first);
  return caught.map(({ scenario, seeds, result }) => ({
    scenario,
    seeds,
    check: result.check ?? '',
  }));
}

/** A failed run of a known bug. */
interface BugFailure extends Omit<CaughtBug, 'check'> {
  readonly result: RunResult;
  /** Repeats the run with a trace. */
  traced(): Promise<TracedFailure>;
}

/** Does the work of {@link proveBug}, and returns the whole result of each failed run. */
export async function catchBug(
  pack: Pack,
  bug: KnownBug,
  maxSeeds: number,
  first: number = 1,
): Promise<BugFailure[]> {
  if (!(maxSeeds >= 1))
    throw new RangeError(`proveBug: maxSeeds: expected at least 1, got ${maxSeeds}`);
  if (bug.scenarios.length === 0) throw new SeedsFailed(`${bug.id} names no scenario`);
  const caught: BugFailure[] = [];
  for (const name of bug.scenarios) {
    const own = pack.scenarios.find((one) => one.name === name);
    const { scenario, implementation } = await loadCode({ scenario: own ?? name, bug });
    for (let seed = first; ; seed++) {
      if (seed >= first + maxSeeds)
        throw new SeedsFailed(`${bug.id} was not caught in ${maxSeeds} seeds of ${name}`);
      const { plan, result } = await runUnchecked(scenario, seed, { implementation });
      if (result.verdict === 'pass') continue;
      const what = `${bug.id}: seed ${seed} of ${name}`;
      if (result.class !== bug.class) {
        throw new SeedsFailed(`${what}: expected a ${bug.class} violation, got ${result.reason}`);
      }
      const reference = await runUnchecked(scenario, plan, {});
      if (reference.result.verdict !== 'pass') {
        throw new SeedsFailed(
          `${what}: the reference implementation fails too: ${reference.result.reason}`,
        );
      }
      const traced = async (): Promise<TracedFailure> => {
        const trace = new Trace();
        const { history } = await runUnchecked(scenario, plan, { implementation, trace });
        return { result, plan, history, focus: pack, trace: trace.toColumns() };
      };
      caught.push({ scenario: name, seeds: seed - first + 1, result, traced });
      break;
    }
  }
  return caught;
}

import type { Tester } from '../../framework/definitions/define/tester.ts';
import type { ScenarioTester } from '../../framework/harness/run/scenario-tester.ts';
import { isBuiltFromParts } from '../../framework/loader/user-code/complete-layers.ts';
import type { MakeRaft } from '../../raft/index.ts';

/** Two servers move apart by a message delay of 1 ms within one election timeout. */
const STEP_PPM = 3000;
/** The number of different rates. The handout promises that no clock is more than 2% slow. */
const RATES = 7;

/**
 * Makes each server's clock a little slower than that of the one before it. Otherwise servers that
 * poll would do so at the same instants forever, which real machines never do. The steps are fixed,
 * because random rates can be nearly equal. The reference does not poll, and keeps its clocks.
 */
export function spreadClocks(
  make: MakeRaft,
  t: Pick<Tester<unknown, unknown>, 'world' | 'plan'>,
  ids: readonly string[],
): void {
  const { world, plan, checks } = t as ScenarioTester;
  // A known bug keeps its rates, because naming a seed's own clocks must not change its verdict.
  if (isBuiltFromParts(make) || (!checks.isKnownBug && plan.hasChosenClocks === true)) return;
  for (const [i, id] of ids.entries())
    world.machine(id).clock.slowDown(world.kernel.now, STEP_PPM * (i % RATES));
}

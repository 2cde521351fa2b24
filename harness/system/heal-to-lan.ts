import type { Phases } from '../define/phases.ts';
import type { Tester } from '../define/tester.ts';
import type { Cluster } from './definition.ts';

/**
 * Like {@link Cluster.healAndFinish}, but also switches to the `lan` network profile. Use it as the
 * `run` of a scenario whose protocol promises progress only once messages arrive in time.
 */
export async function healToLan(t: Tester<Phases, unknown>, cluster: Cluster): Promise<void> {
  const { warmUpMs, chaosMs, safetyOnly } = t.params;
  await t.sleep(warmUpMs + chaosMs);
  if (!safetyOnly) t.world.network.setProfile('lan');
  await cluster.healAndFinish();
}

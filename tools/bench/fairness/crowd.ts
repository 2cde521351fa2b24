/**
 * Draws experiments with many clients and one short fault. A system that carries a load must also
 * work off the backlog of such a fault, although its own retries add to it.
 */
import { roleNames } from '../../../framework/harness/experiment/targets.ts';
import { hardwareProfiles, type Random } from '../../../sim/index.ts';
import { topologyOfTrial } from './draw.ts';
import { isRefusal, resultOf, type Trial } from './law.ts';

/** The highest rate that is tried, in operations per second. */
const MAX_RATE = 200;

/** A system carries a rate if nine operations in ten end within this time of being due, in ms. */
const MAX_LATENCY_MS = 500;

/** Returns undefined if the system takes no such clients, or carries none of the rates. */
export async function drawCrowdedTrial(name: string, random: Random): Promise<Trial | undefined> {
  const crowd: Trial = {
    name,
    seed: random.between(1, 999),
    clients: random.between(20, 40),
    time: 6000,
    hardware: random.pick([...hardwareProfiles.keys()]),
  };
  let trial: Trial | undefined;
  try {
    const role = random.pick(roleNames(topologyOfTrial(crowd)));
    const window = `@2000ms..${random.between(2300, 3000)}ms`;
    const fault = random.pick([
      { pause: `all${window}` },
      { loss: `100%${window}` },
      { crash: `${role}${window}` },
    ]);
    // Start low, because a run far above the system's capacity takes long.
    for (let rate = random.between(5, 10); rate <= MAX_RATE; rate *= 2) {
      const { measured } = await resultOf({ ...crowd, rate, loss: 0 });
      if ((measured?.latency?.p90 ?? Infinity) > MAX_LATENCY_MS) break;
      trial = { ...crowd, rate, ...fault };
    }
  } catch (error) {
    if (!isRefusal(error)) throw error;
  }
  return trial;
}

/** Reports a run that takes long, because a test runner prints nothing until the test has ended. */
import { threadCpuUsage } from 'node:process';
import type { World } from '../../../sim/index.ts';
import type { Plan } from '../../../framework/definitions/define/plan.ts';
import { seedText } from '../../../framework/definitions/define/run-seed.ts';
import { limitsOfEnvironment, SLOW_MS } from '../../../framework/loader/workers/node-limits.ts';
import type { Watched } from '../code/node-hang.ts';
import { printNow } from '../test-runner/node-test-runner.ts';

/** The scenarios of which a slow run was reported. Shrinking would repeat that line many times. */
const reported = new Set<string>();

/** Returns options with which a run prints how far it has come, once it has become slow. */
export function reportingSlowRun(watched: Watched, plan: Plan): Watched {
  const [{ host }, { scenario }] = [watched, plan];
  const { slowMs = SLOW_MS } = limitsOfEnvironment();
  const start = threadCpuUsage();
  let world: World | undefined;
  const reportIfSlow = (): void => {
    if (world === undefined || reported.has(scenario)) return;
    const { user, system } = threadCpuUsage(start);
    if (user + system < 1000 * slowMs) return;
    reported.add(scenario);
    const time = `${(world.kernel.now / 1e6).toFixed(1)} s of virtual time`;
    const progress = `${world.events} events and ${time}`;
    printNow(`a run of ${scenario} (${seedText(plan)}) has not ended after ${progress}`);
  };
  return {
    ...watched,
    attach(started) {
      world = started;
      watched.attach?.(started);
    },
    host: {
      ...host,
      yield(next) {
        reportIfSlow();
        host.yield(next);
      },
    },
  };
}

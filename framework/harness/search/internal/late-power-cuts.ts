/**
 * Cuts the power some time after a node has come to trust data that is not on its disk. With the
 * `writeback` profile, that happens after a failed fsync, and after a crash that has ended only the
 * process. The node must first get the time to act on the data, for example to acknowledge a retry.
 */
import { MIN_RESTART_MS } from '../conditions.ts';
import { logUniform } from './durations.ts';
import type { Injector, Strategy } from './injector.ts';
import type { NodeEffect } from './observer.ts';

const DOWN_MS = 1;

/** A crash may again end only the process, so a power cut can take several attempts. */
const MAX_CUTS = 6;

export const latePowerCuts: Strategy = (injector) => {
  const { random, survey, world, tolerance } = injector;
  const failsFsync = tolerance.targetsOf('disk').length > 0 && random.chance(1, 3);
  const writes = [...survey.sites.groups.values()]
    .filter(({ stored }) => stored[0]!.kind === 'write')
    .reduce((sum, { count }) => sum + count, 0);
  let firstFaults = random.pick([1, 2, 4, 8]);
  const firstOdds = Math.max(2, Math.ceil(writes / (firstFaults + 1)));
  const cutOdds = random.pick([1, 2, 4, 8]);
  let cuts = MAX_CUTS;
  return {
    onStep(step) {
      const { node, write } = step;
      if (!injector.canName(node)) return;
      if (world.disk(node).hidesLoss(node)) {
        if (cuts > 0 && random.chance(1, cutOdds) && cutPower(injector, step)) cuts--;
      } else if (write !== undefined && firstFaults > 0 && random.chance(1, firstOdds)) {
        firstFaults--;
        if (failsFsync) failNextFsync(injector, node);
        else crashAt(injector, step, 'after');
        // A node can also rely on the data without taking another step that the search sees.
        if (random.chance(1, 3)) {
          const afterMs = DOWN_MS + logUniform(1 + Math.ceil(survey.endUs / 1000), random);
          injector.addAfter(1000 * afterMs, { kind: 'crash', node }, DOWN_MS);
        }
      }
    },
  };
};

function failNextFsync(injector: Injector, node: string): void {
  const fault = { kind: 'disk-error', node, ops: ['fsync'], ppm: 1_000_000, nth: 1 } as const;
  const ms = Math.min(injector.limitMs, 1 + Math.ceil(injector.survey.endUs / 1000));
  injector.add({ ...fault, restartMs: Math.min(MIN_RESTART_MS, ms) }, ms);
}

function crashAt(
  injector: Injector,
  { node, write }: NodeEffect,
  when: 'before' | 'after',
): boolean {
  const point = { kind: 'crash-point', node, ...write, when, downMs: DOWN_MS } as const;
  return injector.add(point, DOWN_MS) !== undefined;
}

/** Crashes the node at its write, or once its message has arrived. Returns false if it may not. */
function cutPower(injector: Injector, step: NodeEffect): boolean {
  const { random, world } = injector;
  if (step.write !== undefined) return crashAt(injector, step, random.pick(['before', 'after']));
  const [, latencyUs] = world.network.profile.latencyUs;
  return injector.addAfter(latencyUs, { kind: 'crash', node: step.node }, DOWN_MS) !== undefined;
}

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import type { Persister } from '../../raft/index.ts';
import { World } from '../../sim/index.ts';
import { raftChaos } from './chaos/chaos.ts';
import { plannedPersister } from './persister.ts';

type Step = (persister: Persister) => void;

/** Runs each list of steps in a new incarnation, and returns the contents before every step. */
async function contentsOf(kind: string, lives: readonly Step[][]): Promise<unknown[]> {
  const plan = makePlan(raftChaos(3), '1', { params: { persister: kind } });
  const world = new World(1, { host: nodeHost(), plan: { disk: 'lossy' } });
  const contents: unknown[] = [];
  world.addNode('s0', (env) => {
    const persister = plannedPersister({ plan, world }, env);
    for (const step of [...(lives[env.incarnation - 1] ?? []), undefined]) {
      contents.push([persister.readState(), persister.readSnapshot(), persister.stateSize()]);
      step?.(persister);
    }
  });
  world.addNode('operator', async (env) => {
    for (let restarts = 0; restarts < lives.length; restarts++) {
      await env.sleep(1);
      world.crash('s0');
      world.restart('s0');
    }
  });
  await world.run();
  if (world.kernel.failure !== undefined) throw new Error(world.kernel.failure.message);
  return contents;
}

test('both persisters return the same state and snapshot, before and after crashes', async () => {
  const text = fc.string({
    unit: fc.constantFrom('1', '-1 ', ' ', '\n', 'é', '\ud83d'),
    maxLength: 4,
  });
  const step = fc.oneof(
    text.map(
      (added): Step =>
        (persister) =>
          persister.append(added),
    ),
    fc.tuple(text, fc.option(text, { nil: undefined })).map(
      ([state, snapshot]): Step =>
        (persister) =>
          persister.save(state, snapshot),
    ),
  );
  const lives = fc.array(fc.array(step, { maxLength: 4 }), { maxLength: 4 });
  const agree = fc.property(lives, async (steps) => {
    expect(await contentsOf('journal', steps)).toEqual(await contentsOf('files', steps));
  });
  await fc.assert(agree, { seed: 1 });
});

test.each<[string, Step]>([
  ['save: the state', (persister) => persister.save({} as never, undefined)],
  ['save: the snapshot', (persister) => persister.save('', {} as never)],
  ['append: the argument', (persister) => persister.append({} as never)],
])('the journal rejects an object (%s)', async (name, step) => {
  await expect(contentsOf('journal', [[step]])).rejects.toThrow(
    `persister.${name} must be a string, got object`,
  );
});

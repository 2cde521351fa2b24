import type { Decisions } from '../../definitions/define/plan.ts';
import type { Tester } from '../../definitions/define/tester.ts';

/** The number of power cuts per run. It is limited, so that code which never syncs can finish. */
const MAX_CUTS = 12;
const DOWN_MS = 20;
/** How much longer an fsync takes, in ms. Several messages can cross the network meanwhile. */
const FSYNC_MS = 10;

/**
 * A world in which a crash damages unsynced writes, but not the messages that were already sent.
 */
export const losesUnsyncedWrites: Partial<Decisions> = { profile: 'lan', disk: 'torn' };

/**
 * Plays the worst disk that the labs allow. Its fsync is slow, and a node often loses power right
 * after it has sent a message while some of its writes were not durable. A message that promises
 * too much thus becomes a lie, whatever its format is. Call it in a scenario's `run`.
 */
export function cutPowerWhileUnsynced(t: Tester<unknown, unknown>, nodes: readonly string[]): void {
  const { world } = t;
  const random = world.streams.stream('power cuts');
  t.inject({ kind: 'disk-slow', node: nodes, extraMs: [FSYNC_MS, FSYNC_MS] });
  let cuts = 0;
  world.network.tap(({ from, timeUs }) => {
    if (cuts === MAX_CUTS || !nodes.includes(from)) return;
    if (!world.disk(from).hasUnsynced(from) || random.chance(1, 2)) return;
    const atMs = (timeUs + 1) / 1000;
    const untilMs = (timeUs + 1000 * DOWN_MS) / 1000;
    world.inject([{ id: `power cut ${++cuts}`, kind: 'crash', node: from, atMs, untilMs }]);
  }, false);
}

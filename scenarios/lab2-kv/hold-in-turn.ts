import { z } from 'zod';
import type { KvClerk, KvLayers, Lock } from '../../kvsrv/index.ts';
import type { AimedFaults, Env, FaultAction, Random } from '../../sim/index.ts';
import { drawChaos } from '../../framework/definitions/define/chaos.ts';
import type { Phases } from '../../framework/definitions/define/phases.ts';
import type { Intent } from '../../framework/definitions/define/plan.ts';
import type { DrawStream } from '../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import { patienceSettings } from '../../framework/definitions/define/clients.ts';
import { sleepUntil, startField } from '../../framework/definitions/define/follow-faults.ts';
import { addLock } from './recorded-lock.ts';

/** An operation that acquires nested locks, holds them, and releases them. */
export const holdIntent: z.ZodType<{
  op: 'hold';
  locks: string[];
  holdMs: number;
  atMs?: number | undefined;
}> = z.strictObject({
  op: z.literal('hold'),
  locks: z.array(z.string()).min(1),
  holdMs: z.number().min(0).max(3_600_000),
  atMs: startField,
});

/** Draws one client's operations on the given number of locks. */
export function drawHolds(
  random: Random,
  what: { readonly rounds: number; readonly locks: number; readonly holdMs: number },
): Intent[] {
  return Array.from({ length: what.rounds }, () => {
    // Locks are always acquired in the same order, because nested locks could otherwise deadlock.
    const first = random.below(what.locks);
    const last = random.chance(1, 3) ? what.locks - 1 : first;
    const locks = Array.from({ length: last - first + 1 }, (_, j) => `l${first + j}`);
    return { op: 'hold', locks, holdMs: random.between(0, what.holdMs) };
  });
}

/**
 * Adds the plan's clients, which acquire, hold and release locks.
 * @param isOver makes a client stop early, at a moment when it holds no lock
 */
export function addHolders<P>(
  t: Tester<P, Pick<KvLayers, 'makeLock'>>,
  makeClerk: (env: Env, settings: z.output<typeof patienceSettings>) => KvClerk,
  isOver?: () => boolean,
): void {
  for (const client of t.clients) {
    const intents = t.intentsOf(client, holdIntent);
    const settings = t.settingsOf(client, patienceSettings);
    t.addClient(client.id, (env) => {
      const clerk = makeClerk(env, settings);
      return holdInTurn(env, (name) => addLock(t, env, clerk, name), intents, isOver);
    });
  }
}

/** Executes one client's planned operations. `makeLock` is called once per name. */
export async function holdInTurn(
  env: Env,
  makeLock: (name: string) => Lock,
  intents: readonly z.output<typeof holdIntent>[],
  isOver: () => boolean = () => false,
): Promise<void> {
  const locks = new Map<string, Lock>();
  const lockOf = (name: string): Lock => {
    const lock = locks.get(name) ?? makeLock(name);
    locks.set(name, lock);
    return lock;
  };
  for (const { locks: names, holdMs, atMs } of intents) {
    await sleepUntil(env, atMs);
    if (isOver()) return;
    const held = names.map(lockOf);
    for (const lock of held) await lock.acquire();
    await env.sleep(holdMs);
    for (const lock of held.toReversed()) await lock.release();
  }
}

/** Pauses a client while it holds a lock. The other clients must wait for it. */
const holderPauses: AimedFaults = {
  name: 'holder',
  node: { select: 'holder' },
  counts: [0, 1, 2],
  kinds: ['pause'],
  lastingMs: [10, 500],
};

export function drawHolderPauses(stream: DrawStream, phases: Phases): FaultAction[] {
  return drawChaos(stream, phases, { servers: [], kinds: {}, aimed: [holderPauses] });
}

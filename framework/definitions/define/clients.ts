import { z } from 'zod';
import type { Random } from '../../../sim/index.ts';
import type { ClientPlan, Intent, JsonObject } from './plan.ts';
import type { DrawStream } from './scenario.ts';

/** Options of {@link drawClients}. */
export interface ClientOptions {
  /** The prefix of the client IDs, which a number follows. Default: `c`. */
  readonly prefix?: string | undefined;
  /** Returns the settings of a client. Default: no settings. */
  readonly settings?: ((id: string) => JsonObject) | undefined;
}

/**
 * Draws the clients `c0`, `c1`, ... of a plan, each from its own random stream.
 * @param intents draws the operations of one client
 */
export function drawClients(
  stream: DrawStream,
  count: number,
  intents: (random: Random, client: number) => Intent[],
  { prefix = 'c', settings = () => ({}) }: ClientOptions = {},
): ClientPlan[] {
  // With a count such as undefined there would be no clients, and the run would pass vacuously.
  if (!Number.isInteger(count)) {
    throw new TypeError(`drawClients: expected the number of clients, got ${String(count)}`);
  }
  return Array.from({ length: count }, (_, i) => {
    const id = `${prefix}${i}`;
    return { id, settings: settings(id), intents: intents(stream(`client/${id}`), i) };
  });
}

/** The number of operations that each client has started, by the client's list of operations. */
const started = new WeakMap<readonly unknown[], number>();

/**
 * Yields a client's operations with their indexes. After a restart of the client, it continues with
 * the first operation that has not started. The interrupted operation stays pending in the history,
 * and a value that is made from an index stays unique.
 * @param intents the result of one call of `t.intentsOf`, which all incarnations must share
 */
export function* remainingIntents<I>(intents: readonly I[]): Generator<[index: number, intent: I]> {
  for (let i = started.get(intents) ?? 0; i < intents.length; i++) {
    started.set(intents, i + 1);
    yield [i, intents[i]!];
  }
}

/**
 * The times after which a client may give up a write, in ms. 1 ms allows only one attempt, and the
 * longer times allow several.
 */
const PATIENCE_MS = [1, 1, 30, 300];

/**
 * The schema of a client's settings. `patienceMs` is the time after which the client gives up a
 * write. If it is unset, the client retries forever.
 */
export const patienceSettings: z.ZodType<{ patienceMs?: number | undefined }> = z.strictObject({
  patienceMs: z.number().min(0).max(3_600_000).optional(),
});

/**
 * Draws the retry deadline of each client's clerk. In half of the runs, all clerks retry forever.
 */
export function drawPatience(stream: DrawStream): (client: string) => JsonObject {
  const isPatient = stream('patience').chance(1, 2);
  return (client) =>
    isPatient ? {} : { patienceMs: stream(`patience/${client}`).pick(PATIENCE_MS) };
}

/** Returns true if this client's clerk may give up a write. */
export function canGiveUp({ settings }: ClientPlan): boolean {
  return settings['patienceMs'] !== undefined;
}

/** Returns a client whose clerk retries forever. */
export function withoutGivingUp(client: ClientPlan): ClientPlan {
  const { patienceMs: _, ...settings } = client.settings;
  return { ...client, settings };
}

/** Gives a client the setting `untilMs`, after which it drops the operations that are overdue. */
export function endingAt(client: ClientPlan, untilMs: number): ClientPlan {
  return { ...client, settings: { ...client.settings, untilMs } };
}

/** Returns the time from which a client starts no further operation, in ms. */
export function endOf({ settings: { untilMs } }: ClientPlan): number {
  return typeof untilMs === 'number' ? untilMs : Infinity;
}

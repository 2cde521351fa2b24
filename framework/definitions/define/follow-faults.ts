/**
 * Moves a plan's operations to its faults. An operation that runs while nothing else happens rarely
 * finds a bug, but costs as much CPU time as any other.
 */
import { z } from 'zod';
import type { Env, FaultAction, Random } from '../../../sim/index.ts';
import type { Phases } from './phases.ts';
import type { ClientPlan } from './plan.ts';
import type { DrawStream } from './scenario.ts';
import { noteLateness } from './lateness.ts';

/** The parameters of a scenario whose load can follow its faults. */
export interface LoadParams {
  readonly load: 'drawn' | 'steady' | 'faults';
}

export const loadField: z.ZodDefault<z.ZodType<LoadParams['load']>> = z
  .enum(['drawn', 'steady', 'faults'])
  .default('drawn')
  .describe(
    'when clients are busy: all the time ("steady"), around faults and rarely in between ' +
      '("faults"), or a random choice ("drawn")',
  );

/** One in this many runs keeps a steady load, because some bugs need a long log or contention. */
const STEADY_RUNS = 8;

/** A burst starts up to this long before a fault, so that requests are in flight when it hits. */
export const LEAD_MS = 30;

/** The mean time between two operations of a client outside of its bursts. */
const QUIET_MS = 500;

/** The percentage of the clients that are busy around one moment, on average. */
const BUSY_PERCENT = 40;

/** The maximum number of operations in a client's burst. */
const MAX_BURST = 3;

/** The schema of an operation's `atMs`, which {@link busyAround} sets. */
export const startField: z.ZodOptional<z.ZodNumber> = z.number().min(0).optional();

/**
 * Waits until the client's monotonic clock has reached an operation's `atMs`, if it has one. In an
 * experiment, the latency of the client's next recorded operation counts from that time.
 */
export async function sleepUntil(env: Env, atMs?: number): Promise<void> {
  if (atMs === undefined) return;
  // Reading the clock is a step at which a crash point can fire, so avoid it if possible.
  const lateMs = atMs > 0 ? env.monotonic() - atMs : 0;
  noteLateness(env, lateMs);
  if (lateMs < 0) await env.sleep(atMs - env.monotonic());
}

/** Returns true for the clients whose operations `loadFollowsFaults` may move. */
export function isTimedClient({ id }: ClientPlan): boolean {
  return /^c\d+$/.test(id);
}

/** Returns the times at which faults start or end, in ms. */
export function momentsOf(faults: readonly FaultAction[]): number[] {
  const times = faults.flatMap(({ atMs, ...rest }) => [
    atMs,
    'untilMs' in rest ? rest.untilMs : undefined,
  ]);
  return [...new Set(times.filter((time) => time !== undefined))];
}

/** Returns true if a run keeps a steady load. Call it once per plan. */
export function drawIsSteady(stream: DrawStream, { load }: LoadParams): boolean {
  return load === 'drawn' ? stream('load').chance(1, STEADY_RUNS) : load === 'steady';
}

/**
 * Gives each operation an earliest time, `atMs`, and drops those that get none. A client that an
 * outage has blocked then catches up at once, so it is also busy after an election. The times are
 * part of the plan, so removing a fault does not change them.
 * @param moments the times around which clients are busy, in ms
 * @param keepsAll true to drop no operation, but to lengthen the bursts and remove their pauses
 */
export function busyAround(
  stream: DrawStream,
  { warmUpMs, chaosMs }: Pick<Phases, 'warmUpMs' | 'chaosMs'>,
  clients: readonly ClientPlan[],
  moments: readonly number[],
  keepsAll: boolean = false,
): ClientPlan[] {
  return clients.map((client) => {
    const random = stream(`load/${client.id}`);
    const bursts = moments.flatMap((moment) => {
      const length = random.between(1, MAX_BURST);
      const atMs = Math.max(0, Math.floor(moment) - random.between(0, LEAD_MS));
      const isBusy = random.chance(BUSY_PERCENT, 100);
      return Array.from({ length: isBusy ? length : 0 }, () => atMs);
    });
    const drawn = [...bursts, ...quietTimes(random, warmUpMs + chaosMs + QUIET_MS)];
    const { length } = client.intents;
    const missing = keepsAll ? Math.max(0, length - drawn.length) : 0;
    const repeated = Array.from({ length: missing }, () => random.pick(drawn));
    // A client with few operations must not spend them all on the first faults.
    const times = random.shuffle([...drawn, ...repeated]).slice(0, length);
    const intents = times
      .toSorted((a, b) => a - b)
      .map((atMs, i) => ({ ...client.intents[i]!, ...(keepsAll && { thinkMs: 0 }), atMs }));
    return { ...client, intents };
  });
}

function quietTimes(random: Random, endMs: number): number[] {
  const length = Math.ceil(endMs / QUIET_MS);
  return Array.from({ length }, (_, i) => i * QUIET_MS + random.below(QUIET_MS));
}

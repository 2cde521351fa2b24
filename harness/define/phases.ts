import { z } from 'zod';
import type { Tester } from './tester.ts';

/** The phases of a chaos run: warm-up, chaos, healing, converging. */
export interface Phases {
  /** Before the first fault, in ms. */
  readonly warmUpMs: number;
  /** Length of the phase in which faults happen, in ms: only safety counts. */
  readonly chaosMs: number;
  /** Virtual time after healing within which the good must happen, in ms. */
  readonly convergeMs: number;
  /** Nothing heals, and nothing has to come to an end. */
  readonly safetyOnly: boolean;
}

const upToAnHour = z.int().max(3_600_000);

/** A time that a user may set, in ms: an hour of virtual time at most. */
export function settableMs(least: number, usual: number, what: string): z.ZodDefault<z.ZodInt> {
  const time = upToAnHour.min(least).describe(`${what}, in ms`);
  return time.default(usual);
}

/** The params of a scenario with phases, with what is usual. */
export const phaseFields: {
  warmUpMs: z.ZodDefault<z.ZodInt>;
  chaosMs: z.ZodDefault<z.ZodInt>;
  convergeMs: z.ZodDefault<z.ZodInt>;
  safetyOnly: z.ZodDefault<z.ZodBoolean>;
} = {
  warmUpMs: settableMs(0, 50, 'time before the first fault'),
  chaosMs: settableMs(1, 1500, 'length of the faulty phase'),
  convergeMs: settableMs(1, 30_000, 'time to finish after healing'),
  safetyOnly: z
    .boolean()
    .default(false)
    .describe('nothing heals, any fault is allowed, and nobody has to finish'),
};

/** Nobody goes on before this time is over: it must end while clients still have time to finish. */
export function refuseLong<Name extends string>(
  t: Pick<Tester<Phases & Readonly<Record<Name, number>>, unknown>, 'params' | 'refuse'>,
  name: Name,
): void {
  const { convergeMs, [name]: ms } = t.params;
  if (2 * ms <= convergeMs) return;
  const time = `convergeMs (${convergeMs}), in which all recover`;
  t.refuse(`${name}: ${ms} is more than half of ${time}`);
}

/**
 * Let the faults of the plan do their worst, then heal the world and wait for `work` to be done.
 * @param core the nodes to which the world is good after healing; the others stand still for ever.
 *   Default: all
 * @returns false if the work was not done in time
 */
export async function throughPhases<P extends Phases, L>(
  t: Tester<P, L>,
  work: () => Promise<unknown>,
  core?: readonly string[],
): Promise<boolean> {
  const { warmUpMs, chaosMs, convergeMs, safetyOnly } = t.params;
  await t.sleep(warmUpMs + chaosMs);
  if (safetyOnly) return true;
  t.world.heal(core);
  return await t.inTime(convergeMs, work());
}

/** Let the world heal after the faults; then all clients must come to their end in time. */
export async function finishAfterHealing(t: Tester<Phases, unknown>): Promise<void> {
  expectClientsDone(t, await throughPhases(t, () => t.clientsDone()));
}

/** What is said of clients that have not come to their end in the time to converge. */
export function expectClientsDone(t: Tester<Phases, unknown>, areDone: boolean): void {
  t.expectInTime('clients finish once the world has healed', areDone, () => {
    const waiting = t.history.lines.filter((line) => line.status === 'pending').length;
    return `${waiting} operations are still pending ${t.params.convergeMs} ms after healing`;
  });
}

/** No operation of a client took longer than `mostMs`, those that are still pending among them. */
export function expectPrompt(t: Tester<unknown, unknown>, check: string, mostMs: number): void {
  for (const { client, invokedUs, completedUs = t.world.kernel.now } of t.history.lines) {
    const tookMs = (completedUs - invokedUs) / 1000;
    t.expectInTime(check, tookMs <= mostMs, () => {
      return {
        message: `an operation of ${client} took ${tookMs} ms; the limit is ${mostMs} ms`,
        kind: `an operation of ${client} took ${tookMs} ms, of ${mostMs} at most`,
      };
    });
  }
}

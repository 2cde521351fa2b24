/** Deadlines that measure the lack of progress, and not the length of the planned work. */
import type { Tester } from './tester.ts';
import type { Plan } from './plan.ts';
import { sum } from '../../common/sum.ts';

/**
 * A planned operation may record several, as nested locks do. Beyond this many on average, a client
 * is only retrying or polling.
 */
const RECORDS_PER_INTENT = 10;

/** Returns true if a client has completed planned work in the last `ms`, not counting pauses. */
export function hasProgressed(
  { plan, history, world }: Pick<Tester<unknown, unknown>, 'plan' | 'history' | 'world'>,
  ms: number,
): boolean {
  const clients = new Map(
    plan.clients.map(({ id, intents }) => {
      const pauseMs = intents.reduce((max, { thinkMs }) => Math.max(max, Number(thinkMs) || 0), 0);
      const sinceUs = 1000 * (world.now() - ms - pauseMs);
      return [id, { sinceUs, remaining: RECORDS_PER_INTENT * intents.length }];
    }),
  );
  return history.lines.some(({ client: id, completedUs = -Infinity }) => {
    const client = clients.get(id);
    return client !== undefined && client.remaining-- > 0 && completedUs > client.sinceUs;
  });
}

/**
 * Like {@link Tester.inTime}, but grants another `ms` whenever the clients have made progress in
 * the second half of that time. Progress in the first half may have come before a stall.
 */
export async function whileProgressing(
  t: Pick<Tester<unknown, unknown>, 'plan' | 'history' | 'world' | 'inTime'>,
  ms: number,
  work: Promise<unknown>,
): Promise<boolean> {
  while (!(await t.inTime(ms, work))) if (!hasProgressed(t, ms / 2)) return false;
  return true;
}

/** The planned work for which a run's limit of events is meant. */
const USUAL_WORK = { chaosMs: 60_000, operations: 10_000 };

/** Returns the factor by which a long plan raises the limit of events. It is 1 for most plans. */
export function workFactor({ params, clients }: Plan): number {
  const chaosMs = Number(params['chaosMs']) || 0;
  const operations = sum(clients, ({ intents }) => intents.length);
  return Math.ceil(Math.max(1, chaosMs / USUAL_WORK.chaosMs, operations / USUAL_WORK.operations));
}

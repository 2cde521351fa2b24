/**
 * Makes the clients of a drawn plan adverse. Unique values hide code that identifies a request by
 * its content, and requests at random times rarely reach a server before its peers do.
 */
import { markDrawn } from '../../../sim/faults/draw/drawn.ts';
import type { FaultAction, Random } from '../../../sim/index.ts';
import type { ClientPlan, Decisions } from '../../definitions/define/plan.ts';
import type { DrawStream } from '../../definitions/define/scenario.ts';
import type { Workload } from '../workload/workload.ts';
import { type FaultTargets, longestMs } from './standard-faults.ts';

/** One in this many plans is adverse. In the others, unique values reveal more anomalies. */
export const PLANS_PER_ADVERSE_PLAN = 5;

/** Only this many restarts hold up the clients, so that a plan with many leaves time for work. */
const MAX_AWAITED_RESTARTS = 5;

/** The longest time for which requests are held before a restart, in ms. */
const MAX_HOLD_MS = 100;

/** Lets most operations repeat a value or a name, and lets requests arrive as servers restart. */
export function withAdverseLoad(
  stream: DrawStream,
  { repeat }: Pick<Workload<unknown, unknown>, 'repeat'>,
  targets: FaultTargets,
  drawn: Partial<Decisions>,
): Partial<Decisions> {
  const { clients, faults = [] } = drawn;
  const repeating = (client: ClientPlan): ClientPlan => {
    if (repeat === undefined || !targets.clients.includes(client.id)) return client;
    const random = stream(`repeats/${client.id}`);
    const intents = client.intents.map((intent, index) =>
      random.chance(3, 4) ? repeat(intent, client, index) : intent,
    );
    return { ...client, intents };
  };
  return {
    ...drawn,
    ...(clients !== undefined && { clients: clients.map(repeating) }),
    faults: [...faults, ...markDrawn(requestsAtRestarts(stream('restarts'), targets, faults))],
  };
}

/** Holds the clients' requests before a restart, so that they arrive right after it. */
function requestsAtRestarts(
  random: Random,
  targets: FaultTargets,
  faults: readonly FaultAction[],
): FaultAction[] {
  if (targets.clients.length === 0) return [];
  const holdMs = Math.min(MAX_HOLD_MS, longestMs(targets));
  const holds = faults.flatMap(({ kind, id, untilMs }): FaultAction[] => {
    if (kind !== 'crash' || untilMs === undefined) return [];
    const window = { atMs: Math.max(0, untilMs - holdMs), untilMs };
    return [{ id: `requests after ${id}`, kind: 'clog', from: targets.clients, ...window }];
  });
  return random.shuffle(holds).slice(0, MAX_AWAITED_RESTARTS);
}

import type { MessageOverride, OverrideFate, TraceRecord } from '../../../sim/index.ts';
import type { Plan } from '../../definitions/define/plan.ts';
import { messageOf } from '../../explain/trace/messages.ts';
import { StepError } from './breakpoint.ts';

/** The change to one message with which the stepper's `fork` command reruns a plan. */
export type Change =
  | { readonly kind: 'drop' }
  /** Adds this many µs to the message's latency. */
  | { readonly kind: 'delay'; readonly byUs: number }
  /** Delivers the message exactly once, with its original latency. */
  | { readonly kind: 'deliver' };

type Message = Pick<MessageOverride, 'link' | 'type' | 'n'>;

/** Returns one record for each message that an event receives or sends. */
export function messagesOf(records: readonly TraceRecord[]): TraceRecord[] {
  const groups = Map.groupBy(records, messageOf);
  groups.delete(undefined);
  return [...groups.values()].map(([first]) => first as TraceRecord);
}

/**
 * Returns a copy of a plan in which one message is dropped, delayed or delivered.
 * @param fates the fates of the messages in the original run
 */
export function forkedPlan(
  plan: Plan,
  record: TraceRecord,
  change: Change,
  fates: readonly MessageOverride[],
): Plan {
  const message = messageAs(record);
  if (message === undefined) throw new StepError('there is no message in this event');
  const isIt = ({ link, type, n }: Message): boolean =>
    link === message.link && type === message.type && n === message.n;
  const fate = fates.find(isIt)?.fate;
  const others = plan.overrides.filter((override) => !isIt(override));
  return { ...plan, overrides: [...others, { ...message, fate: changed(fate, change) }] };
}

function changed(fate: OverrideFate | undefined, change: Change): OverrideFate {
  if (change.kind === 'drop') return 'drop';
  if (fate === undefined || typeof fate === 'string') {
    throw new StepError('the latency of this message was not recorded, so it can only be dropped');
  }
  // Change only the delay. A duplicated message stays duplicated.
  const { delayUs, and } = fate;
  if (change.kind === 'deliver') return { delayUs };
  const later = { delayUs: delayUs + change.byUs };
  return and === undefined ? later : { ...later, and };
}

function messageAs({ from, to, label, n }: TraceRecord): Message | undefined {
  if (from === undefined || to === undefined || n === undefined) return undefined;
  return { link: `${from}>${to}`, type: label, n };
}

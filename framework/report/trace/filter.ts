import { timeText } from '../../explain/timeline/fact.ts';
import type { TimelineLine } from '../../explain/timeline/lines.ts';
import { topicOf, type Topic, type TraceRecord } from '../../../sim/index.ts';

/** Selects the records of a trace to show. An unset field does not filter. */
export interface TraceFilter {
  readonly fromMs?: number | undefined;
  readonly untilMs?: number | undefined;
  /** Says how a time without a unit was read. Undefined if the user has given no such time. */
  readonly unitHint?: string | undefined;
  /**
   * With one node, shows everything that involves it. With several, shows their own records and the
   * messages between them. Faults are always shown.
   */
  readonly nodes?: readonly string[] | undefined;
  readonly topics?: readonly Topic[] | undefined;
  /** Whether to include timers and wake-ups, which are numerous and rarely informative. */
  readonly isComplete?: boolean | undefined;
}

/**
 * The kinds of event that are hidden by default. Their effects, such as sent messages, have records
 * of their own, which are still shown.
 */
const QUIET: ReadonlySet<TraceRecord['kind']> = new Set(['timer', 'wake', 'start', 'action']);

/** Completes a message which says that a filter has selected nothing. */
export function withUnitHint(message: string, { unitHint }: TraceFilter): string {
  return unitHint === undefined ? message : `${message}\n${unitHint}`;
}

export function matches(record: TraceRecord, filter: TraceFilter): boolean {
  const { fromMs = 0, untilMs = Infinity, nodes, topics, isComplete = false } = filter;
  const { kind, timeUs } = record;
  const ms = timeUs / 1000;
  if (ms < fromMs || ms > untilMs) return false;
  if (nodes !== undefined && !concerns(record, nodes)) return false;
  if (topics !== undefined && !topics.includes(topicOf(kind))) return false;
  // `--topic timer` shows timers even without `--all`.
  return isComplete || topics?.includes('timer') === true || !QUIET.has(kind);
}

function concerns({ node, from, to }: TraceRecord, nodes: readonly string[]): boolean {
  const taking = [node, from, to].filter((id) => id !== undefined);
  // A record that names no node, such as a fault, concerns all nodes.
  if (taking.length === 0) return true;
  const isIn = (id: string): boolean => nodes.includes(id);
  if (nodes.length === 1) return taking.some(isIn);
  return taking.every(isIn);
}

/** Returns true if a filter's times and nodes include a step. A fault counts for all nodes. */
export function isStepSelected(
  step: Pick<TimelineLine, 'type' | 'timeUs' | 'nodes' | 'sender'>,
  { fromMs = 0, untilMs = Infinity, nodes }: TraceFilter,
): boolean {
  // A reader copies these times from a report, which rounds them to milliseconds.
  const times = [step.timeUs / 1000, Math.round(Number(timeText(step.timeUs)) * 1000)];
  if (!times.some((ms) => fromMs <= ms && ms <= untilMs)) return false;
  if (nodes === undefined || step.type === 'fault') return true;
  return nodes.some((id) => id === step.sender || step.nodes.includes(id));
}

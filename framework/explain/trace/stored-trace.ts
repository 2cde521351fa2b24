/**
 * Opens the traces of earlier releases. No other module knows their forms. The patterns here
 * describe stored text, so they must not follow changes to the descriptions of faults.
 */
import { ordinal } from '../../../sim/faults/crash-point.ts';
import { flapText, type FlapMs } from '../../../sim/faults/flapping.ts';
import { isConcrete, targetsOf } from '../../../sim/faults/target.ts';
import type { TraceRecord } from '../../../sim/index.ts';
import { isUnpairedReply, messageOf, Messages, REPLY } from './messages.ts';
import type { StartedAction } from './started-action.ts';

/** Returns a saved trace in today's form. Its `origin` is `course` for the course's Go tests. */
export function upgradedTrace(
  records: readonly TraceRecord[],
  origin: 'simulator' | 'course',
): TraceRecord[] {
  const nodes = new Set(records.flatMap(({ node }) => node ?? []));
  const upgraded = records.map((record) => upgradedFault(record, nodes));
  // Replies name their requests since version 0.10.0.
  return origin === 'course' ? pairRepliesByNumber(upgraded) : pairUnambiguousReplies(upgraded);
}

/**
 * A fault has its action since version 0.5.0, today's wording of a crash point since 0.11.0, and
 * says that it flaps since 0.20.0.
 */
function upgradedFault(record: TraceRecord, nodes: ReadonlySet<string>): TraceRecord {
  const { kind, text, payload } = record;
  if (kind !== 'fault' || text === undefined) return record;
  const flaps = text.startsWith('make ')
    ? ''
    : flapText((payload as { flapMs?: FlapMs } | undefined)?.flapMs);
  const worded = text.replace(/env call (\d+)$/, (_, n) => `${ordinal(Number(n))} call to env`);
  return {
    ...record,
    text: worded.endsWith(flaps) ? worded : worded + flaps,
    payload: isStartedAction(payload) ? payload : actionOfText(text, nodes),
  };
}

function isStartedAction(payload: unknown): payload is StartedAction {
  const { kind } = (payload ?? {}) as { kind?: unknown };
  if (typeof kind !== 'string') return false;
  return targetsOf(payload as object).every(({ target }) => isConcrete(target));
}

/** The kinds of fault that reports distinguish, by the start of their description. */
const KINDS: readonly (readonly [RegExp, string])[] = [
  [/^crash /, 'crash'],
  [/^pause /, 'pause'],
  [/^delay /, 'delay'],
  [/^hold up /, 'clog'],
  [/^slow /, 'slow'],
  [/^limp /, 'limp'],
  [/^limit bandwidth /, 'bandwidth'],
  [/^limit /, 'capacity'],
];

/** @param all the nodes of the trace */
function actionOfText(text: string, all: ReadonlySet<string>): StartedAction {
  if (text.startsWith('partition ')) {
    const groups = text.slice('partition '.length).split(' | ');
    return { kind: 'partition', groups: groups.map((group) => group.split(/,? /)) };
  }
  const [, list, link] = /^cut (?:(.+) of )?(.+)$/.exec(text) ?? [];
  if (link !== undefined) {
    const types = list?.split(', ');
    const [one, other] = link.split(/ [->] /).map(targetOf);
    if (link.includes(' > ')) return { kind: 'cut', types, from: one, to: other };
    return { kind: 'cut', types, between: other ? [one ?? [], other] : [one ?? []] };
  }
  const kind = KINDS.find(([start]) => start.test(text))?.[1] ?? '';
  const words = text.split(/[\s,|>:]+/);
  if (words.includes('nobody')) return { kind, node: [] };
  if (words.includes('all')) return { kind };
  return { kind, groups: [words.filter((word) => all.has(word))] };
}

function targetOf(names: string): string[] | undefined {
  if (names === 'all') return undefined;
  return names === 'nobody' ? [] : names.split(' ');
}

/** Pairs the replies in a run of the course's tests, where a reply has its request's number. */
function pairRepliesByNumber(records: readonly TraceRecord[]): TraceRecord[] {
  const arrivals = new Map<string | undefined, number>();
  return records.map((record) => {
    const { kind, from, to, label, event } = record;
    if (kind === 'message')
      arrivals.set(messageOf({ ...record, from: to, to: from, label: label + REPLY }), event);
    if (!isUnpairedReply(record)) return record;
    return { ...record, replyTo: arrivals.get(messageOf(record)) };
  });
}

/**
 * Pairs the replies in a run of the simulator, which numbers replies separately. A reply stays
 * unpaired if it may belong to several requests, because a server can reply in any order.
 */
function pairUnambiguousReplies(records: readonly TraceRecord[]): TraceRecord[] {
  const messages = new Messages(records);
  /** For each link and method, the requests and replies since no request was last waiting. */
  const open = new Map<string, { arrivals: number[]; replies: number }>();
  const incarnations = new Map<string | undefined, number | undefined>();
  return records.map((record) => {
    const { kind, from, to, label, event, incarnation } = record;
    if (kind === 'message' && messages.isDelivered(record)) {
      incarnations.set(to, incarnation);
      const key = `${to} ${incarnation} ${from} ${label}${REPLY}`;
      if (!open.has(key)) open.set(key, { arrivals: [], replies: 0 });
      open.get(key)!.arrivals.push(event);
    }
    const key = `${from} ${incarnations.get(from)} ${to} ${label}`;
    const link = isUnpairedReply(record) ? open.get(key) : undefined;
    if (link === undefined) return record;
    if (++link.replies === link.arrivals.length) open.delete(key);
    return link.arrivals.length === 1 ? { ...record, replyTo: link.arrivals[0] } : record;
  });
}

/** Describes the clients' operations, the requests that nodes received, and events' causes. */
import type { HistoryLine } from '../../harness/define/history.ts';
import { isNodeStart } from '../../harness/explain/run-index.ts';
import { groupBy } from '../../harness/group-by.ts';
import type { RunResult } from '../../harness/judge/result.ts';
import type { TraceRecord } from '../../sim/index.ts';
import { messageName } from '../trace/event-words.ts';
import { httpOf } from '../trace/http-text.ts';
import { isArrival, Messages, REPLY } from '../trace/messages.ts';
import { fitting, kindOfMentions, timeText, type Fact, type Past } from './fact.ts';
import { mentionsIn } from './mentions.ts';
import { abbreviated, decoded, isComposite, isEqual } from './values.ts';

/** The search for the cause of an event ends after this many earlier events. */
const CAUSES_MAX = 64;

/** A timer counts as the cause of an event if it has run for this long, in µs. */
const TIMER_MIN_US = 5000;

/** An operation's line names at most this many of the nodes that replied. */
const REPLIERS_MAX = 3;

/** This many equal requests in a row are counted on one line. */
const REPEATS_MIN = 3;

/** A longer TCP segment without an HTTP head is a part of a message, and is not quoted. */
const SEGMENT_MAX = 80;

/** A reply is abbreviated only beyond this length, because a refusal shows only there. */
const REPLY_ROOM = 34;

interface Request {
  readonly arrival: TraceRecord;
  /** The record of the reply's send. */
  reply?: TraceRecord;
}

export class Requests {
  private readonly past: Past;
  private readonly messages: Messages;
  private readonly requests = new Map<number, Request>();

  constructor(past: Past) {
    this.past = past;
    this.messages = new Messages(past.records);
    const unanswered = new Map<string, Set<Request>>();
    for (const record of past.records) {
      const { kind, from, to, label, event } = record;
      if (past.isHidden(label)) continue;
      if (kind === 'message' && isArrival(record)) {
        const [request, key] = [{ arrival: record }, `${from} ${to} ${label}${REPLY}`];
        this.requests.set(event, request);
        unanswered.set(key, (unanswered.get(key) ?? new Set()).add(request));
      }
      const open = kind === 'send' ? unanswered.get(`${to} ${from} ${label}`) : undefined;
      if (open === undefined) continue;
      // A replicated service replies after other events, so the causes may not lead to the request.
      const causes = this.causesOf(event).flatMap((one) => this.requests.get(one.event) ?? []);
      const request = open.size === 1 ? [...open][0] : causes.find((one) => open.has(one));
      if (request === undefined) continue;
      request.reply = record;
      open.delete(request);
    }
  }

  /** Names the message, timer or restart that led to an event, through the node's own tasks. */
  causeOf(event: number): string {
    const causes = this.causesOf(event);
    const last = causes.findIndex(({ node }) => node !== causes[0]!.node);
    const cause = causes.slice(0, last === -1 ? undefined : last).find((one, i) => {
      // A program waits for its files and sockets with timers that fire almost at once.
      if (one.kind === 'timer') return one.timeUs - (causes[i + 1]?.timeUs ?? 0) >= TIMER_MIN_US;
      return isNodeStart(one) || (one.kind !== 'wake' && one.kind !== 'start');
    });
    if (cause === undefined || this.past.isHidden(cause.label)) return '';
    if (isNodeStart(cause)) return (cause.incarnation ?? 1) > 1 ? 'restart' : 'start';
    const name = cause.label.endsWith(REPLY) ? 'reply' : messageName(cause.label);
    if (isArrival(cause)) return `${name} from ${cause.from}${this.remarksOn(cause)}`;
    if (cause.kind === 'answer') return `no reply to ${cause.label}`;
    return { timer: 'timer', action: 'fault' }[cause.kind as string] ?? '';
  }

  /** Returns one fact for each request. Equal ones in a row on one link are counted. */
  facts(): Fact[] {
    const links = groupBy(
      [...this.requests.values()].filter(({ arrival }) => isReadable(arrival)),
      ({ arrival: { from, to, label } }) => `${from} ${to} ${label}`,
    );
    return [...links.values()].flatMap((all) => {
      let first = 0;
      return all.flatMap((request, i) => {
        if (isRepetition(request, all[i + 1])) return [];
        const same = all.slice(first, i + 1);
        first = i + 1;
        if (same.length < REPEATS_MIN) return same.map((one) => this.factOf(one, [one]));
        return [this.factOf(request, same)];
      });
    });
  }

  private factOf({ arrival, reply }: Request, same: readonly Request[]): Fact {
    const { event, timeUs, from, to = '', payload } = arrival;
    const mentions = mentionsIn(this.past.subject.data, [payload, reply?.payload]);
    const since = timeText(same[0]!.arrival.timeUs);
    const times = same.length > 1 ? `, ${same.length} times since ${since}` : '';
    const text = (room: number): string => {
      const isLost = reply !== undefined && this.messages.end(reply)?.kind === 'lost';
      const result =
        reply?.payload === undefined
          ? ''
          : ` -> ${abbreviated(reply.payload, Math.max(room, REPLY_ROOM))}`;
      const content = contentOf(arrival);
      const args = (content ?? '') === '' ? '' : ` ${abbreviated(content, room)}`;
      return `${messageName(arrival.label)}${args}${result}${isLost ? ' (reply lost)' : ''}`;
    };
    return {
      ...{ type: 'request', event, timeUs, nodes: [to] },
      kind: `${messageName(arrival.label)} ${mentions.length > 0 ? kindOfMentions(mentions) : to}`,
      isAboutSubject: mentions.length > 0,
      text: (room) => fitting(room, text),
      cause: () => `${from}${this.remarksOn(arrival)}${times}`,
    };
  }

  /** Returns the operations that the check has listed, and those called before it failed. */
  operationFacts(history: readonly HistoryLine[], { story = [] }: RunResult): Fact[] {
    const { event: lastEvent = 0, timeUs: endUs = 0 } = this.past.records.at(-1) ?? {};
    const calls = this.past.records.filter(({ kind }) => kind === 'invocation');
    const unmatched = new Set(story);
    const facts = history.flatMap((line): Fact[] => {
      const { client, input, output, invokedUs, completedUs } = line;
      const told = story.find(
        (one) =>
          unmatched.has(one) && one.who === client && one.timeUs === (completedUs ?? invokedUs),
      );
      if (told !== undefined) unmatched.delete(told);
      else if (invokedUs > endUs) return [];
      const hasReturned = (line.event ?? Infinity) <= (told === undefined ? lastEvent : 2 ** 53);
      const mentions = mentionsIn(this.past.subject.data, hasReturned ? [input, output] : input);
      const result = (room: number): string =>
        line.status === 'failed' ? 'failed' : `-> ${abbreviated(output, room)}`;
      const text = (room: number): string =>
        `${inputText(input, room)} ${hasReturned ? result(room) : 'has not returned'}`;
      const fact: Fact = {
        ...{
          type: 'operation',
          nodes: [client],
          event: hasReturned ? line.event! : (calls[line.id]?.event ?? 0),
        },
        timeUs: hasReturned ? completedUs! : invokedUs,
        kind: `${hasReturned} ${kindOfMentions(mentions)}`,
        isAboutSubject: mentions.length > 0,
        isCited: told !== undefined || this.past.subject.events.includes(line.event ?? -1),
        isLoss: !hasReturned,
        text: (room) => told?.text ?? fitting(room, text),
        cause: () => (hasReturned ? this.callOf(line) : ''),
      };
      return [fact];
    });
    const others = [...unmatched].map(({ timeUs, who, text }): Fact => {
      const event = this.past.records.findLast((one) => one.timeUs <= timeUs)?.event ?? 0;
      return {
        type: 'operation',
        event,
        timeUs,
        nodes: [who],
        kind: '',
        isCited: true,
        text: () => text,
      };
    });
    return [...facts, ...others];
  }

  /** Says when an operation was called, and which nodes sent its client the last replies. */
  private callOf({ client, invokedUs, event = 0 }: HistoryLine): string {
    const repliers = [...this.past.events.values()]
      .filter((one) => one.node === client && one.timeUs > invokedUs && one.event <= event)
      .filter(isArrival)
      .map(({ from }) => from);
    const last = [...new Set(repliers.toReversed())].slice(0, REPLIERS_MAX).toReversed();
    const servers = new Set([...this.requests.values()].map(({ arrival }) => arrival.to));
    const isInformative = last.length > 0 && servers.size > 1;
    return `called at ${timeText(invokedUs)}${isInformative ? `, via ${last.join(' ')}` : ''}`;
  }

  private remarksOn(arrival: TraceRecord): string {
    const remarks = this.messages.remarks(arrival);
    return remarks === '' ? '' : ` (${remarks})`;
  }

  /** Returns an event and the events that caused it, latest first. */
  private causesOf(event: number): TraceRecord[] {
    const causes: TraceRecord[] = [];
    for (let at = this.past.events.get(event); at !== undefined && causes.length < CAUSES_MAX;) {
      causes.push(at);
      at = at.cause < at.event ? this.past.events.get(at.cause) : undefined;
    }
    return causes;
  }
}

/** Formats an operation like a request, such as `put {key:x}`. */
function inputText(input: unknown, room: number): string {
  const { op, ...args } = isComposite(input) ? input : {};
  if (typeof op !== 'string') return abbreviated(input, room);
  return Object.keys(args).length === 0 ? op : `${op} ${abbreviated(args, room)}`;
}

function isRepetition(request: Request, next: Request | undefined): boolean {
  return (
    next !== undefined &&
    isEqual(request.arrival.payload, next.arrival.payload) &&
    isEqual(request.reply?.payload, next.reply?.payload)
  );
}

/** Returns the arguments of a request, the body of an HTTP message, or the data of a segment. */
function contentOf({ payload }: TraceRecord): unknown {
  const { socket, data = '' } = (payload ?? {}) as { socket?: unknown; data?: unknown };
  if (socket === undefined) return payload;
  if (typeof data !== 'string') return data;
  const text = httpOf(payload)?.body ?? (data.length > SEGMENT_MAX ? '' : data);
  const content = decoded(text.trim());
  return typeof content === 'string' && content.length > SEGMENT_MAX ? '' : content;
}

/** Returns false for a binary payload, and for a TCP segment that only opens or closes a socket. */
function isReadable({ payload }: TraceRecord): boolean {
  const { socket, data = '' } = (payload ?? {}) as { socket?: unknown; data?: unknown };
  return socket === undefined
    ? typeof payload !== 'string' || !payload.includes('\0')
    : data !== '';
}

/** Describes the requests of a run, with their replies. */
import { groupBy } from '../../harness/group-by.ts';
import type { TraceRecord } from '../../sim/index.ts';
import { messageName } from '../trace/event-words.ts';
import { contentOf, type Exchange, type Exchanges } from './exchanges.ts';
import { fitting, kindOfMentions, timeText, type Fact, type Past } from './fact.ts';
import { outageTest } from './faults.ts';
import { mentionsIn, isAboutOther } from './mentions.ts';
import type { Operations } from './operations.ts';
import { isEqual } from './differences.ts';
import { isComposite } from '../../harness/decoded.ts';

/** This many equal requests in a row are counted on one line. */
const REPEATS_MIN = 3;

/** A reply is abbreviated only beyond this length, because a refusal shows only there. */
const REPLY_ROOM = 34;

/** The requests that need a line of their own, and those for which another line stands. */
export interface RequestRoles extends Pick<Operations, 'attempts'> {
  /** The requests or replies in whose handling a rule was broken. */
  readonly cited: ReadonlySet<Exchange | undefined>;
  /** The requests for which the line of a change or an operation stands. */
  readonly covered: ReadonlySet<Exchange | undefined>;
  /** The names of the files that hold data of the subject. */
  readonly files: ReadonlySet<unknown>;
}

/** Returns one fact for each request. Equal ones in a row on one link are counted. */
export function requestFacts(past: Past, exchanges: Exchanges, roles: RequestRoles): Fact[] {
  const { cited, attempts, covered } = roles;
  const [retried, isInOutage] = [retriedElsewhere(past, exchanges.all), outageTest(past.records)];
  const missed = missedFiles(exchanges, roles.files);
  const hasNamedType = ({ request: { label } }: Exchange): boolean =>
    past.subject.data.some(([name, value]) => name === 'request' && value === label);
  // The line of an outage already says that its messages are lost.
  const isImplied = (one: Exchange): boolean =>
    retried.has(one) ||
    (one.request.kind === 'lost' && isInOutage(one.request) && !missed.has(one));
  const shown = exchanges.all.filter(
    (one) =>
      isReadable(one.sent) &&
      (cited.has(one) ||
        hasNamedType(one) ||
        (!covered.has(one) && (attempts.has(one) || !isImplied(one)))),
  );
  const hasLoss = (one: Exchange): boolean =>
    one.request.kind === 'lost' || exchanges.isReplyLost(one);
  const factOf = (exchange: Exchange, same: readonly Exchange[]): Fact => {
    const { request, sent, reply } = exchange;
    const { event, timeUs, from, to = '', label } = request;
    const isOther = isAboutOther(past, sent.payload);
    const isNamed = hasNamedType(exchange);
    const mentions = mentionsIn(past.subject.data, [sent.payload, reply?.payload]);
    const since = timeText(same[0]!.request.timeUs);
    const times = same.length > 1 ? `, ${same.length} times since ${since}` : '';
    const text = textOf(past, exchanges, exchange, attempts.get(exchange) ?? Infinity);
    const isLoss = hasLoss(exchange);
    // One periodic request stands for those on the other links.
    const isPeriodic = same.length > 1 && !isNamed;
    const topic = mentions.length > 0 || isPeriodic ? kindOfMentions(mentions) : to;
    return {
      ...{ type: 'request', record: request, event, timeUs, nodes: [to], sender: from, isLoss },
      kind: attempts.has(exchange)
        ? `attempt of ${from} ${retried.has(exchange) ? '' : to} ${label} ${isLoss}`
        : `${messageName(label)} ${isLoss ? 'lost' : topic}`,
      isAboutSubject:
        (mentions.length > 0 && !isOther) ||
        isNamed ||
        attempts.has(exchange) ||
        missed.has(exchange),
      // A request for other data can block the subject.
      isAboutOther: isOther && !past.isStall,
      isNamed,
      isOneOfMany: !isNamed && !attempts.has(exchange) && hasUnnamedPart(past, sent.payload),
      isCited: cited.has(exchange),
      repliedUs: same.length === 1 ? reply?.timeUs : undefined,
      text: (room) => fitting(room, text),
      cause: () => `${from}${exchanges.remarksOn(request)}${times}`,
    };
  };
  const links = groupBy(shown, ({ request: { from, to, label } }) => `${from} ${to} ${label}`);
  return [...links.values()].flatMap((link) => {
    // A loss does not explain a stall if a later request of its kind has succeeded.
    const lastSuccess = past.isStall ? link.findLastIndex((one) => !hasLoss(one)) : -1;
    const all = link.filter((one, i) => i > lastSuccess || !hasLoss(one) || attempts.has(one));
    let first = 0;
    return all.flatMap((exchange, i) => {
      const isAlike = attempts.get(exchange) === attempts.get(all[i + 1]!) && !cited.has(exchange);
      if (isAlike && isRepetition(exchange, all[i + 1])) return [];
      const same = all.slice(first, i + 1);
      first = i + 1;
      if (same.length < REPEATS_MIN) return same.map((one) => factOf(one, [one]));
      return [factOf(exchange, same)];
    });
  });
}

/**
 * Returns a function that describes a request with its reply, given the room for each value.
 * @param end the event in which the request's operation has returned
 */
function textOf(
  past: Past,
  exchanges: Exchanges,
  exchange: Exchange,
  end: number,
): (room: number) => string {
  const { request, sent, reply } = exchange;
  const [isLost, isReplyLost] = [request.kind === 'lost', exchanges.isReplyLost(exchange)];
  const content = contentOf(isLost ? sent : request) ?? '';
  const isLate = reply !== undefined && end < Infinity && !exchanges.isAnsweredBy(exchange, end);
  const lateness = isLate ? ' (reply after the result)' : '';
  const loss = exchange.isUnhandled ? ' (no handler)' : ' (request lost)';
  return (room: number): string => {
    const args = content === '' ? '' : ` ${past.quote(content, room)}`;
    const result =
      reply?.payload === undefined
        ? ''
        : ` -> ${past.quote(reply.payload, Math.max(room, REPLY_ROOM))}`;
    const fate = isLost ? loss : isReplyLost ? ' (reply lost)' : lateness;
    return messageName(request.label) + args + result + fate;
  };
}

/**
 * Returns the requests that their sender then sent to another node, from which it got another
 * reply. For example, a client tries one server after another until it has found the leader.
 */
function retriedElsewhere({ relatedFields }: Past, all: readonly Exchange[]): Set<Exchange> {
  const retried = new Set<Exchange>();
  // The requests for different shards are sent in parallel.
  const seriesOf = ({ sent: { from, label, payload } }: Exchange): string =>
    [from, label, ...relatedFields.map((name) => isComposite(payload) && payload[name])].join();
  for (const own of groupBy(all, seriesOf).values()) {
    const inOrder = own.toSorted((a, b) => a.sent.event - b.sent.event);
    const isAlone = (i: number): boolean =>
      [i - 1, i + 1].every((other) => inOrder[other]?.sent.timeUs !== inOrder[i]!.sent.timeUs);
    let last: Exchange | undefined;
    for (let i = inOrder.length - 1; i >= 0; i--) {
      const one = inOrder[i]!;
      const isRetried =
        isAlone(i) &&
        last?.reply !== undefined &&
        one.reply !== undefined &&
        one.sent.to !== inOrder[i + 1]!.sent.to &&
        isEqual(one.sent.payload, last.sent.payload) &&
        !isEqual(one.reply.payload, last.reply.payload);
      if (isRetried) retried.add(one);
      else if (one.reply !== undefined) last = isAlone(i) ? one : undefined;
    }
  }
  return retried;
}

/** Returns the requests for one of these files to which their sender never got a reply. */
function missedFiles(exchanges: Exchanges, files: ReadonlySet<unknown>): Set<Exchange> {
  const fileOf = ({ sent: { payload } }: Exchange): unknown =>
    (isComposite(payload) ? Object.values(payload) : [payload]).find((one) => files.has(one));
  const own = exchanges.all.filter((one) => fileOf(one) !== undefined);
  const series = [...groupBy(own, (one) => `${one.sent.from} ${String(fileOf(one))}`).values()];
  const isAnswered = (one: Exchange): boolean => exchanges.isAnsweredBy(one, Infinity);
  return new Set(series.filter((same) => !same.some(isAnswered)).flat());
}

/** Returns true if a request is for one part, such as a shard, and the subject names no part. */
function hasUnnamedPart({ relatedFields, subject }: Past, request: unknown): boolean {
  return relatedFields.some(
    (field) =>
      isComposite(request) && field in request && subject.data.every(([name]) => name !== field),
  );
}

function isRepetition(one: Exchange, next: Exchange | undefined): boolean {
  return (
    one.request.kind === next?.request.kind &&
    isEqual(one.sent.payload, next.sent.payload) &&
    isEqual(one.reply?.payload, next.reply?.payload)
  );
}

/** Returns false for a binary payload, and for a TCP segment that only opens or closes a socket. */
function isReadable({ payload }: TraceRecord): boolean {
  const { socket, data = '' } = (payload ?? {}) as { socket?: unknown; data?: unknown };
  return socket === undefined
    ? typeof payload !== 'string' || !payload.includes('\0')
    : data !== '';
}

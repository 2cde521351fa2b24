/**
 * An oracle for timelines. It reads each line as a user would, and compares what the line says with
 * the trace records of the events that it cites. It shares only the notation of values with the
 * code that writes the lines.
 */
import { decoded } from '../../harness/decoded.ts';
import { groupBy } from '../../harness/group-by.ts';
import { valueText } from '../../harness/value-text.ts';
import { Trace, type TraceRecord } from '../../../sim/index.ts';
import { failureTimeline, type TimelineLine, type TracedFailure } from '../timeline/timeline.ts';

/** With this much room, a line abbreviates none of its values. */
const ROOM = 1_000_000;

const quote = (value: unknown): string => valueText(value, ROOM);
const seconds = (us: number): string => (us / 1e6).toFixed(3);
const messageKey = ({ from, to, label, n }: TraceRecord): string => `${from} ${to} ${label} ${n}`;

/** The height at which even a short run is folded and selected, as on a small screen. */
const FEW_LINES = 16;

/**
 * Returns the lines that the trace does not support, with the reasons. It checks the whole
 * timeline, the one that a report prints, and a very short one.
 */
export function falseLines(run: TracedFailure): string[] {
  const heights = [Infinity, undefined, FEW_LINES];
  const timelines = heights.map((lines) => failureTimeline(run, { lines, room: ROOM }));
  const whole = timelines[0]!.lines;
  const evidence = new Evidence(run, timelines[0]!.endUs);
  return timelines.flatMap(({ lines, omissions }, index) => {
    const loopAt = lines.findIndex(({ isGap, text }) => isGap && text.includes('repeat until'));
    // Without quiet messages or a stall's loop, the other steps may share their lines differently.
    const isComparable = loopAt === -1 && !omissions.some((text) => text.includes('routine'));
    const problems = lines.flatMap((line, i) => {
      const { event, nodes, text, cause, isGap } = line;
      const problem = isGap ? undefined : evidence.problemOf(line, loopAt !== -1 && i > loopAt);
      return problem === undefined
        ? []
        : `${problem}: ${event} ${nodes.join()} ${text} <- ${cause}`;
    });
    const gaps = isComparable ? falseGaps(stepsIn(lines), stepsIn(whole)) : [];
    // Only a timeline of the default height and without gaps adds the replies about the subject.
    const mayAddReplies = heights[index] === undefined && !lines.some(({ isGap }) => isGap);
    if (gaps.length === 0 || !mayAddReplies) return [...problems, ...gaps];
    const size = { lines: Infinity, room: ROOM, addedReplies: 'about the subject' } as const;
    return [...problems, ...falseGaps(stepsIn(lines), stepsIn(failureTimeline(run, size).lines))];
  });
}

function stepsIn(lines: readonly TimelineLine[]): TimelineLine[] {
  return lines.filter(({ type }) => type !== 'output');
}

/** Compares what the gaps of a timeline say with the lines of the whole one that they stand for. */
function falseGaps(lines: readonly TimelineLine[], whole: readonly TimelineLine[]): string[] {
  const wordsIn = (some: readonly TimelineLine[]): string[] =>
    some.flatMap(({ text }) => text.match(/\b[a-z]+\b/gi) ?? []);
  const problems: string[] = [];
  let [at, faults] = [0, 0];
  for (const [i, { isGap, type, text }] of lines.entries()) {
    const hidden = whole.slice(at, (at += isGap ? Number.parseInt(text, 10) : 1));
    faults += Number(isGap ? (/with (\d+) fault/.exec(text)?.[1] ?? 0) : type === 'fault');
    if (!isGap || !text.includes('like those above')) continue;
    const known = new Set(wordsIn(lines.slice(0, i)));
    const word = wordsIn(hidden).find((one) => !known.has(one));
    if (word !== undefined) problems.push(`a fold hides "${word}": ${text}`);
  }
  if (at !== whole.length) problems.push(`the gaps imply ${at} lines, and not ${whole.length}`);
  if (faults !== whole.filter(({ type }) => type === 'fault').length)
    problems.push('the gaps miscount the faults');
  return problems;
}

class Evidence {
  private readonly run: TracedFailure;
  private readonly records: readonly TraceRecord[];
  private readonly byEvent: Map<number, TraceRecord[]>;
  private readonly byMessage: Map<string, TraceRecord[]>;
  private readonly replies: Map<number | undefined, TraceRecord[]>;

  constructor(run: TracedFailure, endUs: number) {
    this.run = run;
    this.records = Trace.from(run.trace).records.filter(({ timeUs }) => timeUs <= endUs);
    this.byEvent = groupBy(this.records, ({ event }) => event);
    this.byMessage = groupBy(this.records, messageKey);
    this.replies = groupBy(this.records, ({ replyTo }) => replyTo);
  }

  /** @param isInLoop true for a line that stands for all rounds of a stall's loop */
  problemOf(line: TimelineLine, isInLoop: boolean): string | undefined {
    const { type, event, laterEvents = [], timeUs, nodes, cause } = line;
    const count = (
      isInLoop
        ? /(\d+) times|the first of (\d+)/
        : /(\d+)(?: times| such operations)? until|in (\d+) steps/
    )
      .exec(cause)
      ?.slice(1)
      .find(Boolean);
    if (count !== undefined && Number(count) !== laterEvents.length + 1) return 'wrong count';
    if (type === 'operation')
      return this.isOperation(line, isInLoop) ? undefined : 'no such operation';
    const own = this.byEvent.get(event) ?? [];
    if (!own.some((one) => one.timeUs === timeUs)) return 'wrong time';
    const cited = [event, ...laterEvents].flatMap((one) => this.byEvent.get(one) ?? []);
    const involved = new Set(cited.flatMap(({ node, to }) => [node, to]));
    if (!nodes.every((node) => involved.has(node))) return 'wrong node';
    if (type === 'request') {
      const events = cause.includes('the first of') ? [event] : [event, ...laterEvents];
      const isIn = (at: number): boolean =>
        this.byEvent.get(at)!.some((one) => this.isRequest(line, one, isInLoop));
      return events.every(isIn) ? undefined : 'no such request, reply or fate';
    }
    if (type === 'fault') return this.crashProblem(line);
    if (type === 'change' && !isInLoop && !this.hasValues(line)) return 'wrong value';
    return this.hasCause(line) ? undefined : 'wrong cause';
  }

  /** Checks that the nodes of a line have crashed, and that they restart when the line says. */
  private crashProblem({ text, event, timeUs }: TimelineLine): string | undefined {
    const crashed =
      /^crash (.*?)(?: and wipe| after | before |,|$)/.exec(text)?.[1]!.split(' ') ?? [];
    for (const id of crashed) {
      const own = this.records.filter((one) => one.node === id && one.event >= event);
      const at = own.findIndex((one) => one.kind === 'crash' && one.timeUs === timeUs);
      if (at === -1) return 'no crash';
      const restart = own.slice(at).find(({ kind }) => kind === 'restart');
      if (/restart at (.*)/.exec(text)?.[1] !== (restart && seconds(restart.timeUs)))
        return 'wrong restart';
    }
    return undefined;
  }

  private isRequest(
    { nodes, text, cause }: TimelineLine,
    record: TraceRecord,
    isInLoop: boolean,
  ): boolean {
    const { kind, from = '', to = '', event } = record;
    if (
      !nodes.includes(to) ||
      !(isInLoop ? / \+\d|\w\.\.\w/.test(cause) || cause.includes(from) : cause.startsWith(from))
    )
      return false;
    const [, tookMs, exchange] = /^gets a reply after (\d+) ms: (.*)$/s.exec(text) ?? [];
    if (exchange !== undefined) return this.isReply(record, Number(tookMs), exchange);
    const [, call = '', fate = ''] = /^(.*?)(?: \(([a-z\d ,]+)\))?$/s.exec(text)!;
    const steps = this.byMessage.get(messageKey(record))!;
    const isLost = /^(message lost|packet lost|no handler)$/.test(fate);
    if (isLost ? kind !== 'lost' : kind !== 'message' || !isDelivery(record, steps)) return false;
    const reply = isLost ? undefined : this.replies.get(event)?.[0];
    const result = reply?.payload === undefined ? '' : ` returns ${quote(reply.payload)}`;
    const back = reply === undefined ? [] : this.byMessage.get(messageKey(reply))!;
    const isReplyLost =
      back.some((one) => one.kind === 'lost') && !back.some((one) => isDelivery(one, back));
    return (
      this.textsOf(isLost ? steps[0]! : record).some((request) => call === request + result) &&
      (isInLoop || (fate === 'reply lost') === isReplyLost) &&
      (!/^(no reply|unfinished)/.test(fate) || reply === undefined)
    );
  }

  private isReply(arrival: TraceRecord, tookMs: number, text: string): boolean {
    const steps = this.byMessage.get(messageKey(arrival))!;
    const { replyTo, timeUs, payload } = steps[0]!;
    if (replyTo === undefined || !isDelivery(arrival, steps)) return false;
    const result = payload === undefined ? '' : ` returns ${quote(payload)}`;
    return (
      Math.round((arrival.timeUs - timeUs) / 1000) === tookMs &&
      this.textsOf(this.byEvent.get(replyTo)![0]!).some((request) => text === request + result)
    );
  }

  /** Returns the texts that may stand for a message. A segment may be of any in its stream. */
  private textsOf({ label, payload, from }: TraceRecord): string[] {
    const named = (name: string, value: unknown): string =>
      (value ?? '') === '' ? name : `${name} ${quote(value)}`;
    const { socket, method = label, args } = (payload ?? {}) as Record<string, string>;
    if (socket === undefined) return [named(label, payload), named(method, args ?? payload)];
    const segments: string[] = [];
    for (const one of this.records) {
      const segment = one.payload as { socket?: string; seq: number; data?: string } | undefined;
      if (one.from === from && segment?.socket === socket)
        segments[segment.seq] = segment.data ?? '';
    }
    return segments
      .join('')
      .split(/(?=HTTP\/1\.1 \d|(?:GET|POST) \/)/)
      .map((message) => {
        const name = message.split(' ', 2).join(' ').replace('/1.1', '');
        return named(name, decoded(message.split('\r\n\r\n')[1] ?? ''));
      });
  }

  private isOperation({ nodes, timeUs, text, cause }: TimelineLine, isInLoop: boolean): boolean {
    const { history = [], result } = this.run;
    if (result.story?.some((one) => one.text === text && one.timeUs === timeUs)) return true;
    return history.some(({ client, invokedUs, completedUs, status, output }) => {
      if (!nodes.includes(client)) return false;
      if (text.startsWith('calls ')) return invokedUs === timeUs;
      const end = status === 'failed' ? ' fails and has no effect' : ` returns ${quote(output)}`;
      return (
        completedUs === timeUs &&
        text.endsWith(end) &&
        (isInLoop || cause.includes(seconds(invokedUs)))
      );
    });
  }

  /** Compares each `field: old -> new` with what the line's first node has published. */
  private hasValues({ nodes, event, laterEvents = [], text }: TimelineLine): boolean {
    const valueAt = (field: string, last: number): string | undefined => {
      const isOwn = (one: { node?: string | undefined; event: number }, fields: unknown): boolean =>
        one.node === nodes[0] && one.event <= last && field in (fields as object);
      const fields =
        this.records.findLast((one) => one.kind === 'state' && isOwn(one, one.payload))?.payload ??
        this.run.checkedFields?.findLast((one) => isOwn(one, one.change))?.change;
      return quote((fields as Record<string, unknown> | undefined)?.[field]);
    };
    const last = nodes.length === 1 ? (laterEvents.at(-1) ?? event) : event;
    const published = text.split(/(?:^|; )disk /)[0]!;
    return [...published.matchAll(/(?:^|, )(\w+): (\w+) -> (\w+)(?=[, ]|$)/g)].every(
      ([, field, old, value]) =>
        valueAt(field!, event - 1) === old && valueAt(field!, last) === value,
    );
  }

  /** Returns false if the line names a message that is not among the causes of its event. */
  private hasCause({ event, cause }: TimelineLine): boolean {
    const [, message, sender] = /^(.*)(?<! goes) from (.+?)(?: \(|,|$)/s.exec(cause) ?? [];
    if (message === undefined) return true;
    for (let at = this.byEvent.get(event)?.[0]; at && at.cause < at.event;) {
      const label = at.label.endsWith('.reply') ? 'reply' : at.label;
      const isNamed = (text: string): boolean =>
        text.replaceAll('"', '').startsWith(message.replaceAll('"', ''));
      if (at.from === sender && this.textsOf({ ...at, label }).some(isNamed)) return true;
      at = this.byEvent.get(at.cause)?.[0];
    }
    return false;
  }
}

/** @param steps all records of the message */
function isDelivery({ kind, event }: TraceRecord, steps: readonly TraceRecord[]): boolean {
  const isStopped = steps.some((one) => one.event === event && /lost|held/.test(one.kind));
  return (kind === 'message' || kind === 'answer') && !isStopped;
}

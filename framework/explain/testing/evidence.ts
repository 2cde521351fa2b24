/** Compares one line of a timeline with the trace. See `false-lines.ts`. */
import { decoded } from '../../common/decoded.ts';
import {
  layerCallOf,
  viewChangeOf,
  type ViewedItem,
} from '../../definitions/recording/layer-call.ts';
import { callText, nameText, valueText, withoutEscapes } from '../../common/value-text.ts';
import { Trace, type TraceRecord } from '../../../sim/index.ts';
import type { TimelineLine, TracedFailure } from '../timeline/timeline.ts';

const quote = (value: unknown): string => withoutEscapes(valueText(value, Infinity));
const seconds = (us: number): string => (us / 1e6).toFixed(3);
const messageKey = ({ from, to, label, n }: TraceRecord): string => `${from} ${to} ${label} ${n}`;

/** Matches the number of steps for which a line stands. */
const COUNT = /[(;] ?(?:one of )?(\d+) (?:times|similar steps)\b[^(]*\)$/;

/** Quotes a result. A lone `err` or `value` is written without its name, if it is a string. */
function quoteResult(result: unknown): string {
  const { err, value = err } = (result ?? {}) as { err?: unknown; value?: unknown };
  return quote(typeof value === 'string' && Object.keys(result!).length === 1 ? value : result);
}

function afterVerb(verb: string, result: unknown): string {
  return quoteResult(result) === '{}' ? verb : `${verb} ${quoteResult(result)}`;
}

/** Returns what follows the first of some beginnings with which a text starts. */
function after(text: string | undefined, starts: readonly string[]): string | undefined {
  const start = starts.find((one) => text?.startsWith(one));
  return start === undefined ? undefined : text!.slice(start.length);
}

export class Evidence {
  private readonly run: TracedFailure;
  private readonly records: readonly TraceRecord[];
  private readonly byEvent: Map<number, TraceRecord[]>;
  private readonly byMessage: Map<string, TraceRecord[]>;
  private readonly replies: Map<number | undefined, TraceRecord[]>;

  constructor(run: TracedFailure, endUs: number) {
    this.run = run;
    this.records = Trace.from(run.trace).records.filter(({ timeUs }) => timeUs <= endUs);
    this.byEvent = Map.groupBy(this.records, ({ event }) => event);
    this.byMessage = Map.groupBy(this.records, messageKey);
    this.replies = Map.groupBy(this.records, ({ replyTo }) => replyTo);
  }

  problemOf(line: TimelineLine): string | undefined {
    const { type, event, laterEvents = [], timeUs, nodes, text, isInLoop = false } = line;
    const count = type === 'output' ? undefined : COUNT.exec(text)?.[1];
    if (count !== undefined && Number(count) !== laterEvents.length + 1) return 'wrong count';
    if (type === 'operation') return this.isOperation(line) ? undefined : 'no such operation';
    const own = this.byEvent.get(event) ?? [];
    if (!own.some((one) => one.timeUs === timeUs)) return 'wrong time';
    const cited = [event, ...laterEvents].flatMap((one) => this.byEvent.get(one) ?? []);
    const involved = new Set(cited.flatMap(({ node, to }) => [node, to]));
    if (!nodes.every((node) => involved.has(node))) return 'wrong node';
    const events = / similar steps\b[^(]*\)$/.test(text) ? [event] : [event, ...laterEvents];
    const isInEach = (test: (record: TraceRecord) => boolean): boolean =>
      events.every((at) => this.byEvent.get(at)!.some(test));
    if (type === 'request')
      return isInEach((one) => this.isRequest(line, one)) ? undefined : 'no such request or reply';
    if (type === 'call')
      return isInEach((one) => this.isCall(line, one)) ? undefined : 'no such call';
    if (type === 'fault') return this.crashProblem(line);
    if (type === 'change') {
      const [change = '', reply] = text.split(/; (?:later replies|replies|has replied)(?= )/);
      if (!isInLoop && !this.hasValues({ ...line, text: change })) return 'wrong value';
      if (!this.hasFile(line, cited)) return 'no such write';
      if (
        !hasItems(
          change,
          own.flatMap((one) => viewChangeOf(one) ?? []),
        )
      )
        return 'no such change of a view';
      if (reply !== undefined && !this.hasReply(reply, event)) return 'wrong reply';
    }
    const caused = isInLoop ? events : [event];
    return caused.every((at) => this.hasCause(line.cause, at)) ? undefined : 'wrong cause';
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

  private isRequest(line: TimelineLine, record: TraceRecord): boolean {
    const { nodes, text, isInLoop = false, laterEvents = [] } = line;
    const { kind, from = '', to = '', event } = record;
    if (!nodes.includes(to)) return false;
    if (record.label.endsWith('.reply')) return this.isHeldReply(text, record);
    const steps = this.byMessage.get(messageKey(record))!;
    const isLost = text.startsWith('misses ') || text.includes(': has no handler for it');
    if (isLost ? kind !== 'lost' : kind !== 'message' || !isDelivery(record, steps)) return false;
    const calls = this.textsOf(isLost ? steps[0]! : record);
    // A line for several requests with different content has only their name.
    const names =
      laterEvents.length > 0 ? calls.map((call) => call.replace(/ [{["'<].*/s, '')) : [];
    const start = after(text, ['misses ', 'receives ']);
    const senders = after(
      start,
      [...calls, ...names].map((call) => `${call} from `),
    );
    // A loop may abbreviate its senders.
    const rest = isInLoop ? senders?.replace(/^[^:(]*?(?=:| \(|,|$)/, '') : after(senders, [from]);
    if (rest === undefined) return false;
    const reply = isLost ? undefined : this.replies.get(event)?.[0];
    const hasReply = reply?.payload !== undefined && quote(reply.payload) !== '{}';
    const result = hasReply ? afterVerb(': replies', reply.payload) : '';
    const end = rest.replace(/^ \((?!lost|reply )[^)]*\)/, '').replace(/^: later /, ': ');
    const fate = after(end, [result]);
    if (fate === undefined || !/^($| \(|, |: no reply|: has no)/.test(fate)) return false;
    const back = reply === undefined ? [] : this.byMessage.get(messageKey(reply))!;
    const isReplyLost =
      back.some((one) => one.kind === 'lost') && !back.some((one) => isDelivery(one, back));
    const repliedAt = /replied at ([\d.]+)/.exec(fate)?.[1];
    return (
      (isInLoop || fate.startsWith(' (reply lost') === isReplyLost) &&
      (!fate.startsWith(': no reply') || reply === undefined) &&
      (repliedAt === undefined || event !== line.event || repliedAt === seconds(reply!.timeUs))
    );
  }

  private isHeldReply(text: string, arrival: TraceRecord): boolean {
    const steps = this.byMessage.get(messageKey(arrival))!;
    const { replyTo, timeUs, payload } = steps[0]!;
    if (replyTo === undefined || !isDelivery(arrival, steps)) return false;
    const tookMs = Math.round((arrival.timeUs - timeUs) / 1000);
    const requests = this.textsOf(this.byEvent.get(replyTo)![0]!);
    const leastMs = Math.min(tookMs, Number(/delayed at least (\d+)/.exec(text)?.[1]));
    const ends = requests.flatMap((request) => [
      `${request} from ${arrival.from} (delayed ${tookMs} ms)`,
      `${request.split(' ')[0]} from ${arrival.from} (delayed at least ${leastMs} ms)`,
    ]);
    return after(after(text, [`${afterVerb('receives reply', payload)} to `]), ends) !== undefined;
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

  /** Compares a line with the record of a call between layers, and with the rest of that call. */
  private isCall({ nodes, text }: TimelineLine, record: TraceRecord): boolean {
    const call = layerCallOf(record);
    if (call === undefined || !nodes.includes(record.node!)) return false;
    const { name, args, result, index, id, isStart, items = [] } = call;
    const starts = args === undefined ? [] : [quote(args), callText(args, quote)];
    const rest = after(text, [...starts.map((one) => `${name} ${one}`), name]);
    const other = this.records.find(
      (one) => id !== undefined && one !== record && layerCallOf(one)?.id === id,
    );
    if (isStart === true) {
      const inner = /^ is called: (\S+) returns (\{[^}]*\})/.exec(rest ?? '');
      const isBelow = (one: TraceRecord): boolean =>
        layerCallOf(one)?.name === inner![1] && quote(layerCallOf(one)!.result) === inner![2];
      return (
        rest?.startsWith(' is called') === true &&
        (inner === null || this.byEvent.get(record.event)!.some(isBelow)) &&
        (!/has not returned|\(unfinished/.test(text) || other === undefined)
      );
    }
    const place = index === undefined ? '' : ` at index ${index}${result === undefined ? '' : ':'}`;
    const returned =
      result === undefined ? (id ? ' returns' : '') : ` returns ${quoteResult(result)}`;
    const end = after(rest, [place + returned]);
    const calledAt = /\(called at ([\d.]+)\)$/.exec(text)?.[1];
    return (
      end !== undefined &&
      /^($|; | \()/.test(end) &&
      hasItems(end, items) &&
      (calledAt === undefined || calledAt === (other && seconds(other.timeUs)))
    );
  }

  private isOperation({ nodes, timeUs, text }: TimelineLine): boolean {
    const { history = [], result } = this.run;
    if (result.story?.some((one) => text.startsWith(one.text) && one.timeUs === timeUs))
      return true;
    const calledAt = /called at ([\d.]+)/.exec(text)?.[1];
    return history.some(({ client, invokedUs, completedUs, status, output }) => {
      if (!nodes.includes(client)) return false;
      if (text.startsWith('calls ')) return invokedUs === timeUs;
      const end = status === 'failed' ? 'fails and has no effect' : afterVerb('returns', output);
      return (
        completedUs === timeUs &&
        (text.endsWith(` ${end}`) || text.includes(` ${end} (`)) &&
        (calledAt ?? seconds(invokedUs)) === seconds(invokedUs)
      );
    });
  }

  /** Compares each `field old -> new` with what the line's first node has published. */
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
    return [...published.matchAll(/(?:^|, )(\w+) (\w+) -> (\w+)(?=[, ]|$)/g)].every(
      ([, field, old, value]) =>
        valueAt(field!, event - 1) === old && valueAt(field!, last) === value,
    );
  }

  /** Compares the sizes in a line about bulk files with the writes before it, and with its own. */
  private hasFile({ text, event, isInLoop }: TimelineLine, cited: readonly TraceRecord[]): boolean {
    const pattern =
      /(creates|appends to|overwrites|renames it to) (\S+) \((?:(\d+) -> )?(\d+) bytes\)/;
    const [, verb, file, before, size] = pattern.exec(text.replace('the existing file ', '')) ?? [];
    if (verb === undefined || isInLoop === true) return true;
    const isOfFile = ({ kind, label, payload }: TraceRecord): boolean =>
      kind === 'save' &&
      label !== 'first read' &&
      (payload === file || (payload as { to?: string } | undefined)?.to === file);
    const own = cited.filter(isOfFile);
    const last = own.at(-1);
    const earlier = this.records.findLast(
      (one) => one.event < event && isOfFile(one) && one.to === last?.to,
    );
    const hasSize = (one: TraceRecord | undefined, bytes: string | undefined): boolean =>
      one?.label === 'rename' || one?.n === Number(bytes);
    return (
      hasSize(last, size) &&
      (before === undefined || hasSize(earlier, before)) &&
      (verb === 'renames it to') === own.some(({ label }) => label === 'rename') &&
      (verb !== 'appends to' || own.every(({ label }) => label === 'append'))
    );
  }

  /** Returns true if a text starts with the reply to a request that has led to the event. */
  private hasReply(text: string, event: number): boolean {
    for (let at = this.byEvent.get(event)?.[0]; at && at.cause < at.event;) {
      const [reply] = this.replies.get(at.event) ?? [];
      if (reply !== undefined && text.startsWith(afterVerb('', reply.payload))) return true;
      at = this.byEvent.get(at.cause)?.[0];
    }
    return false;
  }

  /** Returns false unless the named message has led to the event, when the cause says. */
  private hasCause(cause: string, event: number): boolean {
    const [, verb, message, sender] =
      /^(receives|after receiving) (?!no reply)(.*) from (.+?)(?: \(|$)/s.exec(cause) ?? [];
    if (message === undefined) return true;
    for (let at = this.byEvent.get(event)?.[0]; at && at.cause < at.event;) {
      const label = at.label.endsWith('.reply') ? 'reply' : at.label;
      const isNamed = (text: string): boolean =>
        text.replaceAll('"', '').startsWith(message.replaceAll('"', ''));
      if (at.from === sender && this.textsOf({ ...at, label }).some(isNamed))
        return (at.event === event) === (verb === 'receives');
      at = this.byEvent.get(at.cause)?.[0];
    }
    return false;
  }
}

/** Returns true if each key, shard or task that a text describes is one of the recorded items. */
function hasItems(text: string, items: readonly ViewedItem[]): boolean {
  const wordsOf = (value: unknown): string =>
    typeof value === 'string' ? value : value === undefined ? 'absent' : quote(value);
  const texts = items.map(({ kind, id, before, after: now }) => {
    const [old, value] = [wordsOf(before), wordsOf(now)];
    return `${kind} ${nameText(String(id))} ${old === value ? 'stays' : `${old} ->`} ${value}`;
  });
  // A restore lists only the keys that exist before or after it.
  const [absent = '?', id] = /key (\S+) stays absent/.exec(text) ?? [];
  if (!items.some((item) => nameText(String(item.id)) === id)) texts.push(absent);
  const starts = text.matchAll(/(?<=^|[;,] )(key|shard|map task|reduce task) \S+ (?!->|=)/g);
  return (
    items.length === 0 ||
    [...starts].every(({ index }) => /^($|, | \()/.test(after(text.slice(index), texts) ?? '?'))
  );
}

/** @param steps all records of the message */
function isDelivery({ kind, event }: TraceRecord, steps: readonly TraceRecord[]): boolean {
  const isStopped = steps.some((one) => one.event === event && /lost|held/.test(one.kind));
  return (kind === 'message' || kind === 'answer') && !isStopped;
}

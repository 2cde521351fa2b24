/** Generates the sentences that describe a run's events during playback ("What just happened"). */
import { wipedBy } from '../../../framework/explain/timeline/faults.ts';
import { isForcedTimeout, lossText, OUTAGES } from '../model/fault-text.ts';
import { roundNumbers, type Operation } from '../model/operations.ts';
import type { RunModel } from '../model/run-model.ts';
import type { DrawnMessage } from './messages.ts';

/** A sentence about one event. */
export interface Note {
  /** The index of the last trace record of the event that the sentence describes. */
  readonly record: number;
  readonly text: string;
  /** True if the sentence only says that a message was sent or lost. */
  readonly isMinor: boolean;
  /** The ID of the client operation whose start or end the sentence reports, if any. */
  readonly operation: number | undefined;
}

type Sentence = readonly [event: number, text: string, operation?: number];

/** A caption has at most this many sentences, and counts the others. */
const MAX_SENTENCES = 2;

const STATUS_CHANGES: Readonly<Record<string, string>> = {
  crash: 'crashed and lost everything that was not on disk',
  restart: 'restarted',
  pause: 'paused, so messages and timers wait',
  resume: 'resumed',
};

/** Returns the sentences that narrate a run, in order of time, with at most one per event. */
export function narrationOf(
  model: RunModel,
  messages: readonly DrawnMessage[],
  drawn: ReadonlySet<string>,
): Note[] {
  const { data } = model;
  const notes = new Map<number, Note>();
  const add = (sentences: readonly Sentence[], isMinor: boolean = false): void => {
    for (const [event, same] of Map.groupBy(sentences, ([number]) => number)) {
      if (notes.has(event)) continue;
      const texts = [...new Set(same.map(([, sentence]) => sentence))];
      const more = texts.length > MAX_SENTENCES ? ` (${texts.length - MAX_SENTENCES} more)` : '';
      const text = texts.slice(0, MAX_SENTENCES).join(' ') + more;
      const record = data.firstOf(event + 1) - 1;
      notes.set(event, { record, text, isMinor, operation: same[0]![2] });
    }
  };
  // If several of the following calls describe the same event, the first sentence is kept.
  add(faultSentences(model, drawn));
  add(data.cluster.sentences);
  add(storySentences(model, drawn));
  add(operationSentences(model, drawn));
  add(messageSentences(model, messages), true);
  // Remove repeated sentences, which occur when several faults start together.
  return [...notes.values()]
    .toSorted((a, b) => a.record - b.record)
    .filter((note, i, all) => note.isMinor || note.text !== all[i - 1]?.text);
}

/** Joins words as in `a, b and c`. */
export function listText(words: readonly string[]): string {
  if (words.length <= 1) return words.join('');
  return `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`;
}

function faultSentences({ data, faults }: RunModel, drawn: ReadonlySet<string>): Sentence[] {
  const sentences: Sentence[] = [];
  const changes: { event: number; node: string; words: string }[] = [];
  const wipes = new Set<string>();
  for (let i = 0; i < data.length; i++) {
    const kind = data.kindAt(i);
    const node = data.string(data.node[i]!);
    const [event, us] = [data.event[i]!, data.timeUs[i]!];
    if (kind in STATUS_CHANGES && drawn.has(node)) {
      const isWiped = kind === 'crash' && wipes.has(`${node} ${event}`);
      const words = isWiped ? 'crashed and lost even what was on disk' : STATUS_CHANGES[kind]!;
      changes.push({ event, node, words });
    }
    if (kind !== 'fault' && kind !== 'heal') continue;
    const record = data.record(i);
    for (const id of wipedBy(record)) wipes.add(`${id} ${event}`);
    const fault = faults.findLast(({ id, fromUs }) => id === record.label && fromUs <= us);
    // The node's own sentence describes a crash, a pause and a forced timeout.
    if (fault === undefined || OUTAGES.has(fault.action.kind) || isForcedTimeout(fault.action))
      continue;
    sentences.push([event, `A fault ${kind === 'fault' ? 'started' : 'ended'}: ${fault.text}.`]);
  }
  for (const same of Map.groupBy(changes, ({ event, words }) => `${event} ${words}`).values()) {
    const { event, words } = same[0]!;
    sentences.push([event, `${listText(same.map(({ node }) => node))} ${words}.`]);
  }
  return sentences;
}

/** Returns the narration for messages and role changes, in the wording that the system defines. */
function storySentences({ data, story }: RunModel, drawn: ReadonlySet<string>): Sentence[] {
  const hasNarrator = data.cluster.sentences.length > 0;
  return story
    .filter(({ kind }) => kind === 'message' || (!hasNarrator && /state|commit/.test(kind)))
    .filter(({ who }) => drawn.has(who))
    .map(({ record, who, text }) => [data.event[record]!, `${who} ${text}.`]);
}

function operationSentences(
  { data, operations }: RunModel,
  drawn: ReadonlySet<string>,
): Sentence[] {
  const sentences: Sentence[] = [];
  const clients = new Set(
    data.cluster.nodes.filter(({ isClient }) => isClient).map(({ id }) => id),
  );
  let started = 0;
  for (let i = 0; i < data.length; i++) {
    const operation = data.kindAt(i) === 'invocation' ? operations.all[started++] : undefined;
    if (operation === undefined || !drawn.has(operation.client)) continue;
    const { client, line, text, id } = operation;
    if (!clients.has(client)) continue;
    sentences.push([data.event[i]!, `${client} started “${text}”.`, id]);
    if (line.event !== undefined)
      sentences.push([line.event, `${client} finished “${text}”${outcomeText(operation)}.`, id]);
  }
  return sentences.toSorted(([a], [b]) => a - b);
}

/** Leaves out the old values that an update returns, because they would read as its effect. */
function outcomeText({ status, line, result }: Operation): string {
  if (status === 'failed') return ', which had no effect';
  const { op, steps } = Object(line.input) as { op?: unknown; steps?: unknown };
  const isUpdate = Array.isArray(steps)
    ? steps.some((step) => 'add' in Object(step) || 'set' in Object(step))
    : op === 'append';
  const isOld = isUpdate && Object.keys(Object(line.output) as object).some(isValueField);
  return isOld || result === '' || result === '{}'
    ? ''
    : `, which returned ${roundNumbers(result)}`;
}

function isValueField(name: string): boolean {
  return name === 'value' || name === 'values';
}

function messageSentences({ data }: RunModel, messages: readonly DrawnMessage[]): Sentence[] {
  const shown = messages.filter(({ isBackground, fate }) => !isBackground && fate !== 'duplicated');
  const batches = Map.groupBy(shown, ({ sent, label }) => `${data.event[sent]} ${label}`);
  return [...batches.values()].map((batch) => {
    const { from, label, sent, isReply } = batch[0]!;
    const receivers = listText([...new Set(batch.map(({ to }) => to))]);
    const lost = batch.filter(({ fate }) => fate === 'lost').map(({ to }) => to);
    const missed = lost.length < batch.length ? listText([...new Set(lost)]) : undefined;
    const loss = lost.length === 0 ? '' : lossText(isReply, missed);
    const verb = isReply && !label.endsWith(' reply') ? 'replied' : 'sent';
    return [data.event[sent]!, `${from} ${verb} “${label}” to ${receivers}${loss}.`];
  });
}

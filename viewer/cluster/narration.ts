/** Generates the sentences that describe a run's events during playback ("What just happened"). */
import { groupBy } from '../../harness/group-by.ts';
import { operationPhrase } from '../model/operations.ts';
import { sidesOf, type Cut } from '../../explain/trace/cuts.ts';
import type { RunModel } from '../model/run-model.ts';
import { describeTarget } from '../../sim/faults/target.ts';
import { faultText, isForcedTimeout, OUTAGES } from '../model/fault-text.ts';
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

const STATUS_CHANGES: Readonly<Record<string, string>> = {
  crash: 'crashed and lost everything that was not on its disk',
  restart: 'restarted',
  pause: 'is paused, so its messages and timers wait',
  resume: 'resumed',
};

/** Returns the sentences that narrate a run, in order of time, with at most one per event. */
export function narrationOf(
  model: RunModel,
  messages: readonly DrawnMessage[],
  cuts: readonly Cut[],
  drawn: ReadonlySet<string>,
): Note[] {
  const { data } = model;
  const notes = new Map<number, Note>();
  const add = (sentences: readonly Sentence[], isMinor: boolean = false): void => {
    for (const [event, same] of groupBy(sentences, ([number]) => number)) {
      if (notes.has(event)) continue;
      const text = [...new Set(same.map(([, sentence]) => sentence))].slice(0, 2).join(' ');
      const record = data.firstOf(event + 1) - 1;
      notes.set(event, { record, text, isMinor, operation: same[0]![2] });
    }
  };
  // If several of the following calls describe the same event, the first sentence is kept.
  add(faultSentences(model, cuts, drawn));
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

function faultSentences(
  { data, faults }: RunModel,
  cuts: readonly Cut[],
  drawn: ReadonlySet<string>,
): Sentence[] {
  const sentences: Sentence[] = [];
  const servers = data.cluster.nodes.filter(({ isClient }) => !isClient).map(({ id }) => id);
  for (let i = 0; i < data.length; i++) {
    const kind = data.kindAt(i);
    const node = data.string(data.node[i]!);
    const [event, us] = [data.event[i]!, data.timeUs[i]!];
    if (kind in STATUS_CHANGES && drawn.has(node)) {
      sentences.push([event, `${node} ${STATUS_CHANGES[kind]}.`]);
    }
    if (kind !== 'fault' && kind !== 'heal') continue;
    const id = data.string(data.label[i]!);
    const fault = faults.findLast((span) => span.id === id && span.fromUs <= us);
    // The node's own sentence describes a crash, a pause and a forced timeout.
    if (fault === undefined || OUTAGES.has(fault.action.kind) || isForcedTimeout(fault.action))
      continue;
    const active = cuts.filter((cut) => cut.fault.fromUs <= us && us < cut.fault.untilUs);
    const text = cuts.some((cut) => cut.fault === fault)
      ? networkSentence(servers, active)
      : `A fault ${kind === 'fault' ? 'started' : 'ended'}: ${faultText(fault)}.`;
    sentences.push([event, text]);
  }
  return sentences;
}

function networkSentence(servers: readonly string[], cuts: readonly Cut[]): string {
  if (cuts.length === 0) return 'The network has healed.';
  const sides = sidesOf(servers, cuts);
  if (sides.length > 1) {
    return `The network is split: ${sides.map((side) => side.join(', ')).join(' | ')}.`;
  }
  const links = cuts.map(({ fault: { action } }) => {
    const { groups, between, from, to } = action;
    const ends = (groups ?? between ?? [from, to]).map(describeTarget);
    return ends.join((groups ?? between) ? ' and ' : ' → ');
  });
  return `The network drops messages between ${links.join('; ')}.`;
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
    const { client, line, result } = operation;
    const label = data.cluster.operationLabels?.[line.id];
    const text = label === undefined ? operationPhrase(line.input) : `“${label}”`;
    if (!clients.has(client)) continue;
    sentences.push([data.event[i]!, `${client} started ${text}.`, operation.id]);
    if (line.event === undefined) continue;
    const outcome =
      line.status === 'failed' ? ', which had no effect' : result && `, which returned ${result}`;
    sentences.push([line.event, `${client} finished ${text}${outcome}.`, operation.id]);
  }
  return sentences.toSorted(([a], [b]) => a - b);
}

function messageSentences({ data }: RunModel, messages: readonly DrawnMessage[]): Sentence[] {
  const shown = messages.filter(({ isBackground, fate }) => !isBackground && fate !== 'duplicated');
  const batches = groupBy(shown, ({ sent, label }) => `${data.event[sent]} ${label}`);
  return [...batches.values()].map((batch) => {
    const { from, label, sent, isReply } = batch[0]!;
    const receivers = listText([...new Set(batch.map(({ to }) => to))]);
    const lost = batch.filter(({ fate }) => fate === 'lost').map(({ to }) => to);
    const loss = lost.length === 0 ? '' : `, but it will not reach ${listText([...new Set(lost)])}`;
    const verb = isReply && !label.endsWith(' reply') ? 'replied' : 'sent';
    return [data.event[sent]!, `${from} ${verb} “${label}” to ${receivers}${loss}.`];
  });
}

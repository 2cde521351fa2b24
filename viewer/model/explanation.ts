import type { Causality } from './causality.ts';
import type { Flights } from './flights.ts';
import type { Operations } from './operations.ts';
import type { RunData } from './run-data.ts';
import type { StoryItem, StoryKind } from './story.ts';

/** An event that helps to explain a violation. */
export type Step = Omit<StoryItem, 'kind'>;

/** The data about a run that is needed to explain its violation. */
interface Run {
  readonly data: RunData;
  readonly story: readonly StoryItem[];
  readonly causality: Causality;
  readonly flights: Flights;
  readonly operations: Operations;
}

/** The maximum number of events that the explanation of a violation lists. */
const MAX_STEPS = 6;
/**
 * An explanation lists at most this many of the messages that led to the violation. It may also
 * list this many other messages that mention a key that the violation quotes.
 */
const MAX_MESSAGES = 3;
/** An explanation lists at most this many other notable events that led to the violation. */
const MAX_LINES = 2;
/**
 * Matches what a violation is about, such as `shard 3`. Events that are about another subject, such
 * as `shard 4`, are left out of the explanation.
 */
const SUBJECT = /\b(instance|shard|key|index) "?([\w./-]+)/g;

/**
 * The kinds of line in a run's summary that can appear in the explanation of a violation. Faults
 * are left out because they are listed separately, and commits because they are too common.
 */
const EXPLAINING_KINDS: ReadonlySet<StoryKind> = new Set(['message', 'state', 'log']);

/** Returns the index of the trace record of the run's violation, or undefined if it has none. */
export function violationIn(data: RunData, story: readonly StoryItem[]): number | undefined {
  const { event } = data.about.result;
  const found = story.filter(({ kind }) => kind === 'violation');
  return (found.find(({ record }) => data.event[record] === event) ?? found[0])?.record;
}

/** Returns the events that led to a violation, in order of time. */
export function explanationOf(violation: number, run: Run): readonly Step[] {
  const { data, story, causality, operations } = run;
  const { reason = '', story: lines = [] } = data.about.result;
  const event = data.event[violation] as number;
  // Follow the chain of causes back only to the start of the operation that exposed the violation.
  // Before that, the chain is just the same client's earlier operations, one triggering the next.
  const sinceUs = operations.get(operations.blames[0]?.culprit ?? -1)?.fromUs ?? 0;
  const chain = causality
    .chainOf(event)
    .filter((each) => (data.timeUs[causality.recordOf[each] ?? 0] ?? 0) >= sinceUs);
  const messages = messagesOf(chain, run);
  const before = story
    .filter(
      ({ kind, record }) => EXPLAINING_KINDS.has(kind) && (data.event[record] as number) <= event,
    )
    .toReversed();
  const led = new Set(chain);
  const blamed = new Set(reason.split(/[^\w.-]+/));
  const names = new Set([...blamed, ...messages.map(({ who }) => who)]);
  const quoted = [...reason.matchAll(/"([^"]+)"/g)].map(([, text = '']) => text);
  const found: Step[] = [
    // The other client operations that the failed check mentions.
    ...lines
      .filter(({ isCulprit }) => isCulprit !== true)
      .map((line) => ({ ...line, record: Math.max(0, data.firstAt(line.timeUs + 1) - 1) })),
    // The most recent notable events among the causes of the violation.
    ...before.filter(({ record }) => led.has(data.event[record] as number)).slice(0, MAX_LINES),
    // The last change of role, such as becoming leader, of each node involved in the violation.
    ...[...names].flatMap((name) =>
      before.filter(({ kind, who }) => kind === 'state' && who === name).slice(0, 1),
    ),
    // The last crash of a node that the violation mentions, and that node's last notable event
    // before the crash.
    ...story
      .filter(({ who, record }) => data.kindAt(record) === 'crash' && blamed.has(who))
      .filter(({ record }) => record < violation)
      .slice(-1)
      .flatMap((crash) => [
        crash,
        ...before
          .filter(({ who, record }) => who === crash.who && record < crash.record)
          .slice(0, 1),
      ]),
    ...messages,
    // Recent messages that mention a key that the violation's text quotes.
    ...before
      .filter(({ kind, text }) => kind === 'message' && quoted.some((key) => text.includes(key)))
      .slice(0, MAX_MESSAGES),
  ];
  const steps = found.filter(({ text }) => !isAboutOther(text, reason));
  const byRecord = new Map(steps.toReversed().map((step) => [step.record, step]));
  const first = [...new Set(steps.map(({ record }) => record))].slice(0, MAX_STEPS);
  return first.toSorted((a, b) => a - b).map((record) => byRecord.get(record)!);
}

/** Returns true if `text` names a different instance, shard, key or index than `reason` does. */
function isAboutOther(text: string, reason: string): boolean {
  const subjects = new Map([...reason.matchAll(SUBJECT)].map(([, kind, name]) => [kind, name]));
  return [...text.matchAll(SUBJECT)].some(
    ([, kind, name]) => (subjects.get(kind) ?? name) !== name,
  );
}

/**
 * Returns the messages that led directly to a violation. It walks back along the chain of causes,
 * and stops at the first event that was not triggered by a message.
 */
function messagesOf(chain: readonly number[], { data, causality, flights }: Run): Step[] {
  const delivered = chain.map((event) => flights.endedBy(causality.recordOf[event] ?? -1));
  const end = delivered.indexOf(undefined);
  return delivered
    .slice(0, Math.min(MAX_MESSAGES, end < 0 ? MAX_MESSAGES : end))
    .filter((flight) => flight !== undefined)
    .flatMap((flight): Step[] => {
      const record = flights.sent[flight] as number;
      const label = data.labelOf(record);
      if (label === '') return [];
      const who = data.string(data.from[record] as number);
      const sentence = data.sentenceOf(record);
      const text =
        sentence === '' ? `to ${data.string(data.to[record] as number)}: ${label}` : sentence;
      return [{ record, timeUs: data.timeUs[record] as number, who, text }];
    });
}

import type { Causality } from './causality.ts';
import type { Flights } from './flights.ts';
import type { Operations } from './operations.ts';
import type { RunData } from './run-data.ts';
import type { StoryItem, StoryKind } from './story.ts';

/** One thing that one has to see to understand a violation. */
export type Step = Omit<StoryItem, 'kind'>;

/** What is known of a run. */
interface Run {
  readonly data: RunData;
  readonly story: readonly StoryItem[];
  readonly causality: Causality;
  readonly flights: Flights;
  readonly operations: Operations;
}

/** So many are read at a glance. */
const MOST = 6;
/** So many messages on the way to it, and so many others that are about the same keys. */
const MESSAGES = 3;
/** So many lines of the story that lie on the way. */
const LINES = 2;
/** Of these a violation is about one: what is said of another one tells nothing. */
const THING = /\b(instance|shard|key|index) "?([\w./-]+)/g;

/** Faults and commits are many, and tell little of why. */
const TELLING: ReadonlySet<StoryKind> = new Set(['message', 'state', 'log']);

/** The record of the event that broke a promise first; undefined if none was broken. */
export function violationIn(data: RunData, story: readonly StoryItem[]): number | undefined {
  const { event } = data.about.result;
  const found = story.filter(({ kind }) => kind === 'violation');
  return (found.find(({ record }) => data.event[record] === event) ?? found[0])?.record;
}

/** What led to a violation, in the order of time. */
export function explanationOf(violation: number, run: Run): readonly Step[] {
  const { data, story, causality, operations } = run;
  const { reason = '', story: lines = [] } = data.about.result;
  const event = data.event[violation] as number;
  // A client does one thing after the other: what was before the operation is another story.
  const sinceUs = operations.get(operations.blames[0]?.culprit ?? -1)?.fromUs ?? 0;
  const chain = causality
    .chainOf(event)
    .filter((each) => (data.timeUs[causality.recordOf[each] ?? 0] ?? 0) >= sinceUs);
  const messages = messagesOf(chain, run);
  const before = story
    .filter(({ kind, record }) => TELLING.has(kind) && (data.event[record] as number) <= event)
    .toReversed();
  const led = new Set(chain);
  const blamed = new Set(reason.split(/[^\w.-]+/));
  const names = new Set([...blamed, ...messages.map(({ who }) => who)]);
  const quoted = [...reason.matchAll(/"([^"]+)"/g)].map(([, text = '']) => text);
  const found: Step[] = [
    // The operations that a check names.
    ...lines
      .filter(({ isCulprit }) => isCulprit !== true)
      .map((line) => ({ ...line, record: Math.max(0, data.firstAt(line.timeUs + 1) - 1) })),
    // What has caused it, in the words of the system.
    ...before.filter(({ record }) => led.has(data.event[record] as number)).slice(0, LINES),
    // What the nodes that it is about were by then.
    ...[...names].flatMap((name) =>
      before.filter(({ kind, who }) => kind === 'state' && who === name).slice(0, 1),
    ),
    // What somebody said whom it names, and may have forgotten in a crash since.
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
    // What else was said of the same keys.
    ...before
      .filter(({ kind, text }) => kind === 'message' && quoted.some((key) => text.includes(key)))
      .slice(0, MESSAGES),
  ];
  const steps = found.filter(({ text }) => !isAboutOther(text, reason));
  const byRecord = new Map(steps.toReversed().map((step) => [step.record, step]));
  const first = [...new Set(steps.map(({ record }) => record))].slice(0, MOST);
  return first.toSorted((a, b) => a - b).map((record) => byRecord.get(record)!);
}

/** Does a text name another instance, say, than the reason? */
function isAboutOther(text: string, reason: string): boolean {
  const things = new Map([...reason.matchAll(THING)].map(([, kind, name]) => [kind, name]));
  return [...text.matchAll(THING)].some(([, kind, name]) => (things.get(kind) ?? name) !== name);
}

/** The last messages on the way to it, back to where a node began by itself. */
function messagesOf(chain: readonly number[], { data, causality, flights }: Run): Step[] {
  const brought = chain.map((event) => flights.endedBy(causality.recordOf[event] ?? -1));
  const end = brought.indexOf(undefined);
  return brought
    .slice(0, Math.min(MESSAGES, end < 0 ? MESSAGES : end))
    .filter((flight) => flight !== undefined)
    .flatMap((flight): Step[] => {
      const record = flights.sent[flight] as number;
      const said = data.labelOf(record);
      if (said === '') return [];
      const who = data.string(data.from[record] as number);
      const told = data.sentenceOf(record);
      const text = told === '' ? `to ${data.string(data.to[record] as number)}: ${said}` : told;
      return [{ record, timeUs: data.timeUs[record] as number, who, text }];
    });
}

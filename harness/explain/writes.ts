/** The story of the last writes to the state that the failing or repeating code has read. */
import type { Candidate, Draft } from './choose-steps.ts';
import type { Step } from './recording.ts';
import type { RunEvent, RunIndex } from './run-index.ts';

/**
 * @param readers the events whose decisions are in question
 * @param isUnusual tells the decisions that matter from those that a healthy run makes all the time
 * @param shown events that other stories show
 * @param told sites whose writes other stories show
 */
export function writesStory(
  index: RunIndex,
  readers: readonly RunEvent[],
  isUnusual: (step: Step) => boolean,
  count: number,
  shown: ReadonlySet<RunEvent>,
  told: ReadonlySet<number> = new Set(),
): Draft | undefined {
  const found = readers.flatMap((reader) => lastWrites(index, reader, isUnusual));
  const candidates: Candidate[] = [];
  const fields = new Set<string>();
  const sites = new Set(told);
  // A field that is rarely written says more than a counter does.
  for (const { event, step, count: times } of found.toSorted((a, b) => a.count - b.count)) {
    const isKnown = shown.has(event) || candidates.some((one) => one.event === event);
    if (isKnown || sites.has(step[0]) || candidates.length === count) continue;
    sites.add(step[0]);
    fields.add(index.fieldWritten(step)!);
    const base = times === 0 ? 0.5 : -1;
    candidates.push({ event, bonus: (one) => base + (one === step ? 2 : 0) });
  }
  if (candidates.length === 0) return undefined;
  return {
    kind: 'writes',
    title: `The last writes to ${[...fields].join(', ')}`,
    candidates: candidates.toSorted((a, b) => a.event.record.event - b.event.record.event),
  };
}

interface Write {
  readonly event: RunEvent;
  readonly step: Step;
  /** The number of events that made such a write, or 0 if the reader saw this very value. */
  readonly count: number;
}

/**
 * Returns the last step of each site that wrote a field which the reader's code mentions, and the
 * steps that stored the objects which the reader saw.
 */
function lastWrites(
  index: RunIndex,
  reader: RunEvent,
  isUnusual: (step: Step) => boolean,
): Write[] {
  const names = index.namesRead(reader.steps.filter(isUnusual));
  const values = new Set(reader.steps.flatMap(objectsOf));
  const own = new Set(reader.steps.map(([site]) => site));
  const last = new Map<number, Write>();
  const sources = new Map<string, Write>();
  for (const event of index.eventsOf(reader.node)) {
    if (event.record.event >= reader.record.event) break;
    // What a node sets when it starts is only the initial state.
    if (event.record.label === 'start') continue;
    for (const step of event.steps) {
      const field = index.fieldWritten(step);
      if (field === undefined || own.has(step[0]) || index.isLowerLayer(step)) continue;
      const value = step.at(-1) as string;
      if (values.has(value)) sources.set(value, { event, step, count: 0 });
      if (names.has(field)) last.set(step[0], { event, step, count: index.countOf(step) });
    }
  }
  return [...sources.values(), ...last.values()];
}

/**
 * Returns the objects among a step's values. Unlike a number, an object shows where it came from.
 */
function objectsOf([, ...values]: Step): string[] {
  return values.filter((value) => /^\{.+: /.test(value));
}

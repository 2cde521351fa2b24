/**
 * The story of code that rarely ran. A function such as a snapshot's can damage state long before
 * the failure, so that no chain of messages leads back to it.
 */
import type { Candidate, Draft } from './choose-steps.ts';
import type { Step } from './recording.ts';
import type { RunEvent, RunIndex } from './run-index.ts';

/** The things that tie an event to the failure. */
export interface Clues {
  readonly nodes: ReadonlySet<string | undefined>;
  /** The names that the failing or repeating code mentions. */
  readonly names: ReadonlySet<string>;
  /** Returns true if a step has seen the data that the failure is about. */
  isAbout(step: Step): boolean;
}

/** An outcome is rare if it occurred in at most this share of the events that ran code. */
const SHARE_MAX = 0.03;

/** Rarity alone is not enough: the code must also be new in the run, or match a clue. */
const WORTH_MIN = 2.5;

interface Visit {
  readonly event: RunEvent;
  readonly name: string;
  readonly worth: number;
}

/** @param shown events that other stories show */
export function rareStory(
  index: RunIndex,
  clues: Clues,
  count: number,
  shown: readonly RunEvent[],
): Draft | undefined {
  const known = new Set(shown.flatMap(({ steps }) => steps.map((step) => index.outcomeOf(step))));
  const countMax = Math.max(2, SHARE_MAX * index.recording.events.length);
  const isRare = (step: Step): boolean =>
    index.countOf(step) <= countMax &&
    !known.has(index.outcomeOf(step)) &&
    !index.isTestCode(step) &&
    !index.isLowerLayer(step);
  const best = new Map<string, Visit>();
  for (const event of index.events) {
    // Setup code runs once in every run.
    if (event.record.timeUs === 0 || event === index.eventsOf(event.node)[0]) continue;
    for (const name of index.functionsOf(event.steps.filter(isRare))) {
      const own = event.steps.filter((step) => index.functionOf(step) === name);
      const worth =
        Math.max(
          ...own
            .filter(isRare)
            .map((step) => 2 * index.rarityOf(step) + 2 * index.latenessOf(step)),
        ) +
        0.5 * Number(clues.nodes.has(event.node)) +
        Number(own.some((step) => clues.isAbout(step))) +
        Number(
          event.steps.some(
            (step) => isRare(step) && clues.names.has(index.fieldWritten(step) ?? ''),
          ),
        );
      if (worth >= (best.get(name)?.worth ?? WORTH_MIN)) best.set(name, { event, name, worth });
    }
  }
  const visits = [...best.values()].toSorted((a, b) => b.worth - a.worth).slice(0, count);
  const candidates = [...new Set(visits.map(({ event }) => event))]
    .toSorted((a, b) => a.record.event - b.record.event)
    .map((event): Candidate => {
      const names = new Set(visits.filter((one) => one.event === event).map(({ name }) => name));
      return { event, bonus: (step) => (names.has(index.functionOf(step)) ? -0.5 : -Infinity) };
    });
  return candidates.length === 0
    ? undefined
    : { kind: 'rare', title: 'Other code that rarely ran', candidates };
}

/** Explains a failure from its trace and the recording of its code, for any protocol. */
import type { TraceRecord } from '../../sim/index.ts';
import type { RunResult } from '../judge/result.ts';
import { TESTER } from '../run/scenario-tester.ts';
import { causesStory } from './causes.ts';
import { chooseSteps, type Draft } from './choose-steps.ts';
import { dataStory, trailOf, type Trail } from './data.ts';
import { duplicatesStory } from './duplicates.ts';
import type { Explanation, Story } from './explanation.ts';
import { loopStory, noveltyOf, stoppedStory, stuckEvents } from './loop.ts';
import { lostWritesStory } from './lost-writes.ts';
import { raftFiles, raftStage } from './raft-stage.ts';
import { rareStory } from './rare.ts';
import { NO_RECORDING, type Recording, type Step } from './recording.ts';
import { restartStory } from './restart.ts';
import { hasNote, RunIndex, type RunEvent } from './run-index.ts';
import { dataOf, nodesOf } from './subjects.ts';
import { unsavedStory } from './unsaved.ts';
import { lockStory, waitsStory } from './waits.ts';
import { writesStory } from './writes.ts';

/** The default length of an explanation, in lines. */
const LINES = 36;

/** A failed run. */
export interface ExplainedRun {
  readonly result: RunResult;
  readonly trace: Iterable<TraceRecord>;
  /** Without a recording, the stories consist of events only. */
  readonly recording?: Recording | undefined;
}

/** @param lines about how many titles, events and steps the stories may have together */
export function explain(run: ExplainedRun, lines: number = LINES): Explanation {
  const { result, trace, recording = NO_RECORDING } = run;
  const index = new RunIndex(trace, recording, result.event);
  const isStuck = result.class === 'liveness' || result.class === 'performance';
  const stage = result.class === 'liveness' ? raftStage(index) : undefined;
  const isAboveRaft = isStuck
    ? result.class === 'liveness' && stage === undefined
    : index.isClient(index.at(result.event ?? -1)?.node);
  if (isAboveRaft) index.lowerLayer = raftFiles(index);
  const drafts = isStuck ? stuckDrafts(index, result) : violationDrafts(index, result);
  const stories = chooseSteps(
    index,
    drafts.filter((draft) => draft !== undefined),
    lines,
  );
  const { droppedUntil, problems = [] } = recording;
  const dropped = `to limit memory, the code of many events up to ${droppedUntil} was not kept`;
  return {
    findings: [...(recording.findings ?? []), ...(stage === undefined ? [] : [stage])],
    stories,
    limits: [
      ...new Set(problems),
      ...(droppedUntil === undefined ? [] : [dropped]),
      ...omissions(recording, stories),
    ],
  };
}

/** Says that a count such as `ran 150 times` is too low, if a story shows such a count. */
function omissions({ events }: Recording, stories: readonly Story[]): string[] {
  const counted = stories
    .flatMap(({ moments }) => moments)
    .filter(({ code }) => code.some(({ times }) => times > 1))
    .map(({ event }) => event.event);
  const long = events.filter(({ event, omitted }) => omitted && counted.includes(event));
  return long
    .slice(0, 1)
    .map(({ event, omitted }) => `the counts of event ${event} leave out ${omitted} steps`);
}

function stuckDrafts(index: RunIndex, result: RunResult): (Draft | undefined)[] {
  const last = stuckEvents(index);
  const loop = loopStory(index, last, 4);
  const stuck = loop === undefined ? [] : last;
  const stopped = stoppedStory(index, stuck, 3);
  const novelty = noveltyOf(index);
  const isNew = (step: Step): boolean => novelty(step) > 2 / 3;
  const writes = writesStory(index, eventsOf(loop), isNew, 2, new Set(eventsOf(stopped)));
  const lock = lockStory(index);
  const waits = waitsStory(index, stuck, lock ? 1 : 2);
  const drafts = [lock, loop, waits, relatedStory(index), stopped, writes];
  const nodes = new Set([...nodesOf(result, index), ...eventsOf(loop).map(({ node }) => node)]);
  const restart = restartStory(index, nodes);
  const clues = { nodes, names: namesRead(index, loop), isAbout: () => false };
  return [...drafts, restart, rareStory(index, clues, 2, [...drafts, restart].flatMap(eventsOf))];
}

function violationDrafts(index: RunIndex, result: RunResult): (Draft | undefined)[] {
  let trail: Trail | undefined;
  for (const named of dataOf(result, index)) trail ??= trailOf(index, named);
  const causes = causesStory(
    index,
    failingEvent(index, result, trail),
    4,
    result.verdict === 'crash',
  );
  const nodes = involvedNodes(index, result, causes);
  const names = namesRead(index, causes);
  const unsaved = unsavedStory(index) ?? lostWritesStory(index);
  const related = relatedStory(index, causes);
  const shown = new Set([causes, unsaved, related].flatMap(eventsOf));
  const other = unsaved ?? related;
  let data = trail && dataStory(index, trail, nodes, other ? 2 : 4, shown);
  const writeCount = (data ?? other) ? 2 : 3;
  if (result.verdict === 'violation' && other === undefined)
    data ??= duplicatesStory(index, names, nodesOf(result, index));
  const all = new Set([...shown, ...eventsOf(data)]);
  // Where the data's story shows a line's write, that line's last write concerns other data.
  const told = new Set(eventsOf(data).flatMap(({ steps }) => steps.map(([site]) => site)));
  const isRare = (step: Step): boolean =>
    index.countOf(step) <= Math.max(20, index.events.length / 20);
  const writes = writesStory(index, eventsOf(causes), isRare, writeCount, all, told);
  const hasRestart =
    unsaved !== undefined ||
    eventsOf(data).some((event) => index.isRestart(event) && nodes.has(event.node));
  const drafts = [
    unsaved,
    related,
    data,
    writes,
    hasRestart ? undefined : restartStory(index, nodes),
    lockStory(index),
    causes,
  ];
  const clues = { nodes, names, isAbout: trail?.isAbout ?? (() => false) };
  return [...drafts, rareStory(index, clues, 3, drafts.flatMap(eventsOf))];
}

/** Returns the nodes that a check has named. If they are all clients, adds those of the causes. */
function involvedNodes(
  index: RunIndex,
  result: RunResult,
  causes: Draft | undefined,
): Set<string | undefined> {
  const named = nodesOf(result, index);
  return new Set([
    ...named,
    ...(named.every((node) => index.isClient(node))
      ? eventsOf(causes).map(({ node }) => node)
      : []),
  ]);
}

function namesRead(index: RunIndex, draft: Draft | undefined): Set<string> {
  return index.namesRead(eventsOf(draft).flatMap(({ steps }) => steps));
}

function eventsOf(draft: Draft | undefined): RunEvent[] {
  return draft?.candidates.map(({ event }) => event) ?? [];
}

/** Returns the events that the recording's findings are about, unless another story shows them. */
function relatedStory(index: RunIndex, other?: Draft): Draft | undefined {
  const candidates = [...new Set(index.recording.related)]
    .toSorted((a, b) => a - b)
    .flatMap((number) => index.at(number) ?? [])
    .filter((event) => other?.candidates.some((one) => one.event === event) !== true)
    .map((event) => ({ event, bonus: () => 1 }));
  return candidates.length === 0
    ? undefined
    : { kind: 'data', title: 'Related events', candidates };
}

/** A check of the history runs after the last event, but its story says which operation failed. */
function failingEvent(
  index: RunIndex,
  { event, story = [] }: RunResult,
  trail: Trail | undefined,
): RunEvent | undefined {
  if (event !== undefined) {
    const failing = index.at(event);
    // The tester may have read other data after the data that it rejects.
    const read =
      failing?.node === TESTER
        ? trail?.events.findLast((one) => hasNote(one, 'completion'))
        : undefined;
    return read !== undefined && read === trail!.events.at(-1) ? read : failing;
  }
  const culprit = story.findLast(({ isCulprit }) => isCulprit === true);
  return index.events.find(
    (one) =>
      one.node === culprit?.who &&
      one.record.timeUs >= (culprit?.timeUs ?? Infinity) &&
      hasNote(one, 'completion'),
  );
}

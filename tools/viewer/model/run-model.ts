import type { FieldsView } from '../../../framework/pack/view.ts';
import { faultSpans, type FaultSpan } from '../../../framework/explain/trace/fault-spans.ts';
import { REPLY } from '../../../framework/explain/trace/messages.ts';
import { Causality } from './causality.ts';
import { hueOfMessage } from './colors.ts';
import { namedSides } from '../../../framework/report/trace/cuts.ts';
import { failureOf, type Failure } from './failure.ts';
import { Flights } from './flights.ts';
import { focusOf, spanRowsOf, type Focus } from './focus.ts';
import { graphsOf, type Graph } from './graphs.ts';
import type { ShortTime } from '../time/short-time.ts';
import { idleTime } from './idle.ts';
import { placedMoments, withoutOtherLines, type PlacedMoment } from './moments.ts';
import { RecordedCode } from './recorded-code.ts';
import { NodeFacts } from './state-facts.ts';
import { nodeHistories, type NodeHistory, type FieldInterval } from './states.ts';
import { nodeLanes, type NodeLane } from './nodes.ts';
import { Operations } from './operations.ts';
import { RevealedState } from './revealed.ts';
import type { RunData } from './run-data.ts';
import { withScriptedOutages } from './scripted-faults.ts';
import { unionOf } from './spans.ts';
import { storyOf, violationIn, withMessageFaults, type StoryItem } from './story.ts';

/** The indexes that are computed once from a run's data, before it is shown. */
export interface RunModel {
  readonly data: RunData;
  readonly lanes: readonly NodeLane[];
  /** Maps the string table ID of a node's name to its index in `lanes`. Other strings map to -1. */
  readonly laneOfNode: Int16Array;
  readonly causality: Causality;
  readonly flights: Flights;
  /** The alternative time axis, which compresses periods in which the cluster is idle. */
  readonly shortTime: ShortTime;
  readonly faults: readonly FaultSpan[];
  /** For each node, the sorted intervals in which a fault affects it, as start and end times. */
  readonly faultIntervals: readonly Float64Array[];
  readonly histories: ReadonlyMap<string, NodeHistory>;
  /** The logs and tables that the scenario recorded for the viewer. */
  readonly revealed: RevealedState;
  readonly nodeFacts: NodeFacts;
  readonly operations: Operations;
  readonly story: readonly StoryItem[];
  readonly graphs: readonly Graph[];
  /**
   * For each node, the indexes of the trace records drawn on its timeline row, in order of time.
   */
  readonly marks: readonly Uint32Array[];
  /** For each node, the times in µs of the events that are drawn on its timeline row. */
  readonly markTimes: readonly Float64Array[];
  /** For each node, the trace records, such as crashes, that stay visible at every zoom level. */
  readonly landmarks: readonly Uint32Array[];
  readonly fields: FieldsView | undefined;
  /**
   * For each node, the intervals in which its main state field, such as its role, is constant. The
   * timeline draws them as a coloured strip. Empty if the node has no such field.
   */
  readonly strips: readonly (readonly FieldInterval[])[];
  /** The run's message types, most frequent first. A reply counts as the type of its request. */
  readonly types: readonly string[];
  /** Maps the string table ID of a message's type to its index in {@link types}, or else to -1. */
  readonly typeOf: Int16Array;
  /** The colour of each message type in {@link types}, as an index into the palette. */
  readonly messageHues: readonly number[];
  /** The index of the trace record of the violation, or undefined if the run has none. */
  readonly violation: number | undefined;
  /** The failure's timeline and excerpts, in the order of time. */
  readonly moments: readonly PlacedMoment[];
  readonly focus: Focus | undefined;
  readonly code: RecordedCode;
  /** The operations and faults that take part in the violation. */
  readonly failure: Failure | undefined;
}

/** The kinds of trace record that are drawn as symbols on a node's row of the timeline. */
const MARKED: ReadonlySet<string> = new Set(
  ['message', 'answer', 'timer', 'wake', 'start', 'invoke'].concat([
    'crash',
    'restart',
    'pause',
    'resume',
    'probe',
    'log',
  ]),
);

/** The kinds of trace record that are rare and important enough to be drawn at every zoom level. */
const LANDMARKS: ReadonlySet<string> = new Set(['crash', 'restart', 'probe']);

export function runModel(data: RunData): RunModel {
  const lanes = nodeLanes(data);
  const laneOfNode = new Int16Array(data.about.strings.length + 1).fill(-1);
  for (const [lane, { id }] of lanes.entries()) laneOfNode[data.idOf(id)] = lane;
  const histories = nodeHistories(data);
  const revealed = new RevealedState(data);
  const operations = new Operations(data);
  const fields = data.about.views.find((view) => view.kind === 'fields');
  const strip = fields?.strip;
  const faults = withScriptedOutages(faultSpans([...data.bare()]), data, histories);
  const flights = new Flights(data);
  const notable = storyOf(data, histories, operations, flights, faults);
  const causality = new Causality(data, laneOfNode, lanes.length);
  const violation = violationIn(data, notable);
  // A check that fails after the run has ended leaves no trace record, so use the last record.
  const failedAt = violation ?? (data.about.result.verdict === 'violation' ? data.length - 1 : -1);
  const failure =
    failedAt < 0 ? undefined : failureOf(failedAt, { data, flights, operations, faults });
  const story = withMessageFaults(notable, failure);
  // A run of lab 5 moves many shards, of which a check concerns one.
  const { moments: lines } = data.about.explanation;
  const moments = placedMoments(
    data,
    spanRowsOf(data).length > 0 ? withoutOtherLines(lines) : lines,
  );
  return {
    data,
    lanes,
    laneOfNode,
    causality,
    flights,
    shortTime: idleTime(data, flights),
    faults,
    faultIntervals: lanes.map(({ id }) => unionOf(faults.filter((fault) => affects(fault, id)))),
    histories,
    revealed,
    nodeFacts: new NodeFacts(data, histories, revealed),
    operations,
    story,
    graphs: graphsOf(flights, data),
    ...marksOf(data, laneOfNode, lanes.length),
    fields,
    strips: lanes.map(({ id }) => {
      const history = histories.get(id);
      if (strip === undefined || history === undefined) return [];
      return history.intervals(data, strip.field, strip.beside?.name);
    }),
    ...typesOf(data),
    violation,
    failure,
    moments,
    focus: focusOf(data, flights, moments),
    code: new RecordedCode(data),
  };
}

/**
 * Returns true if a fault affects a node. For a partition or a cut link, only the nodes on the
 * smaller side count as affected.
 */
function affects({ action, nodes }: FaultSpan, id: string): boolean {
  const sides = namedSides(action);
  if (!nodes.has(id)) return false;
  const sizes = sides.map((side) => side.length);
  const isMajority = (side: readonly string[]): boolean =>
    side.length === Math.max(...sizes) && side.length > Math.min(...sizes);
  return !sides.some((side) => side.includes(id) && isMajority(side));
}

function marksOf(
  data: RunData,
  laneOfNode: Int16Array,
  lanes: number,
): Pick<RunModel, 'marks' | 'markTimes' | 'landmarks'> {
  const marks: number[][] = Array.from({ length: lanes }, () => []);
  const landmarks: number[][] = Array.from({ length: lanes }, () => []);
  for (let i = 0; i < data.length; i++) {
    const lane = laneOfNode[data.node[i] as number] as number;
    const kind = data.kindAt(i);
    if (lane < 0 || !MARKED.has(kind)) continue;
    marks[lane]!.push(i);
    if (LANDMARKS.has(kind)) landmarks[lane]!.push(i);
  }
  return {
    landmarks: landmarks.map((records) => Uint32Array.from(records)),
    marks: marks.map((records) => Uint32Array.from(records)),
    markTimes: marks.map((records) => Float64Array.from(records, (i) => data.timeUs[i] as number)),
  };
}

function typesOf(data: RunData): Pick<RunModel, 'types' | 'typeOf' | 'messageHues'> {
  const counts = new Map<string, number>();
  for (let i = 0; i < data.length; i++) {
    if (data.kindAt(i) !== 'send') continue;
    const type = withoutReply(data.string(data.label[i] as number));
    counts.set(type, (counts.get(type) ?? 0) + 1);
  }
  const types = [...counts].toSorted(([, a], [, b]) => b - a).map(([type]) => type);
  const typeOf = new Int16Array(data.about.strings.length + 1).fill(-1);
  for (const [i, label] of data.about.strings.entries()) {
    typeOf[i + 1] = types.indexOf(withoutReply(label));
  }
  const declared = [...new Set(data.about.messageTypes.map(withoutReply))];
  return { types, typeOf, messageHues: types.map((type) => hueOfMessage(type, declared)) };
}

export function withoutReply(label: string): string {
  return label.endsWith(REPLY) ? label.slice(0, -REPLY.length) : label;
}

export function isReply(label: string): boolean {
  return label.endsWith(REPLY);
}

import type { FieldsView } from '../../harness/define/view.ts';
import { faultSpans, type FaultSpan } from '../../report/trace/fault-spans.ts';
import { REPLY } from '../../report/trace/messages.ts';
import { Causality } from './causality.ts';
import { hueOfMessage } from './colors.ts';
import { explanationOf, violationIn, type Step } from './explanation.ts';
import { failureOf, type Failure } from './failure.ts';
import { Flights } from './flights.ts';
import { graphsOf, type Graph } from './graphs.ts';
import type { ShortTime } from '../time/short-time.ts';
import { idleTime } from './idle.ts';
import { NodeFacts } from './state-facts.ts';
import { nodeHistories, type NodeHistory, type FieldInterval } from './states.ts';
import { nodeLanes, type NodeLane } from './nodes.ts';
import { Operations } from './operations.ts';
import { RevealedState } from './revealed.ts';
import type { RunData } from './run-data.ts';
import { unionOf } from './spans.ts';
import { storyOf, withMessageFaults, type StoryItem } from './story.ts';

/** The indexes that are computed once from a run's data, before it is shown. */
export interface RunModel {
  readonly data: RunData;
  readonly lanes: readonly NodeLane[];
  /** The lane of each node, indexed by the string ID of its name. Other strings have -1. */
  readonly laneOfNode: Int16Array;
  readonly causality: Causality;
  readonly flights: Flights;
  /** The time axis on which idle gaps are shortened. */
  readonly shortTime: ShortTime;
  readonly faults: readonly FaultSpan[];
  /** For each lane, the intervals in which a fault affects it, as sorted pairs of times. */
  readonly faultIntervals: readonly Float64Array[];
  readonly histories: ReadonlyMap<string, NodeHistory>;
  /** The logs and tables that the scenario recorded for the viewer. */
  readonly revealed: RevealedState;
  readonly nodeFacts: NodeFacts;
  readonly operations: Operations;
  readonly story: readonly StoryItem[];
  readonly graphs: readonly Graph[];
  /** For each lane, the records that are drawn on it, in order of time. */
  readonly marks: readonly Uint32Array[];
  /** For each lane, the times of its {@link marks}. */
  readonly markTimes: readonly Float64Array[];
  /** For each lane, the records such as crashes that are drawn however far the user zooms out. */
  readonly landmarks: readonly Uint32Array[];
  readonly fields: FieldsView | undefined;
  /**
   * For each lane, the intervals of the coloured strip that shows a field such as the node's role.
   * Empty if the lane has no strip.
   */
  readonly strips: readonly (readonly FieldInterval[])[];
  /** The message types without `.reply`, starting with the most frequent. */
  readonly types: readonly string[];
  /** The index in {@link types} of each message label, by string ID. Other strings have -1. */
  readonly typeOf: Int16Array;
  /** The palette index of each of {@link types}. */
  readonly messageHues: readonly number[];
  /** The record of the violation, or undefined if the run has none. */
  readonly violation: number | undefined;
  /** The events that led to the violation. */
  readonly explanation: readonly Step[];
  /** The operations and faults that take part in the violation. */
  readonly failure: Failure | undefined;
}

/** The kinds of record that are drawn on a lane. */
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

/** The kinds of record that are rare and important enough to be drawn always. */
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
  const faults = faultSpans([...data.bare()]);
  const flights = new Flights(data);
  const notable = storyOf(data, histories, operations, flights);
  const causality = new Causality(data, laneOfNode, lanes.length);
  const violation = violationIn(data, notable);
  // A check that runs after the last event has no record of its own.
  const failedAt = violation ?? (data.about.result.verdict === 'violation' ? data.length - 1 : -1);
  const failure =
    failedAt < 0 ? undefined : failureOf(failedAt, { data, flights, operations, faults });
  const story = withMessageFaults(notable, failure);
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
    graphs: graphsOf(flights, operations),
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
    explanation:
      violation === undefined
        ? []
        : explanationOf(violation, { data, story, causality, flights, operations }),
  };
}

/**
 * Returns true if a fault affects a node. For a partition or a cut link, only the nodes on the
 * smaller side count as affected.
 */
function affects({ text, nodes }: FaultSpan, id: string): boolean {
  const sides = /^(?:cut|partition) (.* [-|] .*)$/
    .exec(text)?.[1]
    ?.split(/ [-|] /)
    .map((side) => side.split(' '));
  if (sides === undefined || !nodes.has(id)) return nodes.has(id);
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

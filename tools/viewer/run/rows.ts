import { groupBy } from '../../../framework/harness/group-by.ts';
import { stacked, type PlacedRow } from '../canvas/frame.ts';
import type { FaultSpan } from '../../../framework/explain/trace/fault-spans.ts';
import type { Span } from '../../../framework/harness/define/span.ts';
import type { Fact } from '../model/over-time.ts';
import { tracksOf, type Operation } from '../model/operations.ts';
import type { RunModel } from '../model/run-model.ts';
import { factsOf, heightOfFact, ownershipOf, rowFacts } from './fact-rows.ts';

/**
 * Time intervals, distributed over lines (tracks) so that none overlap. Each line is sorted by
 * time.
 */
export interface Tracks<T> {
  readonly items: readonly (readonly T[])[];
  readonly fromUs: readonly Float64Array[];
  readonly untilUs: readonly Float64Array[];
}

/** A piece of work, such as a map task, with its start and end times in µs. */
export interface TimedSpan {
  readonly span: Span;
  readonly fromUs: number;
  readonly untilUs: number;
}

/** One row of the diagram. */
export type Row =
  | (PlacedRow & { readonly kind: 'section'; readonly isFolded: boolean; readonly note: string })
  | (PlacedRow & { readonly kind: 'fact'; readonly fact: Fact; readonly isInner: boolean })
  | (PlacedRow & { readonly kind: 'faults'; readonly tracks: Tracks<FaultSpan> })
  | (PlacedRow & { readonly kind: 'lane'; readonly lane: number; readonly stripHeight: number })
  | (PlacedRow & { readonly kind: 'operations'; readonly tracks: Tracks<Operation> })
  | (PlacedRow & {
      readonly kind: 'spans';
      readonly tracks: Tracks<TimedSpan>;
      readonly isNumbers: boolean;
    });

type Content = {
  [K in Row['kind']]: Omit<Extract<Row, { kind: K }>, 'y'>;
}[Row['kind']];

export const SECTION_PX = 24;
export const STRIP_PX = 14;
export const TRACK_PX = 17;
/**
 * The maximum number of lines of bars in one row. Bars that do not fit overlap on the last line.
 */
const MAX_TRACKS = 6;
const LANE_PX = 52;
/** The lanes of a failure start lower, so that more of its nodes fit on the screen. */
const TIGHT_LANE_PX = 42;
const PLAIN_LANE_PX = 26;
/** More lanes may not fit on a screen, so the nodes of a failure then come first. */
const VISIBLE_LANES = 5;

/**
 * The bars for faults, operations and tasks. They depend only on the run, so they are laid out
 * once.
 */
export interface RowParts {
  readonly faults: Tracks<FaultSpan>;
  readonly operations: ReadonlyMap<string, Tracks<Operation>>;
  readonly spans: ReadonlyMap<string, Tracks<TimedSpan>>;
}

export function rowParts({ faults, operations, data }: RunModel): RowParts {
  const byClient = groupBy(operations.all, ({ client }) => client);
  const timed = data.about.spans.map((span): TimedSpan => {
    return { span, fromUs: span.fromMs * 1000, untilUs: span.toMs * 1000 };
  });
  const byRow = groupBy(timed, ({ span }) => span.row);
  return {
    faults: onTracks(faults, data.endUs, 16),
    operations: new Map(
      operations.clients.map((id) => [id, onTracks(byClient.get(id) ?? [], data.endUs)]),
    ),
    spans: new Map([...byRow].map(([row, items]) => [row, onTracks(items, data.endUs)])),
  };
}

function onTracks<T extends { readonly fromUs: number; readonly untilUs: number }>(
  items: readonly T[],
  endUs: number,
  most: number = MAX_TRACKS,
): Tracks<T> {
  const sorted = items.toSorted((a, b) => a.fromUs - b.fromUs);
  const tracks: T[][] = [];
  for (const [i, track] of tracksOf(sorted).entries()) {
    (tracks[Math.min(track, most - 1)] ??= []).push(sorted[i]!);
  }
  return {
    items: tracks,
    fromUs: tracks.map((track) => Float64Array.from(track, ({ fromUs }) => fromUs)),
    untilUs: tracks.map((track) =>
      Float64Array.from(track, ({ untilUs }) => Math.min(untilUs, endUs)),
    ),
  };
}

/** The user's choices that determine which rows are shown. */
export interface RowChoices {
  readonly folded: ReadonlySet<string>;
  readonly hiddenNodes: ReadonlySet<string>;
  /** The nodes whose state rows are expanded. */
  readonly expanded: ReadonlySet<string>;
  /** The rows of the system's state tables that are plotted over time in the diagram. */
  readonly pinned: ReadonlySet<string>;
  /**
   * True to show one row per owner, such as a shard group. False for one per item, such as a shard.
   */
  readonly isByOwner: boolean;
}

/** If there is spare height, a node's row grows by at most this multiple of its normal height. */
const LANE_GROWTH = 4;

/**
 * Returns the rows of the diagram from top to bottom.
 * @param room the available height in px; any spare height is shared among the nodes' rows
 */
export function rowsOf(model: RunModel, parts: RowParts, choices: RowChoices, room: number): Row[] {
  const contents = [
    ...faultRows(parts),
    ...spanRows(model, parts, choices),
    ...laneRows(model, choices),
    ...commonRows(model, choices),
    ...operationRows(model, parts, choices),
  ];
  const shown: Content[] = [];
  let isFolded = false;
  for (const content of contents) {
    if (content.kind === 'section') isFolded = choices.folded.has(content.key);
    else if (isFolded) continue;
    shown.push(content.kind === 'section' ? { ...content, isFolded } : content);
  }
  const needed = shown.reduce((sum, { height }) => sum + height, 0);
  const lanes = shown.filter(({ kind }) => kind === 'lane').length;
  const spare = Math.floor(Math.max(0, room - needed) / Math.max(1, lanes));
  const spread = shown.map((content) => {
    const more = content.kind === 'lane' ? Math.min(spare, content.height * LANE_GROWTH) : 0;
    return { ...content, height: content.height + more };
  });
  return stacked(spread);
}

function section(key: string, title: string, note: string): Content {
  return { kind: 'section', key, title, note, height: SECTION_PX, isFolded: false };
}

function faultRows({ faults }: RowParts): Content[] {
  const count = faults.items.reduce((sum, track) => sum + track.length, 0);
  if (count === 0) return [];
  const height = faults.items.length * TRACK_PX + 5;
  return [
    section('faults', 'Faults', String(count)),
    { kind: 'faults', key: 'fault tracks', title: '', height, tracks: faults },
  ];
}

function spanRows(model: RunModel, { spans }: RowParts, { isByOwner }: RowChoices): Content[] {
  const view = model.data.about.views.find(
    ({ kind }) => kind === 'ownership' || kind === 'timeline',
  );
  if (spans.size === 0) return [];
  const numbers = view?.kind === 'ownership' ? view.numbers : undefined;
  const ownership = ownershipOf(model);
  const isPivoted = ownership !== undefined && isByOwner;
  const rows = [...spans].filter(([row]) => !isPivoted || row === numbers);
  return [
    section('spans', view?.title ?? 'Timeline', ''),
    ...rows.map(([row, tracks]): Content => {
      const height = tracks.items.length * TRACK_PX + 2;
      const isNumbers = row === numbers;
      return { kind: 'spans', key: `span ${row}`, title: row, height, tracks, isNumbers };
    }),
    ...(isPivoted ? factRows('owner', model.nodeFacts.owners(ownership), false) : []),
  ];
}

/**
 * Returns the timeline rows for state tables that describe the whole system instead of one node.
 */
function commonRows({ nodeFacts }: RunModel, { pinned }: RowChoices): Content[] {
  return nodeFacts.tables.flatMap((view) => {
    const count = nodeFacts.rowsOf(view, '').length;
    if (count === 0) return [];
    const facts = rowFacts(nodeFacts, view, '', pinned);
    const key = `table ${view.name}`;
    return [section(key, view.title, String(count)), ...factRows(key, facts, false)];
  });
}

/** Builds timeline rows for state over time. `isInner` is true if they are nested under a node. */
function factRows(key: string, facts: readonly Fact[], isInner: boolean): Content[] {
  return facts.map((fact) => {
    const { title } = fact;
    const height = heightOfFact(fact);
    return { kind: 'fact', key: `${key} ${fact.key}`, title, height, fact, isInner };
  });
}

function laneRows(model: RunModel, { hiddenNodes, expanded, pinned }: RowChoices): Content[] {
  const { lanes, strips, marks } = model;
  const shown = [...lanes.entries()].filter(([lane, { id, part }]) => {
    // By default, hide nodes without events, and the node that runs the scenario's own test code.
    const isInStory = model.moments.some(({ nodes }) => nodes.includes(id));
    const isIdle = !isInStory && (part === 'tester' || marks[lane]!.length === 0);
    return !hiddenNodes.has(id) && !(isIdle && hiddenNodes.has('idle'));
  });
  if (shown.length > VISIBLE_LANES)
    shown.sort(([, a], [, b]) => rankOf(model, a.id) - rankOf(model, b.id));
  const lanePx = model.failure === undefined ? LANE_PX : TIGHT_LANE_PX;
  return [
    section('nodes', 'Nodes', String(shown.length)),
    ...shown.flatMap(([lane, { id }]): Content[] => {
      const stripHeight = strips[lane]!.length > 0 ? STRIP_PX : 0;
      const height = stripHeight > 0 ? lanePx : PLAIN_LANE_PX;
      const facts = expanded.has(id) ? factsOf(model, id, pinned) : [];
      return [
        { kind: 'lane', key: `lane ${id}`, title: id, lane, stripHeight, height },
        ...factRows(`fact ${id}`, facts, true),
      ];
    }),
  ];
}

/** Orders the lanes of a failure: the nodes of its check and its code, then those of its story. */
function rankOf({ failure, moments, operations }: RunModel, id: string): number {
  const own = moments.filter(({ number, nodes }) => number !== undefined && nodes[0] === id);
  const isNamed = failure?.nodes.has(id) === true;
  if (isNamed && !operations.clients.includes(id)) return 0;
  if (own.some(({ step }) => step !== undefined)) return 1;
  // Many clients may take part in a conflict, and must not displace the numbered events.
  return (own.length > 0 ? 2 : 4) + Number(!isNamed);
}

function operationRows(
  { operations }: RunModel,
  parts: RowParts,
  { hiddenNodes }: RowChoices,
): Content[] {
  if (operations.all.length === 0) return [];
  return [
    section('operations', 'Operations', String(operations.all.length)),
    ...[...parts.operations]
      .filter(([client]) => !hiddenNodes.has(client))
      .map(([client, tracks]): Content => {
        const height = tracks.items.length * TRACK_PX + 4;
        return { kind: 'operations', key: `client ${client}`, title: client, height, tracks };
      }),
  ];
}

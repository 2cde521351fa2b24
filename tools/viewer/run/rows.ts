import { sum } from '../../../framework/common/sum.ts';
import { stacked } from '../canvas/frame.ts';
import type { FaultSpan } from '../../../framework/explain/trace/fault-spans.ts';
import { tracksOf, type Operation } from '../model/operations.ts';
import type { RunModel } from '../model/run-model.ts';
import type { Focus } from '../model/focus.ts';
import { toUs, toX, type TimeWindow } from '../time/time-window.ts';
import { factRows, namedRows, ownershipOf, rowFacts } from './fact-rows.ts';
import { evenLanes, failureLanes, shownLanes } from './lane-rows.ts';
import type { Content, Row, RowChoices, TimedSpan, Tracks } from './row.ts';

export const SECTION_PX = 24;
export const TRACK_PX = 17;
/**
 * The maximum number of lines of bars in one row. Bars that do not fit overlap on the last line.
 */
const MAX_TRACKS = 6;
const MAX_FAULT_TRACKS = 16;
/** If the whole names of the faults need more lines than this, some names are shortened instead. */
const MAX_NAMED_TRACKS = 8;
/** The width of a character in a fault's name, as a share of a typical diagram's width. */
const CHARACTER_SHARE = 1 / 115;

/**
 * The bars for faults, operations and tasks. They depend only on the run, so they are laid out
 * once.
 */
export interface RowParts {
  readonly faults: Tracks<FaultSpan>;
  readonly operations: ReadonlyMap<string, Tracks<Operation>>;
  readonly spans: ReadonlyMap<string, Tracks<TimedSpan>>;
}

/** @param window the time range in which the names of the faults should have room */
export function rowParts({ faults, operations, data }: RunModel, window: TimeWindow): RowParts {
  const byClient = Map.groupBy(operations.all, ({ client }) => client);
  const timed = data.about.spans.map((span): TimedSpan => {
    return { span, fromUs: span.fromMs * 1000, untilUs: span.toMs * 1000 };
  });
  const byRow = Map.groupBy(timed, ({ span }) => span.row);
  const named = onTracks(faults, data.endUs, Infinity, (one) => withName(one, data.endUs, window));
  return {
    faults:
      named.items.length > MAX_NAMED_TRACKS
        ? onTracks(faults, data.endUs, MAX_FAULT_TRACKS)
        : named,
    operations: new Map(
      operations.clients.map((id) => [id, onTracks(byClient.get(id) ?? [], data.endUs)]),
    ),
    spans: new Map([...byRow].map(([row, items]) => [row, onTracks(items, data.endUs)])),
  };
}

/** Returns the interval that a fault's bar and its name take up in a time window. */
function withName(
  { fromUs, untilUs, text }: FaultSpan,
  endUs: number,
  window: TimeWindow,
): Interval {
  const from = Math.max(0, toX(fromUs, window, 1));
  const until = Math.min(1, toX(Math.min(untilUs, endUs), window, 1));
  const name = (text.length + 2) * CHARACTER_SHARE;
  if (until < from || until - from >= name) return { fromUs, untilUs };
  return until + name <= 1
    ? { fromUs: toUs(from - CHARACTER_SHARE, window, 1), untilUs: toUs(until + name, window, 1) }
    : { fromUs: toUs(from - name, window, 1), untilUs: toUs(until + CHARACTER_SHARE, window, 1) };
}

interface Interval {
  readonly fromUs: number;
  readonly untilUs: number;
}

/** @param extentOf returns the interval that an item needs for itself on its track */
function onTracks<T extends Interval>(
  items: readonly T[],
  endUs: number,
  most: number = MAX_TRACKS,
  extentOf: (item: T) => Interval = (item) => item,
): Tracks<T> {
  const sorted = items.toSorted((a, b) => extentOf(a).fromUs - extentOf(b).fromUs);
  const tracks: T[][] = [];
  for (const [i, track] of tracksOf(sorted.map(extentOf)).entries()) {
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

/** A heading and its rows. The first `needed` rows show what a failed check is about. */
interface Section {
  readonly key: string;
  readonly title: string;
  readonly note: string;
  readonly rows: readonly Content[];
  readonly needed?: number;
}

/**
 * Returns the rows of the diagram from top to bottom.
 * @param room the available height in px; any spare height is shared among the nodes' rows
 */
export function rowsOf(model: RunModel, parts: RowParts, choices: RowChoices, room: number): Row[] {
  const focus = choices.isDimmed ? model.focus : undefined;
  const contentsOf = ({ key, title, note, rows }: Section): Content[] => {
    const isFolded = choices.folded.has(key);
    const heading: Content = { kind: 'section', key, title, note, height: SECTION_PX, isFolded };
    return isFolded ? [heading] : [heading, ...rows];
  };
  const pxOf = (rows: readonly Content[]): number => sum(rows, ({ height }) => height);
  const above = [...faultSection(parts), ...spanSection(model, parts, choices, focus)].flatMap(
    contentsOf,
  );
  const sections = [
    ...tableSections(model, choices, focus),
    ...operationSection(model, parts, choices, focus),
  ].toSorted((a, b) => Number(!a.needed) - Number(!b.needed));
  const below = sections.flatMap(contentsOf);
  const last = sections.findLast(({ needed }) => needed);
  const needed = last ? below.findIndex(({ key }) => key === last.key) + 1 + last.needed! : 0;
  const left = {
    px: room - pxOf(above) - SECTION_PX - pxOf(below.slice(0, needed)),
    wantedPx: pxOf(below.slice(needed)),
  };
  const rows = focus ? failureLanes(model, focus, choices, left) : evenLanes(model, choices, left);
  const note = String(shownLanes(model, choices).length);
  return stacked([...above, ...contentsOf({ key: 'nodes', title: 'Nodes', note, rows }), ...below]);
}

function faultSection({ faults }: RowParts): Section[] {
  const count = sum(faults.items, ({ length }) => length);
  if (count === 0) return [];
  const height = faults.items.length * TRACK_PX + 5;
  const row: Content = { kind: 'faults', key: 'fault tracks', title: '', height, tracks: faults };
  return [{ key: 'faults', title: 'Faults', note: String(count), rows: [row] }];
}

/** Returns the rows of spans. If a failed check names some of them, it leaves out the others. */
function spanSection(
  model: RunModel,
  { spans }: RowParts,
  { isByOwner }: RowChoices,
  focus: Focus | undefined,
): Section[] {
  const view = model.data.about.views.find(
    ({ kind }) => kind === 'ownership' || kind === 'timeline',
  );
  if (spans.size === 0) return [];
  const numbers = view?.kind === 'ownership' ? view.numbers : undefined;
  const ownership = isByOwner ? ownershipOf(model) : undefined;
  const named = focus?.spanRows ?? [];
  const isShown = (row: string): boolean =>
    !ownership && (named.length === 0 || named.includes(row));
  const rows = [...spans]
    .filter(([row]) => row === numbers || isShown(row))
    .map(([row, tracks]): Content => {
      const height = tracks.items.length * TRACK_PX + 2;
      const isNumbers = row === numbers;
      return { kind: 'spans', key: `span ${row}`, title: row, height, tracks, isNumbers };
    });
  if (ownership) rows.push(...factRows('owner', model.nodeFacts.owners(ownership), false));
  return [{ key: 'spans', title: view?.title ?? 'Timeline', note: '', rows }];
}

/** Returns the rows for state tables that describe the whole system instead of one node. */
function tableSections(
  model: RunModel,
  { pinned }: RowChoices,
  focus: Focus | undefined,
): Section[] {
  const { nodeFacts } = model;
  return nodeFacts.tables.flatMap((view) => {
    const count = nodeFacts.rowsOf(view, '').length;
    if (count === 0) return [];
    const named = focus ? namedRows(model, focus, view, '') : [];
    const facts = new Set([...named, ...rowFacts(nodeFacts, view, '', pinned)]);
    const key = `table ${view.name}`;
    const rows = factRows(key, [...facts], false);
    return [{ key, title: view.title, note: String(count), rows, needed: named.length }];
  });
}

/** Returns one row per client. The clients of a failure's numbered lines come first. */
function operationSection(
  { operations, failure }: RunModel,
  parts: RowParts,
  { hiddenNodes }: RowChoices,
  focus: Focus | undefined,
): Section[] {
  if (operations.all.length === 0) return [];
  const isNeeded = ({ title }: Content): boolean =>
    focus?.nodes.has(title) === true && failure?.nodes.has(title) === true;
  const rows = [...parts.operations]
    .filter(([client]) => !hiddenNodes.has(client))
    .map(([client, tracks]): Content => {
      const height = tracks.items.length * TRACK_PX + 4;
      return { kind: 'operations', key: `client ${client}`, title: client, height, tracks };
    })
    .toSorted((a, b) => Number(isNeeded(b)) - Number(isNeeded(a)));
  const note = String(operations.all.length);
  return [
    { key: 'operations', title: 'Operations', note, rows, needed: rows.filter(isNeeded).length },
  ];
}

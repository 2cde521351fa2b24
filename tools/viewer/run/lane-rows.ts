/** Shares the height of the diagram among the nodes' lanes. */
import { lowerBound } from '../../../framework/common/lists.ts';
import { sum } from '../../../framework/common/sum.ts';
import type { Focus } from '../model/focus.ts';
import type { RunModel } from '../model/run-model.ts';
import type { TimeWindow } from '../time/time-window.ts';
import { factRows, factsOf, namedFacts } from './fact-rows.ts';
import type { Content, RowChoices } from './row.ts';

export const STRIP_PX = 14;

/** The height of a lane with a strip of roles, and without one, in px. */
type Size = readonly [withStrip: number, plain: number];
const USUAL: Size = [52, 26];
/** The lowest lane that has room for a number below its line. */
const TIGHT: Size = [34, 26];
/** The lowest lane that has room for a number and a label. */
const LABELLED: Size = [46, 34];
const SLIM: Size = [24, 18];
const FOLDED_PX = 16;

/** The sizes of a failure's own lanes and of the others, from the best. No size means folded. */
const FAILURE_SIZES: readonly (readonly [own: Size, other?: Size])[] = [
  [[64, 52], TIGHT],
  [LABELLED, SLIM],
  [LABELLED],
  [TIGHT],
];

/** A failure's lanes grow by this much before any room is left to less important rows, in px. */
const FIRST_GROWTH_PX = 36;
/** If there is spare height, a lane grows by at most this much, in px. */
const MAX_GROWTH_PX = 150;

/** The height that is left for the lanes, in px. */
export interface Room {
  readonly px: number;
  /** The part of `px` that the rows below the lanes would need to be on the screen too. */
  readonly wantedPx: number;
}

/** Returns the indexes of the lanes that the user has not hidden. */
export function shownLanes(model: RunModel, { hiddenNodes }: RowChoices): number[] {
  return [...model.lanes.keys()].filter((lane) => {
    const { id, part } = model.lanes[lane]!;
    // By default, hide nodes without events, and the node that runs the scenario's own test code.
    const isInStory =
      model.focus?.nodes.has(id) === true || model.moments.some(({ nodes }) => nodes.includes(id));
    const isIdle = !isInStory && (part === 'tester' || model.marks[lane]!.length === 0);
    return !hiddenNodes.has(id) && !(isIdle && hiddenNodes.has('idle'));
  });
}

/** Returns true if a lane has an event or an outage in a time window. */
export function hasAnythingIn(model: RunModel, lane: number, window: TimeWindow): boolean {
  const times = model.markTimes[lane]!;
  const first = lowerBound(times, window.fromUs);
  if ((times[first] ?? Infinity) <= window.untilUs) return true;
  const record = model.marks[lane]![first - 1] ?? -1;
  const before = model.histories.get(model.lanes[lane]!.id)?.statusAfter(record);
  return before !== undefined && before.status !== 'up';
}

/** Returns the rows of all lanes. They are lower than usual if all servers then fit. */
export function evenLanes(model: RunModel, choices: RowChoices, room: Room): Content[] {
  const lanes = shownLanes(model, choices);
  const servers = lanes.filter((lane) => model.strips[lane]!.length > 0).length;
  const fitting = Math.floor(room.px / servers);
  const size: Size = fitting >= TIGHT[0] && fitting < USUAL[0] ? [fitting, USUAL[1]] : USUAL;
  const rows = lanes.flatMap((lane) => laneRows(model, choices, lane, size));
  return grown(rows, () => true, room, 0);
}

/**
 * Returns the rows of a failure's lanes, in their usual order. The nodes in its focus get the room.
 * Any other lane is folded if it has nothing in view, or if it would push them off the screen.
 */
export function failureLanes(
  model: RunModel,
  focus: Focus,
  choices: RowChoices,
  room: Room,
): Content[] {
  const { expanded, selected, window } = choices;
  const lanes = shownLanes(model, choices);
  const isOwn = (id: string): boolean => focus.nodes.has(id) || expanded.has(id);
  const selectedLane = model.laneOfNode[model.data.node[selected] ?? 0];
  const named = namedFacts(model, focus);
  const layouts = FAILURE_SIZES.map(([own, other]) => {
    const rows: Content[] = [];
    for (const lane of lanes) {
      const { id } = model.lanes[lane]!;
      const usual = hasAnythingIn(model, lane, window) ? other : undefined;
      const size = isOwn(id) ? own : lane === selectedLane ? (other ?? SLIM) : usual;
      if (size === undefined) fold(rows, lane, id);
      else rows.push(...laneRows(model, choices, lane, size, named));
    }
    return rows;
  });
  const rows = layouts.find((one) => sum(one, ({ height }) => height) <= room.px);
  return grown(rows ?? layouts.at(-1)!, isOwn, room, FIRST_GROWTH_PX);
}

/** Appends a folded lane to `rows`. Folded lanes that are next to each other share one row. */
function fold(rows: Content[], lane: number, id: string): void {
  const last = rows.at(-1);
  if (last?.kind === 'folded') rows[rows.length - 1] = { ...last, lanes: [...last.lanes, lane] };
  else
    rows.push({ kind: 'folded', key: `folded ${id}`, title: id, lanes: [lane], height: FOLDED_PX });
}

/** Returns a lane's row, followed by all rows of its state if it is expanded, or else `named`. */
function laneRows(
  model: RunModel,
  { expanded, pinned }: RowChoices,
  lane: number,
  size: Size,
  named?: ReturnType<typeof namedFacts>,
): Content[] {
  const { id } = model.lanes[lane]!;
  const stripHeight = model.strips[lane]!.length > 0 ? STRIP_PX : 0;
  const height = size[stripHeight > 0 ? 0 : 1];
  const facts = expanded.has(id) ? factsOf(model, id, pinned) : (named?.get(id) ?? []);
  return [
    { kind: 'lane', key: `lane ${id}`, title: id, lane, stripHeight, height },
    ...factRows(`fact ${id}`, facts, true),
  ];
}

/** Shares the spare height among the lanes of the nodes that `grows` selects. */
function grown(
  rows: readonly Content[],
  grows: (id: string) => boolean,
  { px, wantedPx }: Room,
  firstPx: number,
): Content[] {
  const growing = new Set(rows.filter(({ kind, title }) => kind === 'lane' && grows(title)));
  const spare = px - sum(rows, ({ height }) => height);
  const each = Math.max(Math.min(spare / growing.size, firstPx), (spare - wantedPx) / growing.size);
  const more = Math.floor(Math.min(Math.max(each, 0), MAX_GROWTH_PX));
  return rows.map((row) => (growing.has(row) ? { ...row, height: row.height + more } : row));
}

import type { OwnershipView, TableView } from '../../../framework/harness/pack/view.ts';
import type { Fact } from '../model/over-time.ts';
import type { RunModel } from '../model/run-model.ts';

/**
 * For each table in a node's state, this many of its rows are initially plotted in the timeline.
 */
const FIRST_ROWS = 6;
/**
 * For a table that describes the whole system, this many rows are initially plotted in the
 * timeline.
 */
const FIRST_COMMON_ROWS = 48;

const LINE_PX = 24;
const LOG_PX = 70;
const CELL_PX = 5;
const CELLS_MAX_PX = 70;

/**
 * Returns the key that identifies a table row in the set of rows that the timeline plots (pins).
 */
export function pinOf({ name }: Pick<TableView, 'name'>, row: string): string {
  return `${name} ${row}`;
}

/** Returns the table rows that the timeline plots by default: those that change most often. */
export function initialPins({ nodeFacts, revealed }: RunModel): ReadonlySet<string> {
  return new Set(
    nodeFacts.tables.flatMap((view) =>
      [...(revealed.tables.get(view.name)?.keys() ?? [])].flatMap((node) =>
        nodeFacts
          .rowsOf(view, node)
          .slice(0, node === '' ? FIRST_COMMON_ROWS : FIRST_ROWS)
          .map((row) => pinOf(view, row)),
      ),
    ),
  );
}

/**
 * Returns the timeline rows for a node's state: its fields, its logs and the table rows in `pins`.
 */
export function factsOf({ nodeFacts }: RunModel, node: string, pins: ReadonlySet<string>): Fact[] {
  const rows = nodeFacts.tables.flatMap((view) => rowFacts(nodeFacts, view, node, pins));
  return [...nodeFacts.factsOf(node), ...rows];
}

/**
 * Returns one timeline row for each row of a node's table that is selected for plotting (pinned).
 */
export function rowFacts(
  nodeFacts: RunModel['nodeFacts'],
  view: TableView,
  node: string,
  pins: ReadonlySet<string>,
): Fact[] {
  return nodeFacts
    .namesOf(view, node)
    .filter((row) => pins.has(pinOf(view, row)))
    .flatMap((row) => nodeFacts.rowFact(view, node, row));
}

/**
 * Returns the nodes whose state is shown in the timeline by default. That is the only node that has
 * state, if there is exactly one.
 */
export function initiallyExpanded({ nodeFacts, lanes }: RunModel): ReadonlySet<string> {
  const open = lanes.filter(({ id }) => nodeFacts.hasState(id)).map(({ id }) => id);
  return new Set(open.length === 1 ? open : []);
}

/**
 * Returns the view that shows which owner holds each item, such as a shard. Returns undefined if
 * the run has no such view or no data for it.
 */
export function ownershipOf({ data }: RunModel): OwnershipView | undefined {
  const view = data.about.views.find(({ kind }) => kind === 'ownership');
  return view?.kind === 'ownership' && data.about.spans.length > 0 ? view : undefined;
}

export function heightOfFact({ drawn }: Fact): number {
  switch (drawn.kind) {
    case 'log':
      return LOG_PX;
    case 'members':
      return Math.max(LINE_PX, Math.min(CELLS_MAX_PX, drawn.members.length * CELL_PX + 6));
    case 'number':
    case 'words':
      return LINE_PX;
  }
}

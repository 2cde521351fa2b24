import type { OwnershipView, TableView } from '../../../framework/pack/view.ts';
import { namesRow, type Focus } from '../model/focus.ts';
import type { Fact } from '../model/over-time.ts';
import type { RunModel } from '../model/run-model.ts';
import type { Content } from './row.ts';

/**
 * For each table in a node's state, this many of its rows are initially plotted in the timeline.
 */
const FIRST_ROWS = 6;
/**
 * For a table that describes the whole system, this many rows are initially plotted in the
 * timeline.
 */
const FIRST_COMMON_ROWS = 48;

/** More rows of the state that a check names would take the room of the lanes. */
const NAMED_FACTS_MAX = 4;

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

/** Caches the result of {@link namedFacts}, because the rows are rebuilt while the user zooms. */
const named = new WeakMap<Focus, ReadonlyMap<string, readonly Fact[]>>();

/**
 * Returns the rows of the fields and table entries that a failed check names, by node. It leaves
 * out logs, which the failure's card compares, and the field that a lane's strip already shows.
 */
export function namedFacts(model: RunModel, focus: Focus): ReadonlyMap<string, readonly Fact[]> {
  if (named.has(focus)) return named.get(focus)!;
  const { nodeFacts, failure, fields } = model;
  const isNamed = ({ key, drawn }: Fact): boolean =>
    focus.fields.includes(key) && drawn.kind !== 'log' && key !== fields?.strip?.beside?.name;
  const all = [...focus.nodes].flatMap((node) => {
    const isChecked = focus.fields.length > 0 && failure?.nodes.has(node) === true;
    const entries = nodeFacts.tables.flatMap((view) => namedRows(model, focus, view, node));
    const facts = [...(isChecked ? nodeFacts.factsOf(node).filter(isNamed) : []), ...entries];
    return facts.map((fact) => ({ node, fact }));
  });
  const byNode = Map.groupBy(all.slice(0, NAMED_FACTS_MAX), ({ node }) => node);
  named.set(focus, new Map([...byNode].map(([node, own]) => [node, own.map(({ fact }) => fact)])));
  return named.get(focus)!;
}

/** Returns the timeline rows for the entries of a node's table that a failed check names. */
export function namedRows(
  { nodeFacts }: RunModel,
  focus: Focus,
  view: TableView,
  node: string,
): Fact[] {
  return nodeFacts
    .rowsOf(view, node)
    .filter((row) => namesRow(focus, row) || namesRow(focus, `${view.key} ${row}`))
    .flatMap((row) => nodeFacts.rowFact(view, node, row));
}

/** Builds timeline rows for state over time. `isInner` is true if they are nested under a node. */
export function factRows(key: string, facts: readonly Fact[], isInner: boolean): Content[] {
  return facts.map((fact) => {
    const { title } = fact;
    const height = heightOfFact(fact);
    return { kind: 'fact', key: `${key} ${fact.key}`, title, height, fact, isInner };
  });
}

function heightOfFact({ drawn }: Fact): number {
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

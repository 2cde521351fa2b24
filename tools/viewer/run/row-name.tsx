import type { VNode } from 'preact';
import { useStore } from '../app/hooks.ts';
import { ownershipOf } from './fact-rows.ts';
import type { Row } from './row.ts';
import type { RunApp } from './run-app.ts';

interface RowNameProps {
  readonly app: RunApp;
  readonly row: Row;
}

/** The name of a row, with the buttons that expand it. */
export function RowName({ app, row }: RowNameProps): VNode {
  switch (row.kind) {
    case 'section':
      return <SectionName app={app} row={row} />;
    case 'lane':
      return <LaneName app={app} id={app.model.lanes[row.lane]!.id} />;
    case 'folded': {
      const names = row.lanes.map((lane) => app.named(app.model.lanes[lane]!.id));
      const title = `${names.join(', ')}. To unfold all lanes, turn off "Dim the rest" (m).`;
      return (
        <span class="row-name dim" title={title}>
          {names.length > 2 ? `${names[0]} and ${names.length - 1} more` : names.join(', ')}
        </span>
      );
    }
    case 'fact':
    case 'operations':
    case 'spans':
      return (
        <span class="row-name" title={app.named(row.title)}>
          {app.named(row.title)}
        </span>
      );
    case 'faults':
      return <span />;
  }
}

interface SectionProps {
  readonly app: RunApp;
  readonly row: Extract<Row, { kind: 'section' }>;
}

function SectionName({ app, row }: SectionProps): VNode {
  return (
    <>
      <button
        type="button"
        class="fold"
        aria-expanded={!row.isFolded}
        onClick={() => app.toggle('folded', row.key)}
      >
        <span class="arrow" aria-hidden="true">
          {row.isFolded ? '▸' : '▾'}
        </span>{' '}
        {row.title} <span class="dim">{row.note}</span>
      </button>
      {!row.isFolded && <SectionChoice app={app} section={row.key} />}
    </>
  );
}

/** The button in the heading of a group of timeline rows, which changes what those rows show. */
function SectionChoice({
  app,
  section,
}: {
  readonly app: RunApp;
  readonly section: string;
}): VNode | null {
  const { expanded, isByOwner } = app.state;
  const { nodeFacts, lanes } = app.model;
  if (section === 'spans' && ownershipOf(app.model) !== undefined) {
    return (
      <button
        type="button"
        class="row-choice"
        aria-pressed={isByOwner}
        onClick={() => app.store.set({ isByOwner: !isByOwner })}
      >
        by owner
      </button>
    );
  }
  if (section !== 'nodes' || !lanes.some(({ id }) => nodeFacts.hasState(id))) return null;
  return (
    <button
      type="button"
      class="row-choice"
      title="Show node state over time (l)"
      aria-pressed={expanded.size > 0}
      onClick={() => app.toggleExpanded()}
    >
      states
    </button>
  );
}

/** A node's name in the timeline. If the node has state, a click toggles the state rows. */
function LaneName({ app, id }: { readonly app: RunApp; readonly id: string }): VNode {
  const { histories, nodeFacts } = app.model;
  const { at } = useStore(app.store, 'at');
  const status = histories.get(id)?.statusAfter(at);
  const name = app.named(id);
  const isOut = status !== undefined && status.status !== 'up';
  const away = isOut && <span class="bad"> {status.status === 'down' ? '✕' : '‖'}</span>;
  if (!nodeFacts.hasState(id)) {
    return (
      <span class="node-name" title={name}>
        {name}
        {away}
      </span>
    );
  }
  const isExpanded = app.state.expanded.has(id);
  return (
    <button
      type="button"
      class="fold node-name"
      title={`Show the state of ${name} over time`}
      aria-expanded={isExpanded}
      onClick={() => app.toggle('expanded', id)}
    >
      <span class="arrow" aria-hidden="true">
        {isExpanded ? '▾' : '▸'}
      </span>{' '}
      {name}
      {away}
    </button>
  );
}

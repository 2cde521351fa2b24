/** Shows what a node's objects hold. Each value leads to the statement that last changed it. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { ObjectHistory } from '../../../framework/explain/state/object-history.ts';
import {
  entriesOf,
  stateGroups,
  type StateEntry,
} from '../../../framework/explain/state/state-tree.ts';
import {
  knowsEvent,
  type StateChange,
} from '../../../framework/definitions/recording/state-log.ts';
import { lastAssignments } from '../model/field-changes.ts';
import { clockText } from '../time/clock-text.ts';
import type { RunApp } from './run-app.ts';

/** The number of members that an object shows at first. */
const PAGE = 30;

const VALUE_ROOM = 60;

interface Props {
  readonly app: RunApp;
  readonly event: number;
}

interface TreeProps extends Props {
  readonly history: ObjectHistory;
}

export function StateTree({ app, event, node }: Props & { readonly node: string }): VNode {
  const { history } = app.model.code;
  if (history === undefined) return <Assignments app={app} event={event} node={node} />;
  if (!knowsEvent(history.log, event)) {
    return (
      <p class="dim">
        This page has no room for the objects at this time. Use <code>replay --until</code>.
      </p>
    );
  }
  const groups = stateGroups(history, node, event);
  if (groups.length === 0) return <p class="dim">The code holds nothing on this node now.</p>;
  return (
    <>
      {groups.map(({ root, title, entries }) => (
        <div key={root.object}>
          <h3>
            {title} {!root.isSingle && <span class="dim">from {timeOf(app, root.from)}</span>}
          </h3>
          <Entries {...{ app, event, history, entries }} id={root.object} />
        </div>
      ))}
    </>
  );
}

function Entries(props: TreeProps & { id: number; entries: readonly StateEntry[] }): VNode {
  const { id, entries, ...tree } = props;
  const [count, setCount] = useState(PAGE);
  const { kind, isPartial } = tree.history.object(id);
  const earlier = entriesOf(tree.history, id, { event: tree.event - 1 });
  const before = new Map(earlier.map((one) => [one.name, one]));
  // A log or a queue changes at its end.
  const shown = kind === 'list' ? entries.slice(-count) : entries.slice(0, count);
  const more = shown.length < entries.length && (
    <li>
      <button type="button" class="link" onClick={() => setCount(4 * count)}>
        … {entries.length - shown.length} more
      </button>
    </li>
  );
  return (
    <ul class="state-tree">
      {kind === 'list' && more}
      {shown.map((entry) => (
        <Entry key={entry.name} {...tree} entry={entry} before={before.get(entry.name)} />
      ))}
      {kind !== 'list' && more}
      {isPartial && <li class="dim">Further members were not recorded.</li>}
    </ul>
  );
}

function Entry(props: TreeProps & { entry: StateEntry; before: StateEntry | undefined }): VNode {
  const { entry, before, ...tree } = props;
  const { app, event, history } = tree;
  const { name, value, change } = entry;
  const [isOpen, setOpen] = useState(false);
  const members = typeof value === 'number' ? entriesOf(history, value, { event }) : [];
  const isChanged = change.event === event;
  const text = history.text(value, { event }, VALUE_ROOM);
  const old = isChanged && before && history.text(before.value, { event: event - 1 }, VALUE_ROOM);
  return (
    <li>
      <div class={isChanged ? 'changed' : ''}>
        {members.length === 0 ? (
          <span>{name}</span>
        ) : (
          <button
            type="button"
            class="link"
            aria-expanded={isOpen}
            onClick={() => setOpen(!isOpen)}
          >
            {name}
          </button>
        )}
        <span>
          {old && old !== text && (
            <>
              <Value app={app} text={old} change={before.change} />
              {' -> '}
            </>
          )}
          <Value app={app} text={text} change={change} />
        </span>
      </div>
      {isOpen && typeof value === 'number' && <Entries {...tree} id={value} entries={members} />}
    </li>
  );
}

interface ValueProps {
  readonly app: RunApp;
  readonly text: string;
  readonly change: Pick<StateChange, 'event' | 'site' | 'step'>;
}

function Value({ app, text, change: { event, site = -1, step } }: ValueProps): VNode {
  const { code } = app.model;
  const place = code.recording.sites[site];
  if (place === undefined) return <span title="Set by code that was not recorded">{text}</span>;
  return (
    <button
      type="button"
      class="link value"
      title={`Set at ${timeOf(app, event)} by ${code.pathOf(place.file)}:${place.line}`}
      onClick={() => app.showCode({ event, place, step })}
    >
      {text}
    </button>
  );
}

function Assignments({ app, event, node }: Props & { readonly node: string }): VNode {
  return (
    <>
      <p class="dim">
        The objects were not recorded. These are the last traced assignments, the latest first.
      </p>
      <ul class="state-tree">
        {lastAssignments(app.model, node, event).map(({ name, value, ...change }) => (
          <li key={name}>
            <div class={change.event === event ? 'changed' : ''}>
              <span>{name}</span> <Value app={app} text={value} change={change} />
            </div>
          </li>
        ))}
      </ul>
    </>
  );
}

function timeOf({ model: { data } }: RunApp, event: number): string {
  return clockText(data.timeUs[data.firstOf(event)] ?? 0);
}

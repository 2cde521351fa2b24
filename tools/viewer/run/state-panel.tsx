import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { LogView, TableView } from '../../../framework/pack/view.ts';
import { fieldsText } from '../../../framework/common/value-text.ts';
import { hueOf } from '../model/colors.ts';
import { useStore } from '../app/hooks.ts';
import { lastPublished } from '../model/field-changes.ts';
import { NodeHistory } from '../model/states.ts';
import type { LogState, TableRow } from '../model/revealed.ts';
import { clockText } from '../time/clock-text.ts';
import { pinOf } from './fact-rows.ts';
import type { RunApp } from './run-app.ts';
import { StateTree } from './state-tree.tsx';

/** The maximum number of table rows. A longer table shows the rows that changed last. */
const MAX_ROWS = 60;
/** The maximum number of log entries. A longer log shows its last entries. */
const MAX_ENTRIES = 24;

/**
 * The tab that shows every node's state at the cursor, and highlights what the last event changed.
 */
export function StatePanel({ app }: { readonly app: RunApp }): VNode {
  const { at, cursorUs } = useStore(app.store, 'at', 'cursorUs', 'pinned');
  const { data, histories, lanes, revealed, code } = app.model;
  const event = data.event[at] ?? 0;
  const { views } = data.about;
  const logs = views.filter((view) => view.kind === 'log');
  const tables = views.filter((view) => view.kind === 'table');
  const shown = lanes
    .map(({ id }) => histories.get(id) ?? new NodeHistory(id))
    .filter(({ id, hasShown }) => hasShown || code.nodes.has(id));
  const known = tables.flatMap((view) =>
    [...(revealed.tables.get(view.name) ?? [])].map(([node, table]) => {
      return { view, node, rows: table.after(event) };
    }),
  );
  const owners = ownersAt(app, cursorUs);
  const isEmpty = shown.length === 0 && known.every(({ rows }) => rows === undefined);
  return (
    <div class="column scroll details" tabIndex={0}>
      <p class="dim">
        After event {event}, at {clockText(Math.round(cursorUs))}. Its changes are marked.
      </p>
      {isEmpty && owners.length === 0 && (
        <p class="empty">
          The nodes of this run expose no state. A node can expose some with <code>env.show</code>.
        </p>
      )}
      {owners.length > 0 && <Owners title={titleOfSpans(app)} owners={owners} />}
      {shown.map((history) => (
        <NodeCard key={history.id} app={app} history={history} at={at} event={event} logs={logs} />
      ))}
      {known.map(
        ({ view, node, rows }) =>
          rows && (
            <Table
              key={`${view.name} ${node}`}
              app={app}
              view={view}
              node={node}
              rows={rows}
              event={event}
            />
          ),
      )}
    </div>
  );
}

function titleOfSpans({ model }: RunApp): string {
  const { views } = model.data.about;
  return views.find(({ kind }) => kind === 'ownership' || kind === 'timeline')?.title ?? 'Timeline';
}

interface Owner {
  readonly row: string;
  readonly what: string;
}

function ownersAt(app: RunApp, us: number): Owner[] {
  const ms = us / 1000;
  const rows = new Map<string, string>();
  for (const { row, what, label, fromMs, toMs } of app.model.data.about.spans) {
    if (!rows.has(row)) rows.set(row, '');
    if (fromMs <= ms && ms < toMs) rows.set(row, label === undefined ? what : `${what} ${label}`);
  }
  return [...rows].map(([row, what]) => ({ row: app.named(row), what: app.named(what) }));
}

function Owners({
  title,
  owners,
}: {
  readonly title: string;
  readonly owners: readonly Owner[];
}): VNode {
  return (
    <section class="card">
      <h2>{title}</h2>
      <dl class="fields">
        {owners.map(({ row, what }) => (
          <div key={row}>
            <dt>{row}</dt>
            <dd>{what === '' ? <span class="dim">–</span> : what}</dd>
          </div>
        ))}
      </dl>
    </section>
  );
}

interface NodeCardProps {
  readonly app: RunApp;
  readonly history: NodeHistory;
  readonly at: number;
  readonly event: number;
  readonly logs: readonly LogView[];
}

function NodeCard({ app, history, at, event, logs }: NodeCardProps): VNode {
  const { data, fields: view, revealed, code } = app.model;
  const { id } = history;
  const shown = history.after(at);
  const status = history.statusAfter(at);
  const isNow = shown !== undefined && data.event[shown.record] === event;
  const names = (view?.fields ?? []).map(({ name }) => name);
  const fields = shown?.fields ?? {};
  const all = [...names, ...Object.keys(fields).filter((name) => !names.includes(name))];
  const there = all.filter((name) => fields[name] !== undefined && name !== view?.strip?.field);
  const titleOf = (name: string): string =>
    view?.fields.find((field) => field.name === name)?.title ?? name;
  const goToChange = (name: string, isChanged: boolean): void => {
    const last = lastPublished(app.model, id, name, isChanged ? event - 1 : event);
    if (last !== undefined) app.showCode(last);
  };
  return (
    <section class={isNow ? 'card changed-card' : 'card'}>
      <h2>
        <span class="node-name">{app.named(id)}</span> <Strip app={app} fields={fields} />
        {status !== undefined && status.status !== 'up' && (
          <span class="bad"> {status.status}</span>
        )}
        {status !== undefined && status.incarnation > 1 && (
          <span class="dim"> incarnation {status.incarnation}</span>
        )}
        {there.length === 0 && !code.nodes.has(id) && (
          <span class="dim"> has no visible state</span>
        )}
      </h2>
      <dl class="fields">
        {there.map((name) => {
          const isChanged = isNow && shown.changed.includes(name);
          return (
            <div key={name} class={isChanged ? 'changed' : ''}>
              <dt>
                <button
                  type="button"
                  class="link"
                  title="Go to the last change of this field"
                  onClick={() => goToChange(name, isChanged)}
                >
                  {titleOf(name)}
                </button>
              </dt>
              <dd>
                {app.named(fieldsText(fields[name], 60))}
                {isChanged && <span class="changed-mark"> ●</span>}
              </dd>
            </div>
          );
        })}
      </dl>
      {logs.map((log) => {
        const state = revealed.logs.get(log.name)?.get(id)?.after(event);
        return (
          state && (
            <Log key={log.name} app={app} view={log} state={state} fields={fields} event={event} />
          )
        );
      })}
      {code.nodes.has(id) && <Objects app={app} node={id} event={event} />}
    </section>
  );
}

/** The state of the user's code. It opens and comes into view when its node's event is selected. */
function Objects({ app, node, event }: { app: RunApp; node: string; event: number }): VNode {
  const { data } = app.model;
  const { selected } = useStore(app.store, 'selected');
  const isSelected = data.string(data.node[selected] ?? 0) === node;
  const [isOpen, setOpen] = useState(isSelected);
  const box = useRef<HTMLDetailsElement>(null);
  useEffect(() => {
    if (isSelected) setOpen(true);
  }, [isSelected]);
  useEffect(() => {
    if (isSelected && isOpen) box.current!.parentElement!.scrollIntoView({ block: 'nearest' });
  }, [isSelected, isOpen]);
  return (
    <details class="objects" ref={box} open={isOpen} onToggle={() => setOpen(box.current!.open)}>
      <summary>The code's fields</summary>
      {isOpen && <StateTree app={app} node={node} event={event} />}
    </details>
  );
}

function Strip({
  app,
  fields,
}: {
  readonly app: RunApp;
  readonly fields: Readonly<Record<string, unknown>>;
}): VNode | null {
  const strip = app.model.fields?.strip;
  if (strip === undefined || fields[strip.field] === undefined) return null;
  const value = String(fields[strip.field]);
  return <span class={`tag tone-${strip.tones?.[value] ?? 'quiet'}`}>{app.named(value)}</span>;
}

interface LogProps {
  readonly app: RunApp;
  readonly view: LogView;
  readonly state: LogState;
  readonly fields: Readonly<Record<string, unknown>>;
  readonly event: number;
}

/**
 * Draws log entries as boxes. The colour shows an entry's group, such as its Raft term, and the
 * style shows whether it is committed.
 */
function Log({ app, view, state, fields, event }: LogProps): VNode {
  const { base } = state;
  const last = state.entries(MAX_ENTRIES);
  const before = (last[0]?.index ?? base + 1) - 1;
  const [committed, applied] = view.marks.map(({ name }) => Number(fields[name] ?? 0));
  return (
    <div class="log" role="group" aria-label={view.title}>
      {before > 0 && (
        <span class="log-base" title={`snapshot up to ${base}`}>
          {before > base ? `… ${before}` : `snapshot ${base}`}
        </span>
      )}
      {last.map(({ index, group, text, event: since }) => {
        const kind =
          index <= (applied ?? 0) ? 'applied' : index <= (committed ?? 0) ? 'committed' : 'open';
        const isNew = since === event;
        return (
          <span
            key={index}
            class={`entry ${kind} color-${hueOf(group)}${isNew ? ' new' : ''}`}
            title={`${index}: ${app.named(text)}\n${view.group} ${group}, ${kind}`}
          >
            <span class="entry-index">{index}</span>
            <span class="entry-group">
              {view.group.slice(0, 1)}
              {group}
            </span>
          </span>
        );
      })}
      {last.length === 0 && <span class="dim">no entries</span>}
    </div>
  );
}

interface TableProps {
  readonly app: RunApp;
  readonly view: TableView;
  readonly node: string;
  readonly rows: readonly TableRow[];
  readonly event: number;
}

function Table({ app, view, node, rows, event }: TableProps): VNode {
  const latest = rows.toSorted((a, b) => b.event - a.event);
  const listed = rows.length <= MAX_ROWS ? rows : latest.slice(0, MAX_ROWS);
  return (
    <section class="card">
      <h2>
        {node !== '' && <span class="node-name">{app.named(node)}</span>} {view.title}{' '}
        <span class="dim">{rows.length}</span>
      </h2>
      {rows.length === 0 ? (
        <p class="dim">none yet</p>
      ) : (
        <table>
          <thead>
            <tr>
              <th scope="col">{view.key}</th>
              {view.columns.map(({ name, title = name }) => (
                <th scope="col" key={name}>
                  {title}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {listed.map(({ row, cells, event: since }) => (
              <tr key={row} class={since === event ? 'changed' : ''}>
                <th scope="row">
                  <button
                    type="button"
                    class="link pin"
                    aria-pressed={app.state.pinned.has(pinOf(view, row))}
                    title="Show or hide this row in the diagram"
                    onClick={() => app.toggle('pinned', pinOf(view, row))}
                  >
                    {app.named(row)}
                  </button>
                </th>
                {view.columns.map(({ name }) => (
                  <td key={name}>
                    {cells[name] === undefined ? '' : app.named(String(cells[name]))}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </section>
  );
}

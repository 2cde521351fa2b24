/** The parts of a cluster view that a pack gets if it does not define them. */
import { callText, valueText } from '../../common/value-text.ts';
import type { NodeState } from '../../pack/cluster-state.ts';
import type { ClusterView, NodeLook } from '../../pack/cluster-view.ts';
import type { Panel } from '../../pack/panels.ts';
import type { FieldsView, LogView, View } from '../../pack/view.ts';

/** The maximum number of fields in the default table. */
const MAX_COLUMNS = 4;

/** The maximum number of rows in the default table of operations or messages. */
const MAX_ROWS = 8;

/**
 * Returns the cluster view for a scenario, with defaults for its node looks and panels.
 * @param hasFields false if no node of the run shows a field. The default panel then lists the
 *   clients' operations instead
 */
export function clusterViewOf(
  views: readonly View[],
  scenario: string,
  hasFields: boolean = true,
): ClusterView {
  const own = views
    .filter((view) => view.kind === 'cluster')
    .find(({ scenarios = [''] }) => scenarios.some((prefix) => scenario.startsWith(prefix)));
  const fields = views.find((view) => view.kind === 'fields');
  const logs = views.filter((view) => view.kind === 'log');
  return {
    kind: 'cluster',
    ...(own === undefined && { layout: 'groups', groupOf: groupInName }),
    node: (node) => defaultLook(node, fields),
    panels:
      logs.length > 0 ? logs.map(logPanel) : [hasFields ? fieldsPanel(fields) : operationsPanel],
    ...own,
  };
}

/**
 * Returns the view for an implementation that shows no state. Panels that need it would be empty,
 * which would look as if the nodes had done nothing.
 * @param hasObservations false if the scenario could not observe anything from outside either
 */
export function withoutState(view: ClusterView, hasObservations: boolean): ClusterView {
  const caption = "Faultlab cannot see the state of this implementation's servers.";
  const observed =
    view.panels?.filter(({ isObserved }) => hasObservations && isObserved === true) ?? [];
  return { ...view, panels: observed.length > 0 ? observed : [{ ...operationsPanel, caption }] };
}

/** Returns the view for a run that records no operations, whose list would stay empty. */
export function withoutOperations(view: ClusterView): ClusterView {
  return view.panels?.[0] === operationsPanel ? { ...view, panels: [messagesPanel] } : view;
}

/** Returns the group in a node name such as `g1.s0` or `g1-0`. */
function groupInName(id: string): string | undefined {
  return /^(.*\d)[.-][a-z]*\d+$/.exec(id)?.[1];
}

function defaultLook({ fields }: NodeState, view: FieldsView | undefined): NodeLook {
  const { field = 'role', tones = {}, beside } = view?.strip ?? {};
  if (fields[field] === undefined) return {};
  const role = cellText(fields[field]);
  const value = beside && fields[beside.name];
  if (beside === undefined || value === undefined) return { role, tone: tones[role] };
  const color = typeof value === 'number' ? value : undefined;
  const detail = `${beside.title ?? beside.name} ${cellText(value)}`;
  return { role, tone: tones[role], detail, color };
}

function logPanel({ name, title, marks: [mark], group: groupName }: LogView): Panel {
  return {
    kind: 'log',
    title,
    caption: `number = ${groupName}${mark === undefined ? '' : `, solid = ${mark.title}`}`,
    read: ({ servers }) => ({
      rows: servers
        .filter((server) => server.revealed(name).length > 0)
        .map((server) => ({
          id: server.id,
          cells: server.log(name).map(({ index, group, text }) => ({
            index,
            text: String(group),
            color: group,
            detail: text,
            isFinal: mark === undefined || index <= Number(server.fields[mark.name]),
          })),
        })),
    }),
  };
}

function fieldsPanel(view: FieldsView | undefined): Panel {
  return {
    kind: 'table',
    title: view?.title ?? 'State',
    read({ servers }) {
      const showing = servers.filter(({ updates }) => updates.length > 0);
      const shown = new Set(showing.flatMap(({ fields }) => Object.keys(fields)));
      const listed = view?.fields ?? [...shown].map((name) => ({ name, title: name }));
      const columns = listed.slice(0, MAX_COLUMNS);
      return {
        columns: ['node', ...columns.map(({ name, title = name }) => title)],
        rows: showing.map(({ id, fields }) => ({
          id,
          cells: columns.map(({ name }) => cellText(fields[name])),
        })),
      };
    },
  };
}

const operationsPanel: Panel = {
  kind: 'table',
  title: 'Latest operations',
  caption: "To see a server's state here instead, pass it to env.show.",
  read: ({ operations }) => ({
    columns: ['client', 'operation', 'result'],
    rows: operations.slice(-MAX_ROWS).map(({ client, input, label, untilMs, output }) => ({
      id: client,
      cells: [
        label ?? callText(input, cellText),
        untilMs === undefined ? 'pending' : cellText(output) || 'done',
      ],
    })),
  }),
};

/** Matches the types of TCP segments that carry no HTTP message's start, such as `tcp.ack`. */
const TCP_SEGMENT = /^tcp\b/;

const messagesPanel: Panel = {
  kind: 'table',
  title: 'Latest messages',
  read({ messages }) {
    const recent = messages.slice(-20 * MAX_ROWS);
    const named = recent.filter(({ type }) => !TCP_SEGMENT.test(type));
    return {
      columns: ['from', 'to', 'message'],
      rows: (named.length > 0 ? named : recent)
        .slice(-MAX_ROWS)
        .map(({ from, to, type }) => ({ id: from, cells: [to, type] })),
    };
  },
};

function cellText(value: unknown): string {
  return typeof value === 'string' ? value : value === undefined ? '' : valueText(value, 40);
}

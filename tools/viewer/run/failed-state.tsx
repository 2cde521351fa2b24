import type { VNode } from 'preact';
import { useMemo, useRef } from 'preact/hooks';
import { countMentions } from '../../../framework/definitions/judge/subject.ts';
import type { LogGrid, PanelKind } from '../../../framework/pack/panels.ts';
import { useSize } from '../cluster/drawing.ts';
import { PANEL_COMPONENTS } from '../cluster/panels/panels.tsx';
import { Scene } from '../cluster/scene.ts';
import type { Focus } from '../model/focus.ts';
import type { RunApp } from './run-app.ts';

/** The width that a panel leaves for a scroll bar and for outlines, in px. */
const MARGIN_PX = 14;

/** The kinds of panel that show the whole system. Others may show only its latest decision. */
const OVERVIEWS: ReadonlySet<PanelKind> = new Set(['log', 'graph', 'tree', 'shards']);

/**
 * Shows the state that a failed check is about. That is the cluster view's logs if the check names
 * an index in them, the state of its nodes if it names a field, and otherwise a panel that
 * mentions its data or shows the whole system. If operations, spans or code explain the failure,
 * only the logs are shown.
 */
export function FailedState({ app }: { readonly app: RunApp }): VNode | null {
  const { model } = app;
  const { data, focus, failure, violation = data.length - 1 } = model;
  const scene = useMemo(() => new Scene(model), [model]);
  if (focus === undefined || failure === undefined) return null;
  const panels = scene.cluster.panels.flatMap(
    ({ kind, title, contents, atFailure, isForLessons }) => {
      const content =
        atFailure === undefined
          ? scene.valueAfter<Partial<LogGrid>>(contents, violation)
          : (JSON.parse(atFailure) as LogGrid);
      if (content === undefined || content.note !== undefined || isForLessons === true) return [];
      const indexes = focus.data.filter(([name]) => name === content.indexLabel);
      return [{ kind, title, content, indexes: indexes.map(([, index]) => Number(index)) }];
    },
  );
  const logs = panels.find(({ indexes }) => indexes.length > 0);
  const isExplained =
    failure.operations.size > 0 ||
    focus.spanRows.length > 0 ||
    model.moments.some(({ code }) => code !== undefined);
  if (logs === undefined && isExplained) return null;
  if (logs === undefined && focus.fields.length > 0) return <NodeStates app={app} />;
  const panel =
    logs ??
    panels.find(({ kind, content }) => kind !== 'intervals' && mentions(content, focus)) ??
    panels.find(({ kind, content }) => OVERVIEWS.has(kind) && hasItems(content));
  if (panel === undefined) return null;
  const { kind, title, content, indexes } = panel;
  const Component = PANEL_COMPONENTS[kind];
  const props = {
    content: content as never,
    highlights: logs === undefined ? [] : [{ panel: title, indexes }],
    isCompact: true,
    nowMs: (data.timeUs[violation] ?? 0) / 1000,
    named: (text: string) => app.named(text),
    isDown: (id: string) => scene.statusAfter(id, violation) === 'down',
  };
  return (
    <Box title={`${app.named(title)} at the failure`}>
      {(width) => <Component {...props} width={width - MARGIN_PX} />}
    </Box>
  );
}

function hasItems(content: object): boolean {
  return Object.values(content).some((list) => Array.isArray(list) && list.length > 0);
}

function mentions(content: unknown, { data }: Focus): boolean {
  const text = JSON.stringify(content);
  return data.some(([, value]) => typeof value === 'string' && countMentions(text, value) > 0);
}

/** The final state of the nodes that the check names, as the report prints it. */
function NodeStates({ app }: { readonly app: RunApp }): VNode | null {
  const { data, failure } = app.model;
  const states = data.about.explanation.states.filter(({ nodes }) =>
    nodes.some((node) => failure!.nodes.has(node)),
  );
  if (states.length === 0) return null;
  const lines = states.map(({ nodes, text }) => (
    <p key={text} class="final-state">
      <b>{app.named(nodes.join(' '))}</b> {app.named(text)}
    </p>
  ));
  return <Box title="State at the failure">{() => <>{lines}</>}</Box>;
}

interface BoxProps {
  readonly title: string;
  readonly children: (width: number) => VNode;
}

function Box({ title, children }: BoxProps): VNode {
  const box = useRef<HTMLElement>(null);
  const { width } = useSize(box);
  return (
    <section ref={box} class="failed-state system-panel is-compact" tabIndex={0} aria-label={title}>
      <h3>{title}</h3>
      {width > 0 && children(width)}
    </section>
  );
}

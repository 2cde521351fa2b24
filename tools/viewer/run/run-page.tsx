import type { VNode } from 'preact';
import { useStore } from '../app/hooks.ts';
import type { PageParts } from '../app/page.tsx';
import { hasSource } from '../model/recorded-code.ts';
import { DIAGRAM } from './diagram.ts';
import { EventPanel } from './event-panel.tsx';
import { Filter } from './filter.tsx';
import { Graphs } from './graphs-panel.tsx';
import type { Hit } from './hit.ts';
import { RUN_KEYS } from './keys.ts';
import { OperationsPanel } from './operations-panel.tsx';
import type { DiagramFrame } from './diagram-frame.ts';
import { RowName } from './row-name.tsx';
import type { Row } from './row.ts';
import type { RunApp } from './run-app.ts';
import type { Tab } from './run-state.ts';
import { RunPanel } from './run-panel.tsx';
import { SourcePane } from './source-pane.tsx';
import { TestPanel } from './test-panel.tsx';
import { StatePanel } from './state-panel.tsx';
import { StoryPanel } from './story-panel.tsx';
import { tooltipOf } from './tooltips.ts';

const TABS: Readonly<Record<Tab, (props: { readonly app: RunApp }) => VNode | null>> = {
  Story: StoryPanel,
  Event: EventPanel,
  State: StatePanel,
  Operations: OperationsPanel,
  Run: RunPanel,
  Test: TestPanel,
};

/** The components, texts and keyboard shortcuts that make up the timeline page of a run. */
export const RUN_PAGE: PageParts<RunApp, Row, DiagramFrame, Hit> = {
  labels: {
    stage: 'Diagram',
    corner: 'whole run',
    strip: 'Overview of the whole run, with the visible window',
    picture: 'Space-time diagram: one lane per node, with messages between them',
  },
  search: {
    placeholder: 'Search events  /',
    label: 'Search events by text, payload or number',
  },
  keys: RUN_KEYS,
  views: [
    {
      text: 'Source',
      title: 'The code, with the values of the selected event',
      key: 'o',
      isOn: ({ state }) => state.hasSource,
      isHidden: ({ model }) => !hasSource(model.data),
    },
    {
      text: 'Graphs',
      title: 'Graphs of messages and operations',
      key: 'g',
      isOn: ({ state }) => state.hasGraphs,
    },
    {
      text: 'Filter',
      title: 'Hide messages or nodes',
      key: 'f',
      isOn: ({ state }) => state.open === 'filter',
    },
  ],
  tools: [
    {
      text: 'Dim the rest',
      title: 'Dim the events and fold the lanes that do not explain the failure',
      key: 'm',
      isOn: ({ state }) => state.isDimmed,
      isHidden: ({ model }) => model.moments.length === 0,
    },
    {
      text: 'Shorten idle time',
      title: 'Shorten idle time, or draw it to scale',
      key: 'i',
      isOn: ({ state }) => state.isShort,
    },
    {
      text: 'Past and future',
      title: 'Highlight the causal past and future of the selected event',
      key: 'c',
      isOn: ({ state }) => state.hasCone,
      isDisabled: ({ state }) => state.selected < 0,
    },
  ],
  tabs: TABS,
  drawing: DIAGRAM,
  linesOf: ({ model }, hit) => tooltipOf(model, hit),
  classOf: (row) => (row.kind === 'fact' && row.isInner ? 'fact inner' : row.kind),
  RowName,
  Below: Graphs,
  Where,
  Filter,
  Pane: SourcePane,
  Reading,
};

function Where({ app }: { readonly app: RunApp }): VNode {
  const { at } = useStore(app.store, 'at', 'hasCone', 'selected');
  const { data } = app.model;
  const counts = app.coneCounts();
  return (
    <>
      <span class="where dim">
        event {data.event[at] ?? 0} of {data.about.result.events}
      </span>
      {counts !== undefined && (
        <span class="dim">
          {counts.past} events before it, {counts.future} after it; the rest are concurrent
        </span>
      )}
    </>
  );
}

function Reading(): VNode {
  return (
    <>
      <p class="dim">
        In the diagram, the wheel zooms at the pointer. It pans with Shift and scrolls with Alt.
        Dragging pans, and a double click zooms in. In the overview, drag the window or its edges.
      </p>
      <p class="dim">
        Grey bands between dashed lines are idle time. The button <b>Shorten idle time</b> switches
        them to scale and back.
      </p>
      <p class="dim">
        A line between two lanes is a message. A dashed line that ends in ✕ was lost, and other
        dashed lines were delayed, held or duplicated. <b>Filter</b> has the legend. A lane is
        shaded during a fault, and hatched while its node is down or paused. If there are too many
        messages for arrows, bars show their number.
      </p>
      <p class="dim">
        Click <b>states</b> or a node's name to see its state over time. A log grows upwards, with
        one colour per term. Uncommitted entries are pale, and entries in a snapshot are grey. The
        solid line is the commit index, and the dashed line is the last applied index. To add a
        table row, click its key in the <b>State</b> tab.
      </p>
    </>
  );
}

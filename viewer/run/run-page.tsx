import type { VNode } from 'preact';
import { useStore } from '../app/hooks.ts';
import type { PageParts } from '../app/page.tsx';
import { momentText } from '../time/ticks.ts';
import { DIAGRAM } from './diagram.ts';
import { EventPanel } from './event-panel.tsx';
import { Filter } from './filter.tsx';
import { Graphs } from './graphs-panel.tsx';
import type { Hit } from './hit.ts';
import { RUN_KEYS } from './keys.ts';
import { OperationsPanel } from './operations-panel.tsx';
import type { Picture } from './picture.ts';
import { RowName } from './row-name.tsx';
import type { Row } from './rows.ts';
import type { RunApp } from './run-app.ts';
import type { Tab } from './run-state.ts';
import { RunPanel } from './run-panel.tsx';
import { StatePanel } from './state-panel.tsx';
import { StoryPanel } from './story-panel.tsx';
import { tooltipOf } from './words.ts';

const TABS: Readonly<Record<Tab, (props: { readonly app: RunApp }) => VNode | null>> = {
  Story: StoryPanel,
  Event: EventPanel,
  State: StatePanel,
  Operations: OperationsPanel,
  Run: RunPanel,
};

/** The page of a run: lanes of nodes, messages between them, and what nodes know. */
export const RUN_PAGE: PageParts<RunApp, Row, Picture, Hit> = {
  labels: {
    stage: 'Diagram',
    corner: 'whole run',
    strip: 'The whole run, and the part that is shown',
    picture: 'Space-time diagram: a lane a node, messages as lines between them',
  },
  search: {
    placeholder: 'Search events  /',
    label: 'Search events: a word of what they say or hold, or a number',
  },
  keys: RUN_KEYS,
  views: [
    {
      text: 'Graphs',
      title: 'Messages and operations in numbers',
      key: 'g',
      isOn: ({ state }) => state.hasGraphs,
    },
    {
      text: 'Show',
      title: 'Choose what is shown',
      key: 'f',
      isOn: ({ state }) => state.open === 'filter',
    },
  ],
  steps: [
    { text: '|◂', title: 'Story back', key: 'p' },
    { text: '◂', title: 'Event back', key: '←' },
    { text: '▸', title: 'Event on', key: '→' },
    { text: '▸|', title: 'Story on', key: 'n' },
  ],
  tools: [
    {
      text: 'Cut idle time',
      title: 'Cut idle time short, or show all of it',
      key: 'i',
      isOn: ({ state }) => state.isShort,
    },
    {
      text: 'Past and future',
      title: 'Past and future of the selected event',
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
  Reading,
};

function Where({ app }: { readonly app: RunApp }): VNode {
  const { cursorUs, at } = useStore(app.store, 'cursorUs', 'at', 'hasCone', 'selected');
  const { data } = app.model;
  const counts = app.coneCounts();
  return (
    <>
      <span class="where">
        <b>{momentText(Math.round(cursorUs))}</b>{' '}
        <span class="dim">
          event {data.event[at] ?? 0} of {data.about.result.events}
        </span>
      </span>
      {counts !== undefined && (
        <span class="dim">
          {counts.past} events before it, {counts.future} after it; the rest could not tell
        </span>
      )}
    </>
  );
}

function Reading(): VNode {
  return (
    <>
      <p class="dim">
        In the diagram the wheel zooms where the pointer is, with Shift it pans, with Alt it
        scrolls; dragging pans. A double click zooms in. In the strip above, drag the window or its
        edges.
      </p>
      <p class="dim">
        Grey stretches between broken lines are idle time: nothing is sent there, and they are cut
        short. <b>Cut idle time</b> turns that off and on.
      </p>
      <p class="dim">
        A line between lanes is a message. Broken lines that end in ✕ were lost; other broken lines
        were late, held or doubled: <b>Show</b> has them all. Shaded stretches are faults, hatched
        ones nodes that are down or paused.
      </p>
      <p class="dim">
        <b>States</b>, or the name of a node, opens what it knows over time. A log grows upwards: a
        colour a term, paler what is not committed, grey what a snapshot stands for; the firm line
        is the first of its marks (committed), the broken one the next (applied). Rows of tables are
        chosen by a click on their keys under <b>State</b>.
      </p>
    </>
  );
}

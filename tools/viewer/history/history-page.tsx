import type { VNode } from 'preact';
import { useStore } from '../app/hooks.ts';
import type { PageParts } from '../app/page.tsx';
import { AboutPanel } from './about-panel.tsx';
import type { HistoryApp } from './history-app.ts';
import type { HistoryHit } from './history-hit.ts';
import { HISTORY_KEYS } from './history-keys.ts';
import type { HistoryRow } from './history-rows.ts';
import { hoverWords, stateAt, stateText } from './history-words.ts';
import { KeysPanel } from './keys-panel.tsx';
import { LevelsPanel } from './levels-panel.tsx';
import type { Scene } from './scene.ts';
import { StepsPanel } from './steps-panel.tsx';
import { TIMELINE } from './timeline.ts';

/** The page of a history, which shows the operations over time and their linearization. */
export const HISTORY_PAGE: PageParts<HistoryApp, HistoryRow, Scene, HistoryHit> = {
  labels: {
    stage: 'Diagram',
    corner: 'whole history',
    strip: 'Overview of the whole history, with the visible range',
    picture: 'One row per client and one bar per operation, with a pin where it takes effect',
  },
  search: {
    placeholder: 'Search operations  /',
    label: 'Search operations by text or client, or enter :12 for line 12',
  },
  keys: HISTORY_KEYS,
  views: [],
  tools: [
    {
      text: 'Rank',
      title: 'Draw all calls and returns at equal distances, in their order',
      key: 't',
      isOn: ({ state }) => state.axis === 'rank',
    },
  ],
  tabs: { Steps: StepsPanel, Keys: KeysPanel, Levels: LevelsPanel, About: AboutPanel },
  drawing: TIMELINE,
  linesOf: hoverWords,
  classOf: ({ isTag }) => (isTag ? 'lane tag-row' : 'lane'),
  RowName,
  Where,
  Reading,
};

function RowName({ row: { isTag, title } }: { readonly row: HistoryRow }): VNode {
  return (
    <span class={isTag ? 'row-name' : 'node-name'} title={title}>
      {isTag && <span class="odd">⚑ </span>}
      {title === '' ? '(no name)' : title}
    </span>
  );
}

function Where({ app }: { readonly app: HistoryApp }): VNode {
  const { step } = useStore(app.store, 'step', 'part', 'order');
  if (app.shown === undefined)
    return <span class="where dim">no linearization to step through</span>;
  const state = stateText(stateAt(app, step));
  return (
    <>
      <span class="where" role="status">
        <b>
          step {step} of {app.last}
        </b>{' '}
        <span class="dim">state</span>
      </span>
      <span class="state-now" title={state}>
        {state}
      </span>
    </>
  );
}

function Reading(): VNode {
  return (
    <>
      <h2>How to read the diagram</h2>
      <dl class="legend">
        {LEGEND.map(([name, text]) => (
          <div key={name}>
            <dt>
              <span class={`sample sample-${name}`} />
            </dt>
            <dd>{text}</dd>
          </div>
        ))}
      </dl>
      <p class="dim">
        Each row is a client, and each bar is an operation from its call to its return. A pin marks
        where an operation takes effect, and the line connects the pins in order. Use the mouse
        wheel to zoom, with Shift to pan, and with Alt to scroll. You can also drag to pan.
      </p>
    </>
  );
}

const LEGEND: readonly (readonly [string, string])[] = [
  ['done', 'has taken effect'],
  ['later', 'takes effect later in the linearization'],
  ['current', 'takes effect at the current step'],
  ['culprit', '✗ exposes the violation; look here first'],
  ['about', '! is involved in the violation'],
  ['stuck', '✗ cannot come next, because its result would be wrong'],
  ['left', 'is not in the displayed linearization'],
  ['pending', 'never returned, so its bar is open on the right'],
];

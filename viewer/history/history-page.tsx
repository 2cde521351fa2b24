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

/** The page of a history: operations over time, and the order that was found for them. */
export const HISTORY_PAGE: PageParts<HistoryApp, HistoryRow, Scene, HistoryHit> = {
  labels: {
    stage: 'Picture',
    corner: 'whole history',
    strip: 'The whole history, and the part of it that is shown',
    picture: 'A row a client, a bar an operation, and where each takes effect',
  },
  search: {
    placeholder: 'Search operations  /',
    label: 'Search operations: a word, a client, or :12 for line 12',
  },
  keys: HISTORY_KEYS,
  views: [],
  steps: [
    { text: '|◂', title: 'Before the first', key: 'Home' },
    { text: '◂', title: 'Step back', key: 'p', isDisabled: ({ state }) => state.step === 0 },
    { text: '▸', title: 'Next step', key: 'n', isDisabled: ({ isAtEnd }) => isAtEnd },
    { text: '▸|', title: 'After the last', key: 'End' },
  ],
  tools: [
    {
      text: 'Rank',
      title: 'Calls and returns at equal distances, or time to scale',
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
      <h2>How to read the picture</h2>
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
        A row is a client, a bar an operation from its call to its return. A pin stands where an
        operation takes effect, the line leads from one to the next. The wheel zooms where the
        pointer is, with Shift it pans, with Alt it scrolls; dragging pans.
      </p>
    </>
  );
}

const LEGEND: readonly (readonly [string, string])[] = [
  ['done', 'has taken effect'],
  ['later', 'takes effect later in this order'],
  ['current', 'takes effect at this step'],
  ['culprit', '✗ the violation: look at it first'],
  ['about', '! the violation is about it, too'],
  ['stuck', '✗ cannot come next, its answer is impossible there'],
  ['left', 'in no place of this order'],
  ['pending', 'open to the right: it never returned'],
];

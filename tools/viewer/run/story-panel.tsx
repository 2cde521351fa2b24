import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import { useStore } from '../app/hooks.ts';
import { WrappingList } from '../parts/wrapping-list.tsx';
import { storyKinds, type StoryKind } from '../model/story.ts';
import type { StoryLine } from '../model/folded-story.ts';
import { clockText } from '../time/clock-text.ts';
import type { RunApp } from './run-app.ts';
import { ViolationCard } from './violation-card.tsx';

/** A symbol for each kind of event in a run's summary, so that kinds differ by more than colour. */
const MARKS: Readonly<Record<StoryKind, string>> = {
  violation: '✗',
  fault: '⚡',
  repair: '↺',
  network: '≈',
  node: '▲',
  state: '◆',
  commit: '✓',
  message: '→',
  probe: '★',
  log: '›',
};

const TITLES: Readonly<Record<StoryKind, string>> = {
  violation: 'violation',
  fault: 'faults',
  repair: 'repairs',
  network: 'network',
  node: 'nodes',
  state: 'roles',
  commit: 'commits',
  message: 'messages',
  probe: 'probes',
  log: 'logs',
};

/** The tab that lists the notable events of a run. */
export function StoryPanel({ app }: { readonly app: RunApp }): VNode {
  const { story, data } = app.model;
  const counts = useMemo(() => {
    const found = new Map<StoryKind, number>();
    for (const { kind } of story) found.set(kind, (found.get(kind) ?? 0) + 1);
    return found;
  }, [story]);
  const {
    at,
    hiddenKinds: hidden,
    unfolded,
    isCalm,
  } = useStore(app.store, 'at', 'hiddenKinds', 'unfolded', 'isCalm');
  const shown = useMemo(() => app.story, [story, hidden, unfolded]);
  const current = shown.findLastIndex(({ record }) => record <= at);
  if (isCalm === true && data.about.result.reason !== undefined) {
    return (
      <div class="column story-column">
        <ViolationCard app={app} />
      </div>
    );
  }
  return (
    <div class="column story-column">
      <ViolationCard app={app} />
      <div class="chips" role="group" aria-label="Kinds of events">
        {storyKinds
          .filter((kind) => counts.has(kind))
          .map((kind) => (
            <button
              key={kind}
              type="button"
              class={`chip mark-${kind}`}
              aria-pressed={!hidden.has(kind)}
              onClick={() => app.toggle('hiddenKinds', kind)}
            >
              <span aria-hidden="true">{MARKS[kind]}</span> {TITLES[kind]}{' '}
              <span class="dim">{counts.get(kind)}</span>
            </button>
          ))}
      </div>
      {shown.length === 0 ? (
        <p class="empty">
          {data.length === 0
            ? 'This run has no trace.'
            : 'This run has no notable events, or the filters hide all of them.'}
        </p>
      ) : (
        <WrappingList
          label="Story"
          count={shown.length}
          current={current}
          row={(i) => <StoryRow key={i} app={app} item={shown[i]!} isCurrent={i === current} />}
        />
      )}
    </div>
  );
}

interface RowProps {
  readonly app: RunApp;
  readonly item: StoryLine;
  readonly isCurrent: boolean;
}

function StoryRow({ app, item, isCurrent }: RowProps): VNode {
  if (item.kind === 'rest') {
    return (
      <button
        type="button"
        class="story-row rest"
        aria-current={isCurrent ? 'true' : undefined}
        onClick={() => app.toggle('unfolded', String(item.record))}
      >
        {item.count} more
      </button>
    );
  }
  const { kind, timeUs, who, text, record } = item;
  return (
    <button
      type="button"
      class={`story-row wraps mark-${kind}`}
      aria-current={isCurrent ? 'true' : undefined}
      onClick={() => app.visit(record)}
    >
      <span class="story-time">{clockText(timeUs)}</span>
      <span class="story-mark" aria-hidden="true">
        {MARKS[kind]}
      </span>
      <span class="story-text">
        {who !== '' && <b>{app.named(who)} </b>}
        {app.named(text)}
      </span>
    </button>
  );
}

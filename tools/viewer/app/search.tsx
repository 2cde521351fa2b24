import type { VNode } from 'preact';
import { useRef } from 'preact/hooks';
import { WrappingList } from '../parts/wrapping-list.tsx';
import type { App } from './app.ts';
import { useStore } from './hooks.ts';

/** The delay from the last keystroke to the search, in ms. */
const TYPING_MS = 150;

export interface SearchWords {
  readonly placeholder: string;
  /** The accessible label, which says what can be searched. */
  readonly label: string;
}

interface SearchProps {
  readonly app: App;
  readonly words: SearchWords;
}

/** A search box with a list of its results, and buttons to move between them. */
export function Search({ app, words }: SearchProps): VNode {
  const { query, found, selected } = useStore(app.store, 'query', 'found', 'selected');
  const timer = useRef(0);
  const typed = (text: string): void => {
    clearTimeout(timer.current);
    timer.current = window.setTimeout(() => app.search(text), TYPING_MS);
  };
  return (
    <div class="search" role="search">
      <input
        id="search"
        type="search"
        placeholder={words.placeholder}
        aria-label={words.label}
        onInput={(event) => typed(event.currentTarget.value)}
        onKeyDown={(event) => {
          if (event.key === 'Enter') {
            clearTimeout(timer.current);
            app.search(event.currentTarget.value);
            app.stepFound(event.shiftKey ? -1 : 1);
          }
          if (event.key === 'Escape') event.currentTarget.blur();
        }}
      />
      <span class="count dim" role="status">
        {query.trim() === '' ? '' : countText(found.indexOf(selected), found.length)}
      </span>
      <button type="button" aria-label="Previous result" onClick={() => app.stepFound(-1)}>
        ↑
      </button>
      <button type="button" aria-label="Next result" onClick={() => app.stepFound(1)}>
        ↓
      </button>
      {app.describeFound !== undefined && found.length > 0 && (
        <WrappingList
          label="Search results"
          count={found.length}
          current={found.indexOf(selected)}
          row={(i) => <Result key={i} app={app} item={found[i]!} />}
        />
      )}
    </div>
  );
}

function Result({ app, item }: { readonly app: App; readonly item: number }): VNode {
  const { time, text } = app.describeFound!(item);
  return (
    <button
      type="button"
      class="code-row of-event"
      aria-current={item === app.state.selected ? 'true' : undefined}
      // The list is shown while the search has the focus, which Safari gives to no button.
      onMouseDown={(event) => event.preventDefault()}
      onClick={() => app.showFound(item)}
    >
      <span class="story-time">{time}</span>
      <span>{app.named(text)}</span>
    </button>
  );
}

function countText(place: number, count: number): string {
  if (count === 0) return 'none';
  return place < 0 ? String(count) : `${place + 1} of ${count}`;
}

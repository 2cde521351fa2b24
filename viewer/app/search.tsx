import type { VNode } from 'preact';
import { useRef } from 'preact/hooks';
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

/** A search box with the number of results and buttons to move between them. */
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
    </div>
  );
}

function countText(place: number, count: number): string {
  if (count === 0) return 'none';
  return place < 0 ? String(count) : `${place + 1} of ${count}`;
}

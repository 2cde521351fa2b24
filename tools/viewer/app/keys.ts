import type { App } from './app.ts';

/** Binds keys to an action. */
export interface Binding<A> {
  /** The keys, by the names that the help dialog shows, such as `→`, `space` or `Esc`. */
  readonly keys: readonly string[];
  readonly does: string;
  readonly run: (app: A, key: string) => void;
}

/** The keyboard shortcuts that the run page and the history page have in common. */
export const COMMON_KEYS: readonly Binding<App>[] = [
  { keys: ['space'], does: 'play or pause', run: (app) => app.play() },
  {
    keys: ['.', ','],
    does: 'faster, slower',
    run: (app, key) => app.changeSpeed(key === '.' ? 1 : -1),
  },
  { keys: ['v'], does: 'go to the next violation', run: (app) => app.toViolation() },
  {
    keys: ['+', '-'],
    does: 'zoom in, zoom out',
    run: (app, key) => app.zoom(key === '+' ? 0.5 : 2),
  },
  {
    keys: ['w', 's'],
    does: 'zoom in, zoom out',
    run: (app, key) => app.zoom(key === 'w' ? 0.7 : 1.4),
  },
  {
    keys: ['a', 'd'],
    does: 'pan left, pan right',
    run: (app, key) => app.pan(key === 'a' ? -0.2 : 0.2),
  },
  {
    keys: ['↑', '↓'],
    does: 'scroll the rows',
    run: (app, key) => app.scrollBy(key === '↑' ? -60 : 60),
  },
  { keys: ['0'], does: 'show everything', run: (app) => app.showAll() },
  { keys: ['z'], does: 'zoom to the selection', run: (app) => app.showSelection() },
  { keys: ['/'], does: 'search', run: focusSearch },
  { keys: ['?'], does: 'show this help', run: (app) => app.store.set({ open: 'help' }) },
  {
    keys: ['Esc'],
    does: 'close the open dialog, or clear the selection',
    run: (app) => {
      if (app.state.open === 'none') app.clearSelection();
      else app.store.set({ open: 'none' });
    },
  },
];

/** Binds the keys 1, 2, 3 and so on to the tabs of the page's side panel. */
export function tabKeys(tabs: readonly string[]): Binding<App> {
  return {
    keys: tabs.map((_, i) => String(i + 1)),
    does: 'switch tabs',
    run: (app, key) => app.store.set({ tab: tabs[Number(key) - 1]! }),
  };
}

const NAMES: Readonly<Record<string, string>> = {
  ArrowRight: '→',
  ArrowLeft: '←',
  ArrowUp: '↑',
  ArrowDown: '↓',
  PageDown: 'PgDn',
  PageUp: 'PgUp',
  Escape: 'Esc',
  ' ': 'space',
  '=': '+',
  _: '-',
};

/** Runs the action of a key. Returns false if the key is not bound. */
export function press<A>(app: A, bindings: readonly Binding<A>[], key: string): boolean {
  const binding = bindings.find(({ keys }) => keys.includes(key));
  binding?.run(app, key);
  return binding !== undefined;
}

/**
 * Handles key presses, except while the user types in a field or a dialog is open.
 * @returns a function that removes the listener
 */
export function listenToKeys<A extends App>(app: A, bindings: readonly Binding<A>[]): () => void {
  const onKey = (event: KeyboardEvent): void => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    if (isTyping(event) || document.querySelector('dialog[open]') !== null) return;
    const key = NAMES[event.key] ?? event.key;
    // Space must still activate a focused button.
    if (key === 'space' && event.target instanceof HTMLButtonElement) return;
    if (press(app, bindings, key)) event.preventDefault();
  };
  document.addEventListener('keydown', onKey);
  return () => document.removeEventListener('keydown', onKey);
}

/** Returns true if a key event belongs to a text field or another input. */
export function isTyping({ target }: KeyboardEvent): boolean {
  if (target instanceof HTMLSelectElement) return true;
  return target instanceof HTMLInputElement && target.type !== 'checkbox';
}

function focusSearch({ store }: App): void {
  // A hidden element cannot have the focus, and the next key must not wait for a render.
  document.querySelector('.viewer')?.classList.remove('is-calm');
  store.set({ isCalm: false });
  document.getElementById('search')?.focus();
}

import { useEffect, useRef, useState } from 'preact/hooks';
import type { Store } from './store.ts';

/**
 * Returns a store's state, and renders the calling component again when any of `fields` changes.
 */
export function useStore<T extends object>(store: Store<T>, ...fields: readonly (keyof T)[]): T {
  useValues(store, () => fields.map((field) => store.get()[field]));
  return store.get();
}

/**
 * Calls `read` after each update of the store, and renders the calling component again if any of
 * the returned values has changed.
 */
export function useValues<T extends object>(store: Store<T>, read: () => readonly unknown[]): void {
  const [, redraw] = useState(0);
  const latest = useRef(read);
  latest.current = read;
  const drawn = read();
  useEffect(() => {
    let before = drawn;
    const follow = (): void => {
      const now = latest.current();
      const isSame = now.every((value, i) => Object.is(value, before[i]));
      before = now;
      if (!isSame) redraw((n) => n + 1);
    };
    // Check once now, because the store may have changed since the first render.
    follow();
    return store.listen(follow);
  }, [store]);
}

import { useEffect, useRef, useState } from 'preact/hooks';
import type { Store } from './store.ts';

/** Returns a store's state, and renders the component again when one of the fields changes. */
export function useStore<T extends object>(store: Store<T>, ...fields: readonly (keyof T)[]): T {
  useValues(store, () => fields.map((field) => store.get()[field]));
  return store.get();
}

/** Renders the component again when a change of the store changes one of the values from `read`. */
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

/** An immutable state object that notifies listeners when it is replaced. */
export class Store<T extends object> {
  private value: T;
  private readonly listeners = new Set<() => void>();

  constructor(value: T) {
    this.value = value;
  }

  get(): T {
    return this.value;
  }

  /** Replaces some fields, and notifies the listeners if any of them changed. */
  set(change: Partial<T>): void {
    const next = { ...this.value, ...change };
    const isSame = Object.keys(change).every((key) =>
      Object.is(next[key as keyof T], this.value[key as keyof T]),
    );
    if (isSame) return;
    this.value = next;
    for (const listener of this.listeners) listener();
  }

  /** Adds a listener, and returns a function that removes it. */
  listen(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }
}

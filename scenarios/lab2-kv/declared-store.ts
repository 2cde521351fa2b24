import type { DeclaredEntry, Store, StoreOperation } from '../../kvsrv/index.ts';
import { valueText } from '../../framework/common/value-text.ts';

/** Stands for all keys in {@link DeclaredStore.used}. */
export const ALL_KEYS = '\0all';

interface StartedTimer {
  /** The key's entry at the start. If the step then replaces it, the timer is cancelled. */
  readonly entry: DeclaredEntry;
  readonly earliestMs: number;
  readonly latestMs: number;
}

/** The copy of the store that a user's `apply` or `expire` gets. It records how it is used. */
export class DeclaredStore extends Map<string, DeclaredEntry> implements Store {
  /** The keys that have been read or written. */
  readonly used: Set<string> = new Set();
  readonly timers: Map<string, StartedTimer> = new Map();
  /** The number of options in each call of `choose`. */
  readonly optionCounts: number[] = [];
  private readonly declared: Pick<StoreOperation, 'expire' | 'chooses'>;
  private readonly choices: readonly number[];

  /**
   * @param declared the operation whose `apply` gets the store. By default, `expire` gets it
   * @param choices the index of the option that each call of `choose` returns. Default: 0
   */
  constructor(
    entries: ReadonlyMap<string, DeclaredEntry>,
    declared: DeclaredStore['declared'] = {},
    choices: readonly number[] = [],
  ) {
    super();
    for (const [key, entry] of entries) super.set(key, entry);
    this.declared = declared;
    this.choices = choices;
  }

  expireBetween(key: string, earliestMs: number, latestMs: number): void {
    const entry = this.get(key);
    if (this.declared.expire === undefined)
      throw new Error('only the apply of an operation that declares expire may start a timer');
    if (entry === undefined || entry.version === 0)
      throw new Error(
        `set the key ${JSON.stringify(key)}, with a version above 0, before its timer`,
      );
    const isOrdered = typeof latestMs === 'number' && earliestMs >= 0 && latestMs >= earliestMs;
    if (!Number.isFinite(earliestMs) || !isOrdered) {
      const got = [earliestMs, latestMs].map((ms) => valueText(ms)).join(' and ');
      throw new Error(`expireBetween needs 0 <= earliestMs <= latestMs, but got ${got}`);
    }
    this.timers.set(key, { entry, earliestMs, latestMs });
  }

  choose<T>(options: readonly T[]): T {
    if (this.declared.chooses !== true)
      throw new Error('only the apply of an operation that declares chooses: true may choose');
    if (!Array.isArray(options) || options.length === 0)
      throw new Error(
        `choose needs at least one option, but got ${valueText(options)}; return earlier`,
      );
    return options[this.choices[this.optionCounts.push(options.length) - 1] ?? 0] as T;
  }

  /** Returns the entries as a plain map, which does not count as a use. */
  toMap(): Map<string, DeclaredEntry> {
    return new Map(Map.prototype.entries.call(this));
  }

  override get size(): number {
    this.used.add(ALL_KEYS);
    return super.size;
  }
}

const BY_KEY = ['get', 'has', 'set', 'delete', 'getOrInsert', 'getOrInsertComputed'];
for (const name of [...BY_KEY, 'clear', 'entries', 'forEach', 'keys', 'values', Symbol.iterator]) {
  const method = Reflect.get(Map.prototype, name) as (...args: unknown[]) => unknown;
  const isByKey = BY_KEY.includes(name as string);
  Reflect.set(DeclaredStore.prototype, name, function (this: DeclaredStore, ...args: unknown[]) {
    this.used.add(isByKey ? (args[0] as string) : ALL_KEYS);
    return method.apply(this, args);
  });
}

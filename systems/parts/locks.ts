/** Any number of owners may hold a `shared` lock at once. An `exclusive` lock has one owner. */
export type LockMode = 'shared' | 'exclusive';

/** A request for a lock, which is either held or waiting. */
interface Claim {
  readonly owner: string;
  readonly mode: LockMode;
  /** The function to call when the lock is granted. Undefined once the lock is held. */
  granted: (() => void) | undefined;
}

/**
 * The in-memory locks of a node. Each key has a FIFO queue of lock requests (claims), and a claim
 * is granted as soon as no earlier claim conflicts with it. The table does not prevent deadlocks.
 * To prevent them, call {@link conflicts} before {@link claim}, and decide whether to wait or to
 * abort a transaction.
 */
export class LockTable {
  private readonly claims = new Map<string, Claim[]>();

  /** Returns the other owners that `owner` would have to wait for if it requested this lock. */
  conflicts(owner: string, key: string, mode: LockMode): string[] {
    if (this.holds(owner, key, mode)) return [];
    return this.queueOf(key).flatMap((claim) =>
      conflict(claim, { owner, mode }) ? claim.owner : [],
    );
  }

  /**
   * Requests a lock. An owner that holds a shared lock may request an exclusive one.
   * @param granted called when the lock is granted, possibly before this method returns. It is
   * never called if the claim is released first
   */
  claim(owner: string, key: string, mode: LockMode, granted: () => void): void {
    if (this.holds(owner, key, mode)) return granted();
    this.claims.set(key, [...this.queueOf(key), { owner, mode, granted }]);
    this.grant(key);
  }

  /** Returns true if the owner holds the key in this mode, or exclusively. */
  holds(owner: string, key: string, mode: LockMode): boolean {
    return this.queueOf(key).some(
      (claim) =>
        claim.owner === owner &&
        claim.granted === undefined &&
        (claim.mode === mode || claim.mode === 'exclusive'),
    );
  }

  /**
   * Releases an owner's locks, cancels its waiting lock requests, and grants any requests that this
   * unblocks.
   * @param only the key to release. Default: all keys
   */
  release(owner: string, only?: string): void {
    for (const key of only === undefined ? [...this.claims.keys()] : [only]) {
      const left = this.queueOf(key).filter((claim) => claim.owner !== owner);
      if (left.length === 0) this.claims.delete(key);
      else this.claims.set(key, left);
      this.grant(key);
    }
  }

  /** Returns the locks that an owner holds. A key whose lock was upgraded appears twice. */
  heldBy(owner: string): [key: string, mode: LockMode][] {
    return [...this.claims].flatMap(([key, claims]) =>
      claims
        .filter((claim) => claim.owner === owner && claim.granted === undefined)
        .map(({ mode }): [string, LockMode] => [key, mode]),
    );
  }

  /** Returns the owner that holds the key exclusively, or an empty array if there is none. */
  writers(key: string): string[] {
    return this.queueOf(key).flatMap(({ owner, mode, granted }) =>
      mode === 'exclusive' && granted === undefined ? owner : [],
    );
  }

  /** The keys that are locked or have a waiting lock request. */
  get keys(): string[] {
    return [...this.claims.keys()];
  }

  private queueOf(key: string): readonly Claim[] {
    return this.claims.get(key) ?? [];
  }

  /**
   * Grants each waiting lock request for `key` that conflicts with no earlier request. Rereads the
   * queue after each grant, because the request's callback may change the queue.
   */
  private grant(key: string): void {
    for (;;) {
      const claims = this.queueOf(key);
      const next = claims.find(
        (claim, i) =>
          claim.granted !== undefined &&
          claims.findIndex((other) => other === claim || conflict(other, claim)) === i,
      );
      if (next === undefined) return;
      const { granted } = next;
      next.granted = undefined;
      granted!();
    }
  }
}

function conflict(a: Pick<Claim, 'owner' | 'mode'>, b: Pick<Claim, 'owner' | 'mode'>): boolean {
  return a.owner !== b.owner && (a.mode === 'exclusive' || b.mode === 'exclusive');
}

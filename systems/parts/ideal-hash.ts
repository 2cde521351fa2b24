/**
 * A hash function without collisions: two values have the same hash only if their JSON is equal.
 * Any node can compute any hash, so all nodes of a run share one instance.
 */
export class IdealHash {
  private readonly hashes = new Map<string, string>();

  /** Returns the hash of a plain JSON value. A field that is undefined counts as absent. */
  of(content: unknown): string {
    const text = JSON.stringify(content);
    let hash = this.hashes.get(text);
    if (hash === undefined) this.hashes.set(text, (hash = `#${this.hashes.size}`));
    return hash;
  }
}

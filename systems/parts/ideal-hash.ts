import { canonicalJson } from '../../sim/network/canonical-json.ts';

/**
 * A hash function without collisions: two values have the same hash only if they are equal. The
 * order of their fields does not matter. Any node can compute any hash, so all nodes of a run share
 * one instance.
 */
export class IdealHash {
  private readonly hashes = new Map<string, string>();

  /** Returns the hash of a plain JSON value. A field that is undefined counts as absent. */
  of(content: unknown): string {
    const text = canonicalJson(content);
    let hash = this.hashes.get(text);
    if (hash === undefined) this.hashes.set(text, (hash = `#${this.hashes.size}`));
    return hash;
  }

  /**
   * Returns the hash of a value if some node has computed it. Checks use this instead of {@link
   * of}, which would change the hashes that later values get.
   */
  find(content: unknown): string | undefined {
    return this.hashes.get(canonicalJson(content));
  }
}

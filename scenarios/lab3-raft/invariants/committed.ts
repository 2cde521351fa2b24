import type { Problem } from '../../../sim/index.ts';
import type { ObservedServer } from './observed-server.ts';

/** A server disagrees with the committed log after a change of either of these fields. */
const FIELDS = ['commitIndex', 'log'];

/** The committed log, combined from the commits of all servers. */
export class Committed {
  // For each log index, from 0: the hash of the log up to that index, and the term and id of the
  // first server to commit it. Three arrays use less memory than objects, which matters in long
  // runs.
  private readonly hashes: number[] = [0];
  private readonly terms: number[] = [0];
  private readonly ids: string[] = [''];

  get index(): number {
    return this.hashes.length - 1;
  }

  /** Hash of the log up to a committed index. */
  hash(index: number): number {
    return this.hashes[index] ?? 0;
  }

  /**
   * Returns the term that the first server to commit `index` was in when it did so. The entry
   * itself may be from an earlier term (§5.4.2).
   */
  term(index: number): number {
    return this.terms[index] ?? 0;
  }

  /**
   * Compares a server's log up to `upTo` with the committed log, and records new commits. Returns a
   * description of the conflict, or undefined if there is none.
   */
  disagreement(server: ObservedServer, upTo: number): Problem | undefined {
    const { hashes, terms, ids } = this;
    const { currentTerm: term, log } = server.view;
    if (upTo > log.lastIndex)
      return {
        kind: `${server.id} has committed index ${upTo}, and lacks it`,
        subject: { node: server.id, index: upTo, field: FIELDS },
        message: `${server.id} committed index ${upTo}, but its log ends at index ${log.lastIndex}`,
      };
    const known = Math.min(upTo, this.index);
    const own = server.hash(known);
    if (own !== undefined && own !== hashes[known]) {
      const { id } = server;
      if (ids[known] === id)
        return {
          kind: `${id} has given up entries that it committed, up to index ${known}`,
          subject: { node: id, index: known, field: 'log' },
          message:
            `${id} replaced entries that it had already committed, ` +
            `at or before index ${known}`,
        };
      return {
        kind: `${id} and ${ids[known]} have committed different entries up to index ${known}`,
        subject: { node: [id, ids[known]!], index: known, field: FIELDS },
        message: `${id} and ${ids[known]} committed different entries at or before index ${known}`,
      };
    }
    for (let index = hashes.length; index <= upTo; index++) {
      const hash = server.hash(index);
      if (hash === undefined)
        return {
          kind: `${server.id} has committed index ${index}, and lacks it`,
          subject: { node: server.id, index, field: FIELDS },
          message: `${server.id} committed index ${index}, but its log has no entry at that index`,
        };
      hashes.push(hash);
      terms.push(term);
      ids.push(server.id);
    }
    return undefined;
  }
}

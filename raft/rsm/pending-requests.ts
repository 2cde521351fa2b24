import type { SubmitResult } from './contract.ts';
import type { Waiting } from './rules.ts';

interface Entry {
  readonly waiting: Waiting;
  readonly done: (result: SubmitResult) => void;
}

/**
 * The requests that were started on this server and await a result, by log index. Each is completed
 * exactly once.
 */
export class PendingRequests {
  /**
   * The waiting requests by log index. An index can have several: a request's entry can be
   * overwritten by another leader, and this server can later reuse the index for a new request.
   */
  private readonly byIndex = new Map<number, Entry[]>();

  get isEmpty(): boolean {
    return this.byIndex.size === 0;
  }

  enter(waiting: Waiting, done: (result: SubmitResult) => void): void {
    const entry = { waiting, done };
    const others = this.byIndex.get(waiting.index);
    if (others === undefined) this.byIndex.set(waiting.index, [entry]);
    else others.push(entry);
  }

  /** Completes all requests that wait for `index`. */
  answerAt(index: number, answer: (waiting: Waiting) => SubmitResult): void {
    const entries = this.byIndex.get(index);
    if (entries === undefined) return;
    this.byIndex.delete(index);
    for (const { waiting, done } of entries) done(answer(waiting));
  }

  /** Completes the requests for which `answer` returns a result, and keeps the others. */
  answerWhere(answer: (waiting: Waiting) => SubmitResult | undefined): void {
    for (const [index, entries] of [...this.byIndex]) {
      const leaving: [Entry, SubmitResult][] = [];
      const staying = entries.filter((entry) => {
        const result = answer(entry.waiting);
        if (result !== undefined) leaving.push([entry, result]);
        return result === undefined;
      });
      if (staying.length > 0) this.byIndex.set(index, staying);
      else this.byIndex.delete(index);
      for (const [{ done }, result] of leaving) done(result);
    }
  }
}

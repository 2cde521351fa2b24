import type { RaftView } from '../../../raft/index.ts';

/** A summary has only this many of a log's last terms. */
const TERMS_MAX = 6;

/** Sums up a server's log by its terms. It reads only the entries that have changed. */
export class LogTerms {
  private ranges: { readonly first: number; readonly term: number | undefined }[] = [];
  private unreadFrom = 0;

  /** Notes that the entries from an index on may have changed. */
  changedFrom(index: number): void {
    this.unreadFrom = Math.min(this.unreadFrom, index);
  }

  /** Returns a text such as `[1..9:snapshot 10..12:t1 13:t3]`. */
  text(log: Pick<RaftView['log'], 'snapshotIndex' | 'lastIndex' | 'term'>): string {
    const { snapshotIndex, lastIndex } = log;
    const from = Math.max(snapshotIndex + 1, Math.min(this.unreadFrom, lastIndex + 1));
    const ranges = this.ranges.filter(({ first }) => first < from);
    for (let index = from; index <= lastIndex; index++) {
      const term = log.term(index);
      if (ranges.length === 0 || ranges.at(-1)!.term !== term) ranges.push({ first: index, term });
    }
    this.ranges = ranges;
    this.unreadFrom = lastIndex + 1;
    const terms = ranges.flatMap(({ first, term }, i) => {
      const end = ranges[i + 1]?.first ?? lastIndex + 1;
      return rangeText(Math.max(first, snapshotIndex + 1), end - 1, `t${term ?? '?'}`);
    });
    const shown = terms.length > TERMS_MAX ? ['…', ...terms.slice(-TERMS_MAX)] : terms;
    return `[${[...rangeText(1, snapshotIndex, 'snapshot'), ...shown].join(' ')}]`;
  }
}

/** Returns no text for an empty range. */
function rangeText(first: number, last: number, label: string): string[] {
  return first > last ? [] : [`${first}${last > first ? `..${last}` : ''}:${label}`];
}

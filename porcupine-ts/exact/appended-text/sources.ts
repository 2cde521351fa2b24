import { NONE } from '../blocks/blocks.ts';
import { TextFinder } from './text-finder.ts';

/** Returned instead of an operation index when there is more than one candidate. */
export const SEVERAL = -2;

/** An operation that put or appended a string. */
export interface Source {
  readonly operation: number;
  readonly text: string;
  /** Position of the operation's call in the `Timeline`. */
  readonly from: number;
  /**
   * The end of the time range in which a lookup matches this write, as a position in the
   * `Timeline`. For an append, it is the time of its return. For a put, it is the time by which
   * another put has certainly overwritten it.
   */
  readonly until: number;
}

/**
 * The operations that put or appended the same string, in call order. `latest[i]` is the largest
 * `until` among `sources[0]` to `sources[i]`, which lets a lookup stop early.
 */
interface SameText {
  readonly sources: readonly Source[];
  readonly latest: readonly number[];
}

/** Finds the operations that may have put or appended a given substring. */
export class Sources {
  readonly finder: TextFinder;
  private readonly byText: readonly SameText[];

  constructor(sources: readonly Source[]) {
    const byText = new Map<string, Source[]>();
    for (const source of sources) {
      const same = byText.get(source.text);
      if (same === undefined) byText.set(source.text, [source]);
      else same.push(source);
    }
    this.finder = new TextFinder(byText.keys());
    this.byText = this.finder.texts.map((text) => {
      const same = byText.get(text)!.sort((a, b) => a.from - b.from);
      let latest = 0;
      return { sources: same, latest: same.map(({ until }) => (latest = Math.max(latest, until))) };
    });
  }

  /** Returns the operations that wrote the string `finder.texts[text]`, in call order. */
  sourcesOf(text: number): number[] {
    return this.byText[text]!.sources.map(({ operation }) => operation);
  }

  /**
   * Returns the operation that wrote the string `finder.texts[text]`, or {@link SEVERAL} if more
   * than one operation did.
   */
  single(text: number): number {
    const { sources } = this.byText[text]!;
    return sources.length === 1 ? sources[0]!.operation : SEVERAL;
  }

  /**
   * Returns the only operation that wrote the string, overlaps the time from `start` to `end`, and
   * is not `taken`. Returns {@link NONE} or {@link SEVERAL} if there is not exactly one.
   */
  within(text: number, start: number, end: number, taken: (operation: number) => boolean): number {
    const { sources, latest } = this.byText[text]!;
    let low = 0;
    let high = sources.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (sources[middle]!.from < end) low = middle + 1;
      else high = middle;
    }
    let found = NONE;
    for (let nth = low - 1; nth >= 0 && latest[nth]! > start; nth--) {
      const { operation, until } = sources[nth]!;
      if (until < start || taken(operation)) continue;
      if (found !== NONE) return SEVERAL;
      found = operation;
    }
    return found;
  }
}

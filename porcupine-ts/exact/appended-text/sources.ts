import { NONE } from '../blocks/blocks.ts';
import { TextFinder } from './text-finder.ts';

/** Returned instead of an operation index when more than one write may have produced a string. */
export const SEVERAL = -2;

/** An operation that put or appended a string. */
export interface Source {
  readonly operation: number;
  readonly text: string;
  /**
   * The time at which the write was called, as an index into the time-ordered list of all calls and
   * returns.
   */
  readonly from: number;
  /**
   * The last time at which this write can explain an observed string, as an index into the
   * time-ordered list of all calls and returns. For an append, this is the time of its return. For
   * a put, it is the time by which another put has certainly overwritten the value.
   */
  readonly until: number;
}

/**
 * The operations that put or appended the same string, in call order. Each write can explain a read
 * only up to a certain time (`Source.until`). `latest[i]` is the maximum of those times over
 * `sources[0]` to `sources[i]`, which lets a lookup stop early.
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
    const byText = Map.groupBy(sources, ({ text }) => text);
    this.finder = new TextFinder(byText.keys());
    this.byText = this.finder.texts.map((text) => {
      const same = byText.get(text)!.sort((a, b) => a.from - b.from);
      let latest = 0;
      return { sources: same, latest: same.map(({ until }) => (latest = Math.max(latest, until))) };
    });
  }

  /**
   * Returns the operations that wrote a string, in call order. The parameter `text` is the index of
   * that string in `finder.texts`.
   */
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
   * Finds the operation that wrote the string `finder.texts[text]` within the time range from
   * `start` to `end`, ignoring operations for which `taken` returns true. Returns {@link NONE} if
   * there is no such operation, and {@link SEVERAL} if there is more than one.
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

import type { Application } from '../contract.ts';
import { textLinesOf } from './lines.ts';

/**
 * The sorted keys that divide the key space among the reduce tasks (§5.3). A key that sorts before
 * boundary i goes to reduce task i or to an earlier one.
 */
type Boundaries = readonly string[];

/**
 * Distributed sort: concatenating the outputs gives all distinct lines in order. Lines are
 * partitioned by range, with ranges taken from a sample so that reduce tasks have similar sizes.
 * @param sample some of the input lines
 */
export function sort(sample: readonly string[]): Application {
  const sorted = [...sample].toSorted();
  const boundaries = new Map<number, Boundaries>();
  const rangesOf = (reduces: number): Boundaries => {
    const known = boundaries.get(reduces);
    if (known !== undefined) return known;
    const ranges = Array.from({ length: reduces - 1 }, (_, i) => {
      return sorted[Math.floor(((i + 1) * sorted.length) / reduces)] ?? '';
    });
    boundaries.set(reduces, ranges);
    return ranges;
  };
  return {
    map: (_file, content) =>
      textLinesOf(content)
        .filter((line) => line !== '')
        .map((key) => ({ key, value: '' })),
    // Output each distinct line once, with its count.
    reduce: (_key, values) => String(values.length),
    partition(key, reduces) {
      const ranges = rangesOf(reduces);
      let [from, to] = [0, ranges.length];
      while (from < to) {
        const middle = (from + to) >> 1;
        if (key < ranges[middle]!) to = middle;
        else from = middle + 1;
      }
      return from;
    },
  };
}

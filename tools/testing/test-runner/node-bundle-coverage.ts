/**
 * Translates V8's coverage of a bundle to the code that Vite generates for one of the bundle's
 * sources. Both have a source map, so each position gets the count of the same original position.
 */
import type { Profiler } from 'node:inspector';
import { resolve } from 'node:path';
import { decodedMappings, TraceMap } from '@jridgewell/trace-mapping';
import type { BundleScript } from '../../../framework/nodejs/load/bundle-script.ts';

type Range = Profiler.CoverageRange;

/** The innermost range of a bundle that contains each column, for each line of a source file. */
export type SourceCounts = Map<number, Map<number, Range>>;

/** A position of generated code, with the original position that it comes from. */
interface Mapping {
  readonly offset: number;
  readonly source: number;
  readonly line: number;
  readonly column: number;
}

const NEVER_RUN: Range = { startOffset: 0, endOffset: Infinity, count: 0 };

const sizeOf = ({ startOffset, endOffset }: Range): number => endOffset - startOffset;

/** Returns the counts of a script's source files, by their absolute paths. */
export function countsBySource(
  { source: code, bundle }: BundleScript,
  functions: readonly Profiler.FunctionCoverage[],
): Map<string, SourceCounts> {
  const map = new TraceMap(bundle.map);
  const files = map.sources.map((name) => resolve(bundle.folder, decodeURIComponent(name ?? '')));
  const ranges = functions
    .flatMap((one) => one.ranges)
    .toSorted((a, b) => a.startOffset - b.startOffset || b.endOffset - a.endOffset);
  const counts = new Map<string, SourceCounts>();
  const open = [NEVER_RUN];
  let next = 0;
  for (const { offset, source, line, column } of mappingsOf(code, map)) {
    while (next < ranges.length && ranges[next]!.startOffset <= offset) open.push(ranges[next++]!);
    while (open.at(-1)!.endOffset <= offset) open.pop();
    const lines: SourceCounts = counts.get(files[source]!) ?? new Map();
    const columns = lines.get(line) ?? new Map<number, Range>();
    counts.set(files[source]!, lines.set(line, columns));
    // The bundler wraps a function in a call that has the same original position.
    if (sizeOf(open.at(-1)!) <= sizeOf(columns.get(column) ?? NEVER_RUN))
      columns.set(column, open.at(-1)!);
  }
  return counts;
}

/**
 * Returns the coverage of a source file's generated code, as adjacent ranges. Code that the bundler
 * has left out, because nothing refers to it, has the count 0.
 * @param all the counts of the file in each script that contains it
 */
export function rangesOf(code: string, map: string, all: readonly SourceCounts[]): Range[] {
  const mappings = mappingsOf(code, new TraceMap(map));
  // Vite does not map the bracket with which an arrow function or an operand starts.
  const starts = mappings.map(({ offset }, i) => {
    const before = code.slice(mappings[i - 1]?.offset ?? offset, offset);
    const opening = /(?<=[^\w$)\]])(async )?[([].*$/.exec(before);
    return offset - (opening?.[0].length ?? 0);
  });
  return mappings
    .map(({ line, column }, i) => ({
      startOffset: starts[i]!,
      endOffset: starts[i + 1] ?? code.length,
      count: all.reduce((sum, counts) => sum + countAt(counts.get(line), column), 0),
    }))
    .filter((range) => sizeOf(range) > 0);
}

/** Returns the count of the last known column up to `column`, or else of the line's first. */
function countAt(columns: ReadonlyMap<number, Range> | undefined, column: number): number {
  if (columns === undefined) return 0;
  const known = [...columns.keys()].toSorted((a, b) => a - b);
  return columns.get(known.findLast((one) => one <= column) ?? known[0]!)!.count;
}

/** Returns the mappings in the order of their offsets. */
function mappingsOf(code: string, map: TraceMap): Mapping[] {
  const segments = decodedMappings(map);
  let end = 0;
  return code.split('\n').flatMap((text, index) => {
    const start = end;
    end += text.length + 1;
    return (segments[index] ?? []).flatMap(([at, source, line = 0, column = 0]) => {
      // If a bundle is split into two scripts, each has empty lines in place of the other's code.
      if (source === undefined || at >= text.length) return [];
      // The bundler maps the space before a statement, which V8 counts with the code before it.
      return { offset: start + at + (text[at] === ' ' ? 1 : 0), source, line, column };
    });
  });
}

import { resolve } from 'node:path';
import { originalPositionFor, TraceMap } from '@jridgewell/trace-mapping';
import type { SourcePlace } from '../runtime/call-sites.ts';

/** Maps a 1-based position in a bundle to its source. */
export type SourceLocator = (line: number, column: number) => SourcePlace | undefined;

/** @param folder the folder that the source map's paths are relative to */
export function sourceLocator(map: string, folder: string): SourceLocator {
  let traced: TraceMap | undefined;
  return (line, column) => {
    traced ??= new TraceMap(map);
    const at = originalPositionFor(traced, { line: Math.max(line, 1), column: column - 1 });
    if (at.source === null) return undefined;
    return {
      file: resolve(folder, decodeURIComponent(at.source)),
      line: at.line,
      column: at.column + 1,
    };
  };
}

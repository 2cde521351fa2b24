import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

interface SourceMap {
  readonly sources: readonly string[];
  readonly sourcesContent?: readonly (string | null)[];
}

/**
 * Returns the comment that shows a debugger the source files of a bundle. Append it to the script.
 * The bundle exists only in memory, so the map is inline and names each file by its absolute URL.
 * @param map the bundle's source map, as JSON
 * @param folder the folder that the map's paths are relative to
 * @param ownFiles the sources to step through. Default: all
 */
export function sourceMapComment(
  map: string,
  folder: string,
  ownFiles?: readonly string[],
): string {
  const parsed = JSON.parse(map) as SourceMap;
  const files = parsed.sources.map((source) => resolve(folder, decodeURIComponent(source)));
  const json = JSON.stringify({
    ...parsed,
    sources: files.map((file) => pathToFileURL(file).href),
    sourcesContent: parsed.sourcesContent ?? files.map(ownText),
    ignoreList:
      ownFiles && parsed.sources.flatMap((source, i) => (ownFiles.includes(source) ? [] : [i])),
  });
  const data = Buffer.from(json).toString('base64');
  // In one literal, Vite would take this comment for the source map of this file.
  return ['\n//#', `sourceMappingURL=data:application/json;base64,${data}`].join(' ');
}

/** Returns the text of a user's file, or null to let the debugger load the file on demand. */
function ownText(file: string): string | null {
  if (file.includes('node_modules')) return null;
  try {
    return readFileSync(file, 'utf8');
  } catch {
    // The bundler also lists generated modules, which have no file.
    return null;
  }
}

/** Groups steps by source line, and gives each line the user's own text. */
import { groupBy } from '../../harness/group-by.ts';
import type { CodeLine } from '../../harness/record/explanation.ts';
import type { Recording, Site, SourceFile, Step } from '../../harness/record/recording.ts';

/** Returns a string that is equal for the sites of one line. */
export function placeOf({ file, line }: Site): string {
  return `${file}:${line}`;
}

/** Returns all lines that the steps ran, in the order of their first step. */
export function codeLines(recording: Recording, steps: readonly Step[]): CodeLine[] {
  const byPlace = groupBy(steps, ([site]) => placeOf(recording.sites[site]!));
  return [...byPlace.values()].map((own) => codeLine(recording, own));
}

/** @param steps the steps of one line. If a site ran more than once, its last values are kept */
function codeLine({ files, sites }: Recording, steps: readonly Step[]): CodeLine {
  const bySite = [...groupBy(steps, ([site]) => site).values()];
  const results = bySite.map((own) => {
    const [number, ...values] = own.at(-1)!;
    return { site: sites[number]!, values };
  });
  const { file, line, within } = results[0]!.site;
  const times = Math.max(...bySite.map(({ length }) => length));
  const text = sourceLines(files[file]!)[line - 1]?.trim() ?? '';
  // If the statement continues on the next line, the text of a site is more complete.
  const [longest] = results.map(({ site }) => site.text).toSorted((a, b) => b.length - a.length);
  const isPartial = longest!.length > text.length && !/[;{}]$/.test(text);
  const { path } = files[file]!;
  return { path, line, within, text: isPartial ? longest! : text, results, times };
}

const lineCache = new WeakMap<SourceFile, string[]>();

export function sourceLines(file: SourceFile): readonly string[] {
  if (!lineCache.has(file)) lineCache.set(file, file.text.replace(/^\uFEFF/, '').split(/\r\n?|\n/));
  return lineCache.get(file)!;
}

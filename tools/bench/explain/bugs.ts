/** The format of the bugs that the `causes` benchmark plants. */

/**
 * Replaces the first occurrence of a string. The faulty line is the first line of the replacement.
 * If the replacement is empty, the lines above and below the missing statement count.
 */
type Edit = readonly [find: string, replacement: string];

/** A bug, with a run that fails because of it. Code with two bugs has two edits. */
export type Bug = readonly [name: string, scenario: string, seed: number, ...edits: Edit[]];

/** Correct code, and the bugs to plant in one of its files. */
export interface Program {
  readonly group: string;
  /** The folder to copy, relative to the package. Commands run in the copy. */
  readonly folder: string;
  readonly file: string;
  /** Further arguments for `faultlab run`. */
  readonly options: readonly string[];
  readonly bugs: readonly Bug[];
}

/** Returns the source with a bug, and the numbers of its faulty lines. */
export function plant(
  source: string,
  [name, , , ...edits]: Bug,
): { text: string; lines: number[] } {
  let text = source;
  const lines = edits.flatMap(([find, replacement]) => {
    if (!text.includes(find)) throw new Error(`the bug "${name}" no longer matches its file`);
    const line = text.slice(0, text.indexOf(find)).split('\n').length;
    text = text.replace(find, () => replacement);
    return replacement === '' ? [line - 1, line + 1] : [line];
  });
  return { text, lines };
}

/** Names the files that define the built-in bugs, by their path from the package's root. */
import type { KnownBug } from '../definitions/define/known-bug.ts';
import type { Pack } from './pack.ts';

/** Joins the bugs of several files of one folder. Each key is a file's name without `.ts`. */
export function bugsOfFiles<Bug>(
  folder: string,
  files: Readonly<Record<string, readonly Bug[]>>,
): (Bug & Pick<KnownBug, 'file'>)[] {
  return Object.entries(files).flatMap(([name, bugs]) =>
    bugs.map((bug) => ({ ...bug, file: `${folder}/${name}.ts` })),
  );
}

/** Returns the file of a bug of a built-in pack. */
export function bugFileOf(pack: Pack, bug: KnownBug): string | undefined {
  return bug.file ?? pack.file?.replace(/[^/]+$/, 'bugs.ts');
}

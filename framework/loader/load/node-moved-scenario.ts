/** Finds the file of a saved plan's scenario after that file was renamed, moved or split. */
import { readdirSync, readFileSync, type Dirent } from 'node:fs';
import { join } from 'node:path';

/** Folders that contain copies of a project's sources, or the sources of other projects. */
const SKIPPED_FOLDER = /^(\..*|node_modules|dist|build|out|coverage)$/;

/** Limits the search, because a plan may be stored in a home folder. */
const MAX_ENTRIES = 20_000;

export const isTestFile = (file: string): boolean => /\.(test|spec)\.\w+$/.test(file);

/**
 * Returns true if a file's text defines a scenario with this name. The file is not evaluated, so a
 * computed name is not recognized.
 */
export function definesScenario(file: string, name: string): boolean {
  try {
    const text = readFileSync(file, 'utf8');
    const names = Array.from(
      text.matchAll(/\bname['"]?\s*:\s*(['"`])(.*?)\1/g),
      (found) => found[2],
    );
    return text.includes('defineScenario') && names.includes(name);
  } catch {
    return false;
  }
}

/** Returns the source files in a project for which {@link definesScenario} is true. */
export function filesDefining(name: string, project: string): string[] {
  const folders = [project];
  const found: string[] = [];
  let entries = 0;
  for (const folder of folders) {
    for (const entry of entriesOf(folder)) {
      if (++entries > MAX_ENTRIES) return found.toSorted();
      const path = join(folder, entry.name);
      if (entry.isDirectory() && !SKIPPED_FOLDER.test(entry.name)) folders.push(path);
      if (entry.isFile() && /\.[cm]?[jt]s$/.test(path) && definesScenario(path, name))
        found.push(path);
    }
  }
  return found.toSorted();
}

function entriesOf(folder: string): Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}

import { isAbsolute, posix, relative, sep } from 'node:path';
import { currentProcess, isSimulating } from './current.ts';

/** The folder in which a program finds its own code. */
export const APP_FOLDER = '/app';

/** The simulated paths, by root and real file. A program asks for hundreds each time it starts. */
const known = new Map<string, Map<string, string>>();

/** Returns the path under which the current process sees a real file. */
export function simulatedPathOf(file: string): string {
  const root = isSimulating() ? currentProcess().launch?.root : undefined;
  if (root === undefined) return file;
  const paths = known.getOrInsertComputed(root, () => new Map());
  if (!paths.has(file)) {
    const inside = relative(root, file);
    const isOutside = inside.startsWith('..') || isAbsolute(inside);
    paths.set(file, isOutside ? file : posix.join(APP_FOLDER, ...inside.split(sep)));
  }
  return paths.get(file)!;
}

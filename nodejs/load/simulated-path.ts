import { isAbsolute, posix, relative, sep } from 'node:path';
import { APP_FOLDER } from '../disk/file-system.ts';
import { currentProcess, isSimulating } from '../runtime/current.ts';

/** Returns the path under which the current process sees a real file. */
export function simulatedPathOf(file: string): string {
  const root = isSimulating() ? currentProcess().launch?.root : undefined;
  const inside = root === undefined ? '..' : relative(root, file);
  const isOutside = inside.startsWith('..') || isAbsolute(inside);
  return isOutside ? file : posix.join(APP_FOLDER, ...inside.split(sep));
}

import * as fs from 'node:fs';
import { dirname, join } from 'node:path';

/**
 * Copies a file or a folder, and replaces existing files. Links inside a folder stay links.
 * Use this instead of `cpSync`, which fails or crashes on Windows if a path is not ASCII.
 * @param filter returns false for a file or folder to leave out
 */
export function copyPath(from: string, to: string, filter?: (path: string) => boolean): void {
  if (!fs.statSync(from).isDirectory()) {
    fs.mkdirSync(dirname(to), { recursive: true });
    fs.rmSync(to, { force: true });
    return fs.copyFileSync(from, to);
  }
  fs.mkdirSync(to, { recursive: true });
  for (const entry of fs.readdirSync(from, { withFileTypes: true })) {
    const [source, target] = [join(from, entry.name), join(to, entry.name)];
    if (filter?.(source) === false) continue;
    if (entry.isSymbolicLink()) fs.symlinkSync(fs.readlinkSync(source), target);
    else copyPath(source, target, filter);
  }
}

/** Adapts a saved report to its reader, a student who has none of the instructor's folders. */
import { existsSync, realpathSync } from 'node:fs';
import { basename, join, relative, resolve, sep } from 'node:path';
import { isFolder } from '../../../../harness/user-code/node-source-folder.ts';
import { quoted } from '../../../../report/shell-word.ts';
import type { GradeJob } from '../job.ts';
import { keptFolder } from './kept.ts';

/** Makes a report's commands and paths work in the student's folder, and drops the saved runs. */
export function forStudent(
  text: string,
  { name, file, tests }: Pick<GradeJob, 'name' | 'file' | 'tests'>,
): string {
  const kept = keptFolder(name) + sep;
  const unpacked = join(kept, 'code');
  const root = file.startsWith(kept) ? unpacked : name;
  const own = quoted(relative(root, file) || (isFolder(file) ? '.' : basename(file)));
  const adapt = (line: string): string =>
    (tests === undefined ? line : line.replace(` --tests ${quoted(tests)}`, ''))
      .replace(`--impl ${quoted(file)}`, () => `--impl ${own}`)
      .replace(`faultlab test ${quoted(file)}`, () => `faultlab test ${own}`);
  let report = text
    .split('\n')
    .map((line) => (line.includes('npx faultlab ') ? adapt(line) : line))
    .join('\n');
  report = shortenPaths(report, unpacked, basename(name));
  report = shortenPaths(report, name);
  if (tests !== undefined) report = shortenPaths(report, tests);
  return report
    .split('\n')
    .filter((line) => !line.includes(kept))
    .join('\n');
}

/** Makes the paths below `root` relative to it, and replaces `root` itself with `label`. */
function shortenPaths(text: string, root: string, label = basename(resolve(root))): string {
  const absolute = existsSync(root) ? [resolve(root), realpathSync(root)] : [resolve(root)];
  const spellings = [root, ...absolute, ...absolute.map((path) => relative('.', path))]
    .map((path) => path.replace(/\/+$/, ''))
    .filter((path) => path !== '' && path !== '.')
    // A long line may have been wrapped at a space in the path.
    .map((path) => path.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&').replaceAll(' ', '\\s+'));
  const mention = new RegExp(
    `(?<![^\\s('"])(?:${spellings.join('|')})(?:/([^\\s:#,)'"]*)|(?![^\\s:,)'"]))`,
    'g',
  );
  return text.replaceAll(mention, (path, below: string | undefined) => {
    if (!below) return label;
    // If the submission is called `raft`, the scenario `raft/chaos` only looks like a path.
    return relative('.', root).includes(sep) || existsSync(join(root, below)) ? below : path;
  });
}

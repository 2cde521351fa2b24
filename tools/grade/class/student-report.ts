/** Adapts a saved report to its reader, a student who has none of the instructor's folders. */
import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { isGoModule } from '../../go/wasm/node-loader.ts';
import { isFolder } from '../../../framework/loader/user-code/node-source-folder.ts';
import { quoted } from '../../../framework/report/shell-word.ts';
import type { GradeJob } from '../solution/job.ts';
import { keptFolder } from './kept.ts';
import { unwrapped } from './solution.ts';

/** The line width of a student's report. */
export const REPORT_WIDTH = 100;

/** Makes a report's commands and paths work in the student's folder, and drops the saved runs. */
export function forStudent(
  text: string,
  { name, file, tests }: Pick<GradeJob, 'name' | 'file' | 'tests'>,
): string {
  const kept = keptFolder(name) + sep;
  const unpacked = join(kept, 'code');
  const root = studentFolder(file.startsWith(kept) ? unpacked : name, file);
  const own = quoted(relative(root, file) || (isFolder(file) ? '.' : basename(file)));
  const adapt = (line: string): string =>
    (tests === undefined ? line : line.replace(` --tests ${quoted(tests)}`, ''))
      .replace(`--impl ${quoted(file)}`, () => `--impl ${own}`)
      .replace(`faultlab test ${quoted(file)}`, () => `faultlab test ${own}`);
  let report = text
    .split('\n')
    .map((line) => (line.includes('npx faultlab ') ? adapt(line) : line))
    .join('\n');
  if (root !== unpacked && root !== name) report = shortenPaths(report, root);
  report = shortenPaths(report, unpacked, basename(name));
  report = shortenPaths(report, name);
  if (tests !== undefined) report = shortenPaths(report, tests);
  return report
    .split('\n')
    .filter((line) => !line.includes(kept))
    .join('\n');
}

/** Returns the folder of a submission in which its student runs commands. */
function studentFolder(submission: string, solution: string): string {
  if (solution === submission || !isFolder(submission)) return submission;
  for (
    let path = solution;
    relative(submission, path) !== '' && path !== dirname(path);
    path = dirname(path)
  ) {
    const isCourse = isFolder(path) && isGoModule(path) && basename(path) !== 'src';
    if (isCourse || existsSync(join(path, 'package.json'))) return path;
  }
  const inner = unwrapped(submission);
  return relative(inner, solution).startsWith('..') ? submission : inner;
}

/** Makes the paths below `root` relative to it, and replaces `root` itself with `label`. */
function shortenPaths(text: string, root: string, label = basename(resolve(root))): string {
  const absolute = existsSync(root) ? [resolve(root), realpathSync(root)] : [resolve(root)];
  const spellings = [root, ...absolute, ...absolute.map((path) => relative('.', path))]
    .map((path) => path.replace(/\/+$/, ''))
    .filter((path) => path !== '' && path !== '.')
    // A long line may have been wrapped at a space in the path.
    .map((path) => path.split(' ').map(RegExp.escape).join('\\s+'));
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

/** Runs the project's own TypeScript compiler, because bundling does not check types. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import pc from 'picocolors';
import { isFolder } from '../../../../../framework/loader/user-code/node-source-folder.ts';
import { clean } from '../../../../../framework/report/fold.ts';
import { counted, wrap } from '../../../../../framework/report/text/run.ts';

const MAX_SHOWN = 2;
const MAX_LINES_PER_ERROR = 2;

/** Matches the first line of one of the compiler's errors. */
const ERROR = /^(?:(\S.*?)\((\d+),\d+\): )?error TS\d+: (.*)/gm;

/**
 * Returns the type errors of the project that contains a solution. Returns none if the solution's
 * folder has no tsconfig.json, or TypeScript is not installed in it.
 */
export async function typeErrors(solution: string, signal: AbortSignal): Promise<string[]> {
  const folder = resolve(isFolder(solution) ? solution : dirname(solution));
  const compiler = join(folder, 'node_modules/typescript/bin/tsc');
  if (!existsSync(compiler) || !existsSync(join(folder, 'tsconfig.json'))) return [];
  const args = [compiler, '--project', folder, '--noEmit', '--pretty', 'false'];
  const output = await new Promise<string>((done) => {
    // The compiler exits with an error code whenever it has something to report.
    execFile(process.execPath, args, { signal }, (_error, stdout) => done(stdout));
  });
  return [...output.matchAll(ERROR)].map(([, file, line, message]) =>
    file === undefined ? message! : `${file}:${line}  ${message}`,
  );
}

/** Formats the first few type errors, followed by an empty line. */
export function typeErrorLines(errors: readonly string[], width: number): string[] {
  if (errors.length === 0) return [];
  const shown = errors
    .slice(0, MAX_SHOWN)
    .flatMap((error) => wrap(clean(error), '   ', width).slice(0, MAX_LINES_PER_ERROR));
  const heading = pc.red(pc.bold(counted(errors.length, 'type error')));
  return [`${heading}  ${pc.dim('npx tsc prints the details')}`, ...shown, ''];
}

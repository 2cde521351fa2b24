/**
 * Keeps an output from replacing a file that a student has submitted. The grade of a class, or for
 * Gradescope, starts to write its outputs before it knows which files the submissions import.
 */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { existingOutputs } from '../../../framework/common/node-outputs.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { isFolder, isSourceFile } from '../../../framework/loader/user-code/node-source-folder.ts';

/** Match an empty file, a table of grades, a JUnit file, a page and Gradescope's results. */
const EARLIER_OUTPUTS = [
  /^$/,
  /^\uFEFF?file,code,score,/,
  /^<\?xml .*\n<testsuites>/,
  /^<!doctype html>/,
  /^\{(?=.*"output")(?=.*"tests")/s,
];

/** @throws UsageError if an output is a file in a submission's folder, and not an earlier output */
export function rejectSubmittedOutputs(submissions: readonly string[]): void {
  for (const [path, { option, file }] of existingOutputs()) {
    const owner = submissions.find((name) => isInFolderOf(name, path));
    if (owner === undefined) continue;
    const text = readFileSync(path, 'utf8');
    if (EARLIER_OUTPUTS.some((output) => output.test(text))) continue;
    throw new UsageError(
      `${option}: ${file} may be a part of the submission ${owner}, and would be replaced; ` +
        'choose another name, or remove that file',
    );
  }
}

/** A source file may import its neighbours, but an archive is unpacked elsewhere. */
function isInFolderOf(submission: string, path: string): boolean {
  if (!existsSync(submission)) return false;
  const real = realpathSync.native(submission);
  const folder = isFolder(real) ? real : isSourceFile(real) ? dirname(real) : undefined;
  return folder !== undefined && path.startsWith(join(folder, sep));
}

/** Adds the explanation of a saved failure to the error of a test. */
import { spawnSync } from 'node:child_process';
import type { Plan } from '../../../framework/definitions/define/plan.ts';
import { packageFile } from '../../../framework/common/node-package-file.ts';
import { runningBuild } from '../../../framework/common/node-clone.ts';
import { UNASKED } from '../../../framework/harness/job/shown-code.ts';

/** Returns true if a plan runs code of which a report can show an excerpt. */
export function hasShownCode({ code }: Plan): boolean {
  const isLabOfClone = runningBuild() !== undefined && code?.specimen === undefined;
  return isLabOfClone || (code?.impl ?? code?.scenarioFile ?? code?.packs) !== undefined;
}

/**
 * Returns the timeline and the excerpt of a saved failure. The command computes them, because the
 * test runner has loaded the code without instrumentation.
 */
export function explanationOfFile(file: string): string[] {
  const args = [packageFile('cli/faultlab.js'), 'replay', file, '--explain'];
  const env = { ...process.env, NODE_OPTIONS: '', [UNASKED]: '1' };
  // The command limits the CPU time of the code itself, so it needs no limit of wall time.
  const options = { encoding: 'utf8', env } as const;
  const { stdout, stderr, error } = spawnSync(process.execPath, args, options);
  if (error === undefined && stdout.trim() !== '') return stdout.trimEnd().split('\n');
  const why = error?.message ?? stderr.trim().split('\n')[0]!;
  return why === '' ? [] : [`   The code is not shown: ${why}`];
}

import { spawnSync } from 'node:child_process';
import type { Plan } from '../harness/define/plan.ts';
import { packageFile } from '../harness/files/node-package-file.ts';

/** The explanation is given up after this long, in ms. */
const TIMEOUT_MS = 60_000;

/**
 * Returns the explanation of a saved failure, or '' if none of the user's code ran. The command
 * computes it, because the test runner has loaded that code without instrumentation.
 */
export function explanationOfFile(file: string, { code }: Plan): string {
  if ((code?.impl ?? code?.scenarioFile ?? code?.packs) === undefined) return '';
  const args = [packageFile('cli/faultlab.js'), 'replay', file, '--explain'];
  const env = { ...process.env, NODE_OPTIONS: '' };
  const options = { encoding: 'utf8', env, timeout: TIMEOUT_MS } as const;
  const { stdout, stderr, error } = spawnSync(process.execPath, args, options);
  if (error === undefined && stdout.trim() !== '') return `\n\n${stdout.trimEnd()}`;
  const why = error?.message ?? stderr.trim().split('\n')[0]!;
  return why === '' ? '' : `\n   No explanation: ${why}`;
}

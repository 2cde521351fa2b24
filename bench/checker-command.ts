import { spawnSync } from 'node:child_process';
import { closeSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { versionedKvHistory, type WorkloadOptions } from './checker-workloads.ts';
import { withTempFolder } from './measure.ts';
import { peakMb } from './peak.ts';

/** The resource usage of a whole process. */
export interface CommandCost {
  /** CPU time of all threads, in s. */
  readonly cpuS: number;
  /** Peak resident memory, in MB. */
  readonly peakMb: number;
}

const CHILD_FLAG = '--measured';
const COMMAND = new URL('../cli/main.js', import.meta.url).href;

/** Measures a complete `faultlab check` process on a generated history. */
export function measureCheckCommand(options: WorkloadOptions): Promise<CommandCost> {
  return withTempFolder((folder) => {
    const file = join(folder, 'history.jsonl');
    writeHistory(file, options);
    return measureCommand(['check', file], folder, [0]);
  });
}

/**
 * Measures a complete `faultlab` process, which must end with one of the given exit codes.
 * @param command the URL of the command's main module. Default: this version's
 */
export function measureCommand(
  args: readonly string[],
  cwd: string,
  exitCodes: readonly number[],
  command: string = COMMAND,
): CommandCost {
  const script = fileURLToPath(import.meta.url);
  const child = spawnSync(process.execPath, [script, CHILD_FLAG, command, ...args], {
    cwd,
    encoding: 'utf8',
  });
  if (!exitCodes.includes(child.status ?? -1))
    throw new Error(
      `faultlab ${args[0]} exited with code ${child.status}:\n${child.stdout}${child.stderr}`,
    );
  return JSON.parse(child.stderr.split('\n').at(-1)!) as CommandCost;
}

function writeHistory(file: string, options: WorkloadOptions): void {
  const descriptor = openSync(file, 'w');
  for (const [id, operation] of versionedKvHistory(options).entries()) {
    const { clientId: client, call: invoked, return: completed, input, output } = operation;
    const line = { id, client, invoked, completed, status: 'ok', input, output };
    writeSync(descriptor, `${JSON.stringify(line)}\n`);
  }
  closeSync(descriptor);
}

// In the child process, run the command and report the resource usage on stderr when it exits.
if (process.argv[2] === CHILD_FLAG) {
  process.on('exit', () => {
    const { user, system } = process.cpuUsage();
    const cost: CommandCost = { cpuS: (user + system) / 1e6, peakMb: peakMb() };
    process.stderr.write(JSON.stringify(cost));
  });
  const [, command] = process.argv.splice(2, 2);
  await import(command!);
}

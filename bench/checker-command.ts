import { spawnSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { versionedKvHistory, type WorkloadOptions } from './checker-workloads.ts';
import { peakMb } from './peak.ts';

/** The resource usage of a whole process. */
export interface CommandCost {
  /** CPU time of all threads, in s. */
  readonly cpuS: number;
  /** Peak resident memory, in MB. */
  readonly peakMb: number;
}

const CHILD_FLAG = '--check';
const COMMAND = new URL('../cli/main.js', import.meta.url).href;

/** Measures a complete `faultlab check` process on a generated history. */
export function costOfCommand(options: WorkloadOptions): CommandCost {
  const folder = mkdtempSync(join(tmpdir(), 'faultlab-bench-'));
  try {
    const file = join(folder, 'history.jsonl');
    write(file, options);
    const script = fileURLToPath(import.meta.url);
    const child = spawnSync(process.execPath, [script, CHILD_FLAG, file], { encoding: 'utf8' });
    if (child.status !== 0) throw new Error(`check failed: ${child.stdout}${child.stderr}`);
    return JSON.parse(child.stderr) as CommandCost;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function write(file: string, options: WorkloadOptions): void {
  const opened = openSync(file, 'w');
  for (const [id, operation] of versionedKvHistory(options).entries()) {
    const { clientId: client, call: invoked, return: completed, input, output } = operation;
    const line = { id, client, invoked, completed, status: 'ok', input, output };
    writeSync(opened, `${JSON.stringify(line)}\n`);
  }
  closeSync(opened);
}

const [, , flag, file] = process.argv;
if (flag === CHILD_FLAG) {
  process.on('exit', () => {
    const { user, system } = process.cpuUsage();
    const cost: CommandCost = { cpuS: (user + system) / 1e6, peakMb: peakMb() };
    process.stderr.write(JSON.stringify(cost));
  });
  process.argv.splice(2, 2, 'check', file!);
  await import(COMMAND);
}

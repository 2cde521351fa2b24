import { closeSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { versionedKvHistory, type WorkloadOptions } from './checker-workloads.ts';
import { measureCommand, type CommandCost } from './command.ts';
import { withTempFolder } from './measure.ts';

/** Measures a complete `faultlab check` process on a generated history. */
export function measureCheckCommand(options: WorkloadOptions): Promise<CommandCost> {
  return withTempFolder((folder) => {
    const file = join(folder, 'history.jsonl');
    writeHistory(file, options);
    return measureCommand(['check', file], folder, 1);
  });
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

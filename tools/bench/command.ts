/** Measures a whole process of the `faultlab` command, including its start. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { cpuNs, median } from './measure.ts';
import { peakMb } from './peak.ts';

/** The resource usage of a whole process. */
export interface CommandCost {
  /** CPU time of all threads, in s. */
  readonly cpuS: number;
  /** Peak resident memory, in MB. */
  readonly peakMb: number;
}

const CHILD_FLAG = '--measured';
const COMMAND = new URL('../../cli/main.js', import.meta.url).href;

/** Returns the median cost of several runs of a command, which must succeed. */
export function measureCommand(
  args: readonly string[],
  cwd: string,
  rounds: number = 3,
): CommandCost {
  const costs = Array.from({ length: rounds }, () => measureOnce(args, cwd));
  return {
    cpuS: median(costs.map((cost) => cost.cpuS)),
    peakMb: median(costs.map((cost) => cost.peakMb)),
  };
}

function measureOnce(args: readonly string[], cwd: string): CommandCost {
  const script = fileURLToPath(import.meta.url);
  const child = spawnSync(process.execPath, [script, CHILD_FLAG, ...args], {
    cwd,
    encoding: 'utf8',
  });
  if (child.status !== 0)
    throw new Error(
      `faultlab ${args[0]} exited with code ${child.status}:\n${child.stdout}${child.stderr}`,
    );
  return JSON.parse(child.stderr.split('\n').at(-1)!) as CommandCost;
}

// In the child process, run the command and report the resource usage on stderr when it exits.
if (process.argv[2] === CHILD_FLAG) {
  process.on('exit', () => {
    const cost: CommandCost = { cpuS: cpuNs() / 1e9, peakMb: peakMb() };
    process.stderr.write(JSON.stringify(cost));
  });
  process.argv.splice(2, 1);
  await import(COMMAND);
}

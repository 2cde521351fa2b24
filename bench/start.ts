/** Compares the cost of starting Faultlab with another version's. */
import { execFileSync } from 'node:child_process';
import { packageFile } from '../harness/files/node-package-file.ts';
import { medianBy } from './measure.ts';
import type { Table } from './table.ts';

const ROUNDS = 7;

const STARTS = {
  "run a user's scenario": ['cli/faultlab.js', 'run', 'examples/deposits.scenario.ts'],
  'sweep it': ['cli/faultlab.js', 'sweep', 'examples/deposits.scenario.ts', '--count', '1'],
  'import faultlab/testing': ['--eval', "import('faultlab/testing')"],
};

const REPORT_USAGE =
  'data:text/javascript,' +
  'process.on("exit", () => console.log(Object.values(process.cpuUsage()).join(" ")))';

/** Returns the CPU time of a Node.js process and its threads, in seconds. */
function cpuS(cwd: string, args: readonly string[]): number {
  const output = execFileSync(process.execPath, ['--import', REPORT_USAGE, ...args], {
    cwd,
    encoding: 'utf8',
    stdio: 'pipe',
  });
  const [, userUs, systemUs] = /(\d+) (\d+)\n$/.exec(output)!;
  return (Number(userUs) + Number(systemUs)) / 1e6;
}

/** @param folder the folder of a built checkout */
export function run(folder: string): Table[] {
  const rows = Object.entries(STARTS).map(([name, args]) => {
    const samples = Array.from({ length: ROUNDS }, () => ({
      own: cpuS(packageFile('.'), args),
      baseline: cpuS(folder, args),
    }));
    return [
      name,
      medianBy(samples, ({ own }) => own),
      medianBy(samples, ({ own, baseline }) => own / baseline),
    ];
  });
  return [
    {
      title: `The start, as the median of ${ROUNDS} rounds`,
      columns: ['task', ['CPU s', 2], ['relative to the baseline', 2]],
      rows,
    },
  ];
}

/** Measures one bug in a new process of any build of Faultlab, such as an earlier release. */
import { spawnSync } from 'node:child_process';
import { writeSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ClusterOptions } from '../testing/labs.ts';
import type { Lab } from '../testing/node-property-bodies.ts';
import { cpuNs } from './measure.ts';

/** The wait for a failure and its report, and the size of the report. */
export interface FailureCost {
  /** CPU time from the start of the process to the first failing run, in s. */
  readonly failureS: number;
  /** CPU time from the first failing run to the end of the process, in s. */
  readonly reportS: number;
  /** The lines of faults in a sweep's timelines, or the faults of a property's counterexample. */
  readonly faults: number;
  readonly lines: number;
}

/** The code under test: the ID of a known bug, or the path of a solution. */
export type Code = { readonly bug: string } | { readonly file: string };

/** The measurements that a child process sends to its parent. */
interface Readings {
  failureNs?: number;
  endNs?: number;
  faults?: number;
}

const READINGS_FD = 3;
const TIMELINE_FAULT = /^ +[\d.]+ +\d+ [ *] fault /;
const PROPERTY = { seed: 1, numRuns: 100 };

/** A process without a report after this real time counts as one that has found nothing, in ms. */
const LIMIT_MS = 300_000;

/** Measures `sweep LAB --bail` on one core. Returns undefined if the sweep finds no failure. */
export function measureSweep(
  build: string,
  lab: Lab,
  code: Code,
  folder: string,
): FailureCost | undefined {
  const option = 'bug' in code ? ['--bug', code.bug] : ['--impl', code.file];
  return measureChild(folder, ['sweep', build, lab, ...option, '--bail', '--jobs', '1']);
}

/** Measures the lab's short property. Returns undefined if it passes, or cannot plant the bug. */
export function measureProperty(
  build: string,
  lab: Lab,
  code: Code,
  folder: string,
): FailureCost | undefined {
  return measureChild(folder, ['property', build, lab, JSON.stringify(code)]);
}

function measureChild(cwd: string, args: readonly string[]): FailureCost | undefined {
  const child = spawnSync(process.execPath, [import.meta.filename, ...args], {
    cwd,
    env: { ...process.env, NO_COLOR: '1' },
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    maxBuffer: Infinity,
    timeout: LIMIT_MS,
    killSignal: 'SIGKILL',
  });
  if ((child.error as NodeJS.ErrnoException | undefined)?.code === 'ETIMEDOUT') return undefined;
  const { status, stdout, stderr, output } = child;
  if (status === null || status > 2) throw new Error(`${args.join(' ')} broke off:\n${stderr}`);
  if (status !== 1) return undefined;
  const { failureNs, endNs, faults } = JSON.parse(output[READINGS_FD] || '{}') as Readings;
  if (failureNs === undefined || stdout === '')
    throw new Error(`${args.join(' ')} printed no report:\n${stderr}`);
  const lines = stdout.trimEnd().split('\n');
  return {
    failureS: failureNs / 1e9,
    reportS: (endNs! - failureNs) / 1e9,
    faults: faults ?? lines.filter((line) => TIMELINE_FAULT.test(line)).length,
    lines: lines.length,
  };
}

function importFrom<T>(build: string, file: string): Promise<T> {
  return import(pathToFileURL(join(build, file)).href) as Promise<T>;
}

/** Runs the command. A sweep's first output announces its first failure. */
async function runSweep(readings: Readings, build: string, args: string[]): Promise<void> {
  const write = process.stdout.write.bind(process.stdout);
  process.stdout.write = (...parts: unknown[]): boolean => {
    readings.failureNs ??= cpuNs();
    return write(...(parts as [string]));
  };
  process.argv.splice(1, Infinity, join(build, 'cli/faultlab.js'), 'sweep', ...args);
  await importFrom(build, 'cli/faultlab.js');
}

/** Runs the property, and prints the report of its counterexample. */
async function runProperty(readings: Readings, build: string, lab: Lab, code: Code): Promise<void> {
  const fc = createRequire(join(build, 'package.json'))('fast-check') as FastCheck;
  const labs = await importFrom<Labs>(build, 'dist/tools/testing/labs.js');
  const { BODIES } = await importFrom<Bodies>(build, 'dist/tools/testing/node-property-bodies.js');
  const fixed = 'bug' in code ? code : { implementation: await labs.loadImplementation(code.file) };
  let last: Error | undefined;
  const body = (options: ClusterOptions): Promise<void> =>
    BODIES[lab](options).catch((error: Error) => {
      if ('bug' in code && error.name === 'UsageError' && error.message.includes(code.bug))
        process.exit(0);
      readings.failureNs ??= cpuNs();
      readings.faults = options.faults?.length ?? 0;
      throw (last = error);
    });
  const plugins = [() => ({ onAllRunsComplete: () => {} })];
  const parameters = { ...PROPERTY, noDefaultPlugins: true, plugins };
  await fc.assert(fc.property(labs.clustersFor(lab, fixed), body), parameters);
  if (last === undefined) return;
  if (!(last instanceof labs.ClusterFailed)) throw last;
  console.log(last.message);
  process.exitCode = 1;
}

type FastCheck = typeof import('fast-check');
type Labs = typeof import('../testing/labs.ts');
type Bodies = typeof import('../testing/node-property-bodies.ts');

if (import.meta.main) {
  const [entrance, build = '', ...args] = process.argv.slice(2);
  const readings: Readings = {};
  process.on('exit', () => writeSync(READINGS_FD, JSON.stringify({ ...readings, endNs: cpuNs() })));
  if (entrance === 'sweep') await runSweep(readings, build, args);
  else await runProperty(readings, build, args[0] as Lab, JSON.parse(args[1]!) as Code);
}

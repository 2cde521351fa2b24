/** Runs one test of a compiled package with one seed, in a process and a folder of its own. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { UserCodeError } from '../../../framework/common/user-code-error.ts';
import { HANG_MS, limitsOfEnvironment } from '../../../framework/loader/workers/node-limits.ts';
import { noSpaceLine, requireSpace, rethrowDiskError } from '../build/node-disk-space.ts';
import { switchVariables } from '../build/log-switches.ts';
import { guardGroup } from '../build/node-process-group.ts';
import type { TestBinaries } from './node-build-tests.ts';
import { readEnd, readReports } from './node-read-output.ts';
import type { CourseTest, TestSuite } from './node-test-suite.ts';
import { prepareWorkingFolder } from './node-working-folder.ts';
import { withoutArguments } from './stacks.ts';
import { parseTestOutput, type TestOutcome } from './test-output.ts';

/** The default limit for the virtual time of a test, in ms. The course's testers allow 120 s. */
export const DEFAULT_TIMEOUT_MS = 150_000;

/** Returns the limit for the CPU time of all processes of a run, in ms. */
const maxRunMs = (): number => 9 * (limitsOfEnvironment().hangMs ?? HANG_MS);

/**
 * Returns the CPU time that a goroutine may use without blocking, in ms. It stays below the five
 * minutes of real time after which the watchdog ends a run as inconclusive.
 */
const maxTurnMs = (): number => Math.min(200_000, 2 * (limitsOfEnvironment().hangMs ?? HANG_MS));

/**
 * The mean virtual time of a goroutine switch, in ns. With `normal`, an RPC takes about as long as
 * under Go's race detector, which the course uses for grading. `memoryTest` is the speed without
 * the race detector. The memory tests of lab 2 need it, because they make up to a million RPCs in a
 * row and would otherwise exceed their time limit.
 */
const SWITCH_NS = { normal: 50_000, memoryTest: 5000 } as const;

/**
 * How long the tester's clients pause, as a multiple of the estimated CPU time of their operations.
 * With `real`, they perform about as many operations as on one core in real time. With no pauses at
 * all they would perform several times as many, and reach the limit on CPU time.
 */
const PACE_RATIO = { slowed: 16, real: 1 } as const;

/**
 * A run is stopped once its output exceeds this size, so that it cannot fill the disk. A single
 * process stops itself at 1 GB, and then says where it is printing.
 */
const MAX_OUTPUT_BYTES = 2 ** 31;

/** This much free space always suffices to trust a failure. */
const MAX_SPARE_BYTES = 2 ** 25;

/** The name of the file in a run's folder that receives the test's stdout and stderr. */
export const OUTPUT_FILE = 'output.txt';

/** The values that determine a run of a solution. */
export interface RunSettings {
  readonly test: CourseTest;
  readonly seed: string;
  readonly timeoutMs: number;
  /** True to schedule goroutines at random, instead of as Go typically does. */
  readonly isStress: boolean;
}

/** The inputs of one run. */
export interface TestRun extends RunSettings, TestBinaries {
  readonly suite: TestSuite;
  /** How fast the tester's clients send their requests. Default: `slowed`. */
  readonly pace?: keyof typeof PACE_RATIO;
  /** Additional environment variables, for the debugger and the tracer. */
  readonly variables?: NodeJS.ProcessEnv;
  /** True if the binary has the tracer. Default: false. */
  readonly isTraced?: boolean;
  /** True if the output is read while it grows. Its stacks then keep their addresses. */
  readonly isOutputFollowed?: boolean;
  /** Called about twice per second with the virtual time that the run has reached, in ms. */
  onProgress?(virtualMs: number): void;
  /** An empty folder for the output and for any files that the test writes. */
  readonly folder: string;
}

/**
 * Runs a test and returns its outcome, or undefined if it was interrupted.
 * @throws FileError if a full disk may have caused the outcome
 */
export async function runTest(
  run: TestRun,
  interrupted: AbortSignal,
): Promise<TestOutcome | undefined> {
  try {
    const outcome = await runProcess(run, interrupted);
    if (outcome !== undefined && outcome.status !== 'passed')
      requireSpace(run.folder, spareBytes(run));
    return outcome;
  } catch (error) {
    return rethrowDiskError(tmpdir(), error);
  }
}

/**
 * Returns the free space that shows that the disk was not full during a run. Some space may have
 * been freed since: the output of a parallel run, or the files that a test of lab 1 deletes.
 */
function spareBytes({ test, folder }: TestRun): number {
  const printed = fs.statSync(path.join(folder, OUTPUT_FILE)).size;
  return test.lab === 1 ? MAX_SPARE_BYTES : Math.min(2 ** 20 + printed, MAX_SPARE_BYTES);
}

async function runProcess(
  run: TestRun,
  interrupted: AbortSignal,
): Promise<TestOutcome | undefined> {
  const { suite, test, binary, folder } = run;
  if (interrupted.aborted) return undefined;
  const cwd = prepareWorkingFolder(suite, test, folder);
  const output = fs.openSync(path.join(folder, OUTPUT_FILE), 'a+');
  const progress = fs.openSync(path.join(folder, 'progress'), 'a+');
  const child = spawn(binary, [`-test.run=^${test.name}$`, '-test.v'], {
    cwd,
    env: { ...environmentOf(run), PWD: cwd },
    stdio: ['ignore', output, output, progress],
    // Start a process group, so that the servers can be killed together with the test.
    detached: true,
  });
  const kill = guardGroup(child, interrupted);
  const isTooLong = (): boolean => fs.fstatSync(output).size > MAX_OUTPUT_BYTES;
  const watcher = setInterval(() => {
    if (isTooLong()) kill();
    const times = readEnd(progress);
    if (times.length >= 4) run.onProgress?.(times.readInt32LE(times.length - 4));
  }, 500);
  try {
    const [code, signal] = (await once(child, 'exit').catch(rejectTemporaryFolder)) as [
      number | null,
      string,
    ];
    if (interrupted.aborted) return undefined;
    const wasTooLong = isTooLong();
    const context = {
      test: test.name,
      module: suite.module.name,
      exit: code ?? signal,
      maxTurnMs: maxTurnMs(),
      maxRunMs: maxRunMs(),
      isTraced: run.isTraced,
    };
    if (run.isOutputFollowed !== true && run.isTraced !== true) removeAddresses(output);
    const { text, isPartial } = readReports(output);
    const outcome = parseTestOutput(text, { ...context, isPartial });
    if (!wasTooLong || outcome.status === 'failed') return outcome;
    const reason = 'stopped because the test printed more than 2 GB';
    return { status: 'inconclusive', reason, stack: [], blocked: [] };
  } finally {
    kill();
    clearInterval(watcher);
    fs.closeSync(output);
    fs.closeSync(progress);
  }
}

/** Explains an error from writing or executing a file in the temporary folder. */
export function rejectTemporaryFolder(error: unknown): never {
  if (noSpaceLine(String(error)) !== undefined) rethrowDiskError(tmpdir(), error);
  throw new UserCodeError(
    `cannot use the temporary folder: ${(error as Error).message}. ` +
      'Set TMPDIR to a folder in which programs can be written and run.',
  );
}

/**
 * Returns the environment of a test process. It includes the user's variables, because solutions
 * read them to turn on their logging.
 */
function environmentOf(run: TestRun): NodeJS.ProcessEnv {
  const { test, seed, timeoutMs, isStress, pace = 'slowed', programs, variables } = run;
  const { module } = run.suite;
  return {
    ...process.env,
    ...switchVariables(module.logSwitches),
    ...variables,
    FAULTLAB_MODULE: `${module.name}/`,
    FAULTLAB_SOURCES: `${path.resolve(module.root)}/`,
    FAULTLAB_PROGRAMS: programs,
    FAULTLAB_PACE_RATIO: String(PACE_RATIO[pace]),
    // Include the test's name in the seed, so that tests that start alike get different schedules.
    FAULTLAB_SEED: `${test.name} ${seed}`,
    FAULTLAB_TIMEOUT_MS: String(timeoutMs),
    FAULTLAB_MAX_WORK_MS: String(maxRunMs()),
    // The tracer sets a limit of its own.
    FAULTLAB_MAX_RUN_MS: String(run.isTraced === true ? 0 : maxRunMs()),
    FAULTLAB_MAX_TURN_MS: String(maxTurnMs()),
    FAULTLAB_SWITCH_NS: String(
      SWITCH_NS[test.name.startsWith('TestMem') ? 'memoryTest' : 'normal'],
    ),
    FAULTLAB_STRESS: isStress ? '1' : '0',
    GOMAXPROCS: '1',
    // The hash that uses AES instructions would give maps another order on arm64 than on x86-64.
    GODEBUG: 'asyncpreemptoff=1,gcstoptheworld=1,adaptivestackstart=0,cpu.aes=off',
    GOGC: '400',
    GOMEMLIMIT: '2GiB',
    GORACE: 'atexit_sleep_ms=0',
    GOTRACEBACK: 'single',
    // A relative path keeps the run's folder out of the output, which must be the same every time.
    TMPDIR: '.',
    TZ: 'UTC',
  };
}

/** Removes the addresses from the stacks at the end of an output file, which becomes shorter. */
function removeAddresses(descriptor: number): void {
  const end = readEnd(descriptor);
  // Latin-1 preserves every byte of the user's output, even if it is not valid UTF-8.
  const cleaned = Buffer.from(withoutArguments(end.toString('latin1')), 'latin1');
  if (cleaned.equals(end)) return;
  fs.ftruncateSync(descriptor, fs.fstatSync(descriptor).size - end.length);
  fs.appendFileSync(descriptor, cleaned);
}

/** `test --debug`: runs one test with one seed in the debugger. */
import { once } from 'node:events';
import { closeSync, existsSync, fstatSync, mkdtempSync, openSync, readSync, rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { findToolchain } from '../../../../tools/go/build/node-toolchain.ts';
import { buildTests } from '../../../../tools/go/course/node-build-tests.ts';
import { attachDelve, findDelve, runDelveClient } from '../../../../tools/go/course/node-debug.ts';
import {
  stopVariables,
  waitingProcess,
  type DebugStop,
} from '../../../../tools/go/course/node-debug.ts';
import { OUTPUT_FILE, runTest } from '../../../../tools/go/course/node-run-test.ts';
import type { RunSettings, TestRun } from '../../../../tools/go/course/node-run-test.ts';
import { makeWorkFolder } from '../../../../tools/go/course/node-test-runner.ts';
import type { TestSuite } from '../../../../tools/go/course/node-test-suite.ts';
import { RunTracer } from '../../../../tools/go/course/trace/node-trace-run.ts';
import { describeWrongStep, mostSerious } from '../../../../tools/go/course/trace/wrong-step.ts';
import { ExitCode } from '../../../../framework/definitions/judge/exit-code.ts';
import { clean, visible } from '../../../../framework/report/fold.ts';
import { watchRaft } from '../../../../scenarios/lab3-raft/node-go-watch.ts';
import { parseDuration } from '../../../options/seeds.ts';
import { UsageError } from '../../../../framework/common/usage-error.ts';
import { print } from '../../../terminal/output.ts';
import { setIdle } from '../../../terminal/progress.ts';

/** The options that only `--debug` uses. */
export interface DebugOptions {
  readonly stopAt?: string;
  readonly server?: string;
  readonly listen?: string;
}

/** The value of `--stop-at` for the statement that first violates one of Raft's invariants. */
const WRONG_STEP = 'wrong-step';

const POLL_MS = 50;

/** Runs a test until its stop, and hands it to Delve. Returns the exit code. */
export async function debugTest(
  suite: TestSuite,
  settings: RunSettings,
  options: DebugOptions,
): Promise<number> {
  const port = parsePort(options.listen);
  const timeStop = parseStop(options, settings);
  const delve = await findDelve();
  const session = new DebugSession(delve, port);
  const workFolder = await makeWorkFolder();
  try {
    const { signal } = session.ended;
    const toolchain = await findToolchain(suite.module.root);
    const { test } = settings;
    print(`Building ${test.folder} for the debugger`);
    const build = { suite, test, toolchain, workFolder, isVetted: false };
    const built = await buildTests({ ...build, variant: 'debug' }, signal);
    if (signal.aborted) return ExitCode.interrupted;
    if ('compileErrors' in built) {
      throw new UsageError(`${test.folder} does not compile:\n${visible(built.compileErrors)}`);
    }
    const stop = timeStop ?? (await wrongStepStop(suite, settings, signal));
    if (stop === undefined) return ExitCode.interrupted;
    const folder = mkdtempSync(path.join(workFolder, 'run-'));
    const variables = stopVariables(stop, folder);
    return await session.run({ ...settings, ...built, suite, folder, variables });
  } finally {
    session.close();
    rmSync(workFolder, { recursive: true, force: true });
  }
}

function parsePort(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (/^\d+$/.test(text) && Number(text) < 2 ** 16) return Number(text);
  throw new UsageError(`--listen: expected a port such as 2345, got "${text}"`);
}

/** Returns the stop at a time, or undefined if the run is to stop at its wrong step. */
function parseStop({ stopAt, server }: DebugOptions, { test }: RunSettings): DebugStop | undefined {
  if (server !== undefined && (test.programs === undefined || stopAt === WRONG_STEP)) {
    throw new UsageError(
      '--server selects a server process at a time. It needs the tests of 2026, and cannot be ' +
        `combined with --stop-at ${WRONG_STEP}`,
    );
  }
  if (stopAt === WRONG_STEP) return undefined;
  return { atMs: stopAt === undefined ? 0 : parseDuration(stopAt, '--stop-at'), server };
}

async function wrongStepStop(
  suite: TestSuite,
  settings: RunSettings,
  interrupted: AbortSignal,
): Promise<DebugStop | undefined> {
  const tracer = new RunTracer(suite, watchRaft);
  try {
    const traced = await tracer.trace(settings, undefined, interrupted);
    if (traced === undefined) return undefined;
    const { facts, violations, remarks } = traced;
    const broken = facts.broken ?? mostSerious(violations);
    if (broken === undefined) {
      const problem =
        "no violation of Raft's invariants was found in this run. " +
        'Stop at a time instead, as in --stop-at 3s.';
      throw new UsageError([`--stop-at ${WRONG_STEP}: ${problem}`, ...remarks].join(' '));
    }
    for (const line of describeWrongStep(broken, suite.module.name)) print(clean(line));
    return { process: Math.max(0, -broken.owner), step: broken.site.step };
  } finally {
    tracer.close();
  }
}

/** One run under the debugger. Its output is copied to the terminal while it runs. */
class DebugSession {
  /** Aborted when the user interrupts the command or leaves the debugger. */
  readonly ended = new AbortController();
  private readonly delve: string;
  private readonly port: number | undefined;
  /** True while Delve's client has the terminal. Ctrl-C then only halts the debugged process. */
  private hasClient = false;
  private printedBytes = 0;
  private readonly interrupt = (signal: string): void => {
    if (signal !== 'SIGINT' || !this.hasClient) this.ended.abort();
  };

  /** @param port the port for an editor. If undefined, Delve's own client runs on the terminal */
  constructor(delve: string, port: number | undefined) {
    this.delve = delve;
    this.port = port;
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, this.interrupt);
  }

  async run(run: TestRun): Promise<number> {
    const { folder } = run;
    const running = runTest({ ...run, isOutputFollowed: true }, this.ended.signal);
    const copier = setInterval(() => this.copyOutput(folder), POLL_MS);
    const hasEnded = (): Promise<boolean> =>
      Promise.race([running.then(() => true), setTimeout(POLL_MS, false)]);
    try {
      while (waitingProcess(folder) === undefined) {
        if (!(await hasEnded())) continue;
        if (this.ended.signal.aborted) return ExitCode.interrupted;
        throw new UsageError(
          'the test ended before it reached the stop. Check --stop-at and --server.',
        );
      }
      this.copyOutput(folder);
      setIdle(true);
      await this.debug(folder);
      return ExitCode.asExpected;
    } finally {
      this.ended.abort();
      await running.finally(() => clearInterval(copier));
      this.copyOutput(folder);
    }
  }

  close(): void {
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.off(signal, this.interrupt);
  }

  private async debug(folder: string): Promise<void> {
    const { server: name, ns } = waitingProcess(folder)!;
    const server = await attachDelve(this.delve, folder, this.port ?? 0);
    const exited = once(server.process, 'exit');
    const kill = (): void => void server.process.kill('SIGKILL');
    if (this.ended.signal.aborted) kill();
    this.ended.signal.addEventListener('abort', kill);
    const where = `${(ns / 1e9).toFixed(6)} s${name === '' ? '' : ` on ${name}`}`;
    print(`Stopped at ${where}. The clock stands still whenever the debugger stops.`);
    if (this.port === undefined) {
      this.hasClient = true;
      await runDelveClient(this.delve, server.address, folder, this.ended.signal);
      kill();
    } else print(`Delve is waiting for your editor at ${server.address}.`);
    await exited;
  }

  private copyOutput(folder: string): void {
    const file = path.join(folder, OUTPUT_FILE);
    if (!existsSync(file)) return;
    const descriptor = openSync(file, 'r');
    const bytes = Buffer.alloc(fstatSync(descriptor).size - this.printedBytes);
    this.printedBytes += readSync(descriptor, bytes, 0, bytes.length, this.printedBytes);
    closeSync(descriptor);
    if (bytes.length > 0) process.stdout.write(bytes);
  }
}

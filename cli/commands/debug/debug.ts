/**
 * `replay --debug`: repeats a run on the main thread, and stops a debugger in the user's code.
 *
 * A child process, which runs the same command, first searches for the stop. That takes two runs,
 * and in this process they would print the user's logs and hit the user's breakpoints.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeSync } from 'node:fs';
import * as inspector from 'node:inspector';
import { createServer } from 'node:net';
import { relative } from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import pc from 'picocolors';
import { runToStop } from '../../../framework/loader/debug/node-stop.ts';
import { isAsExpected } from '../../../framework/definitions/judge/result.ts';
import { ExitCode, exitCodeOf } from '../../../framework/definitions/judge/exit-code.ts';
import { locateAllBundles } from '../../../framework/loader/debug/node-user-scripts.ts';
import { failureBlock, runLine } from '../../../framework/report/text/run.ts';
import { formatUs } from '../../../sim/index.ts';
import { subject } from '../../options/subject.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { print, warn } from '../../terminal/output.ts';
import { textWidth } from '../../../framework/report/text/node-width.ts';
import { savedTestRun } from '../../course/saved-test.ts';
import { DEFAULT_PORT, parsePort, parseStopRequest, type DebugOptions } from './options.ts';
import { GO_ADVICE, openFixture, searchStop, type FoundStop } from './search.ts';
import { setIdle } from '../../terminal/progress.ts';

/** The environment variable that marks the child process. */
const IS_SEARCH = 'FAULTLAB_SEARCH_STOP';

/** The file descriptor on which the child reports the stop. */
const RESULT_FD = 3;

/** A debugger can run any code in this process, so only this machine may connect. */
const HOST = '127.0.0.1';

export async function debugCommand(what: string, options: DebugOptions): Promise<number> {
  const request = parseStopRequest(options);
  const port = parsePort(options);
  if (savedTestRun(what, options) !== undefined) {
    throw new UsageError(`${what} is a run of one of the course's tests. ${GO_ADVICE}`);
  }
  const run = subject(what, options);
  locateAllBundles();
  if (process.env[IS_SEARCH] !== undefined) {
    // During a run, the guards replace process.exit.
    const exit = process.exit.bind(process);
    await searchStop(run, request, (found) => {
      writeSync(RESULT_FD, JSON.stringify(found));
      // The next statement may be the start of an infinite loop.
      exit(0);
    });
  }
  const isAttached = inspector.url() !== undefined;
  if (!isAttached) await requireFreePort(port);
  const found = await searchInChild();
  if (typeof found === 'number') return found;
  const fixture = await openFixture(run);
  setIdle(true);
  printStop(found);
  if (!isAttached) printAttachAdvice(port);
  let hasStopped = false;
  const { result } = await runToStop(fixture, run.job, found.stop, () => {
    hasStopped = true;
    // Opening and waiting must be one call. Otherwise a debugger could ask to continue in between.
    if (!isAttached) inspector.open(port, HOST, true);
  });
  if (!isAttached) inspector.close();
  const shown = { ...result, repro: found.result.repro };
  print(isAsExpected(shown) ? runLine(shown) : failureBlock(shown, undefined, textWidth()));
  if (hasStopped && result.digest === found.result.digest) return exitCodeOf(result);
  const warning = hasStopped
    ? 'The run differs from the one without a debugger. Did an expression change its state?'
    : 'The run did not reach the stop, so it is nondeterministic. Try "faultlab verify".';
  warn(warning);
  return hasStopped ? exitCodeOf(result) : ExitCode.nondeterminism;
}

/** Node.js only prints a warning if the inspector's port is in use, so try the port first. */
async function requireFreePort(port: number): Promise<void> {
  const server = createServer().listen(port, HOST);
  try {
    await once(server, 'listening');
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw new UsageError(`cannot listen on port ${port} (${code}); choose another with --listen`);
  }
  await once(server.close(), 'close');
}

/** Returns the stop. If the child fails, prints its error and returns its exit code. */
async function searchInChild(): Promise<FoundStop | number> {
  // An editor attaches to child processes through NODE_OPTIONS.
  const env = { ...process.env, NODE_OPTIONS: '', [IS_SEARCH]: '1' };
  const child = spawn(process.execPath, process.argv.slice(1), {
    env,
    stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
  });
  const [found, errors] = await Promise.all([
    text(child.stdio[RESULT_FD] as Readable),
    text(child.stderr!),
    once(child, 'close'),
  ]);
  if (found !== '') return JSON.parse(found) as FoundStop;
  // Skip what the user's code has printed before the error.
  process.stderr.write(errors.slice(Math.max(0, errors.lastIndexOf('faultlab: '))));
  return child.exitCode || ExitCode.internal;
}

function printStop({ stop, result, purpose }: FoundStop): void {
  const { file, line, event, node, timeUs } = stop;
  if (result.reason !== undefined) print(`${result.verdict}: ${result.reason}\n`);
  const place = pc.bold(`${relative(process.cwd(), file)}:${line}`);
  print(`Stopping at ${place}, in event ${event}, on ${node} at ${formatUs(timeUs)}.\n${purpose}`);
}

function printAttachAdvice(port: number): void {
  print('Attach to the address below. The virtual clock does not advance during a pause.');
  // Both debuggers find a process by themselves only on the default port.
  if (port === DEFAULT_PORT) {
    print('  VS Code   run the command "Debug: Attach to Node Process"');
    print('  Chrome    open chrome://inspect, and click "inspect"');
    return;
  }
  // With port 0, the port is not known until Node.js prints the address.
  if (port === 0) return;
  const configuration = { name: 'Faultlab', type: 'node', request: 'attach', port };
  print(`  VS Code   add to launch.json, and start: ${JSON.stringify(configuration)}`);
  print(
    `  Chrome    open chrome://inspect, add ${HOST}:${port} under "Configure", and click "inspect"`,
  );
}

/** Interprets the output of one test, including the reports of library/runtime/report.go. */
import { largestGroups } from '../../../framework/common/largest-groups.ts';
import { describeRace, hasCompleteRaces, racesIn, type Race } from './races.ts';
import { describeFrame, framesIn, isStudentFrame, type Frame } from './stacks.ts';

/** Goroutines that are blocked in the same way at the same place. */
export interface BlockedGoroutines {
  readonly count: number;
  /**
   * The processes in which they run, such as `s1`. Undefined for the test's own process, unless the
   * run is traced. It then has the tracer's number of the server or clerk, such as `#3`.
   */
  readonly servers?: readonly string[] | undefined;
  /** Go's name for what the goroutines wait for, for example `chan send`. */
  readonly reason: string;
  /** The longest wait of any of the goroutines, in ms of virtual time. */
  readonly waitedMs: number;
  /** The goroutines' calls within the student's code, innermost first. */
  readonly stack: readonly Frame[];
  /** The calls in which the lock that they wait for was taken, if that is known. */
  readonly holder?: readonly Frame[] | undefined;
}

/** How a run of a test ended. It is inconclusive if one of Faultlab's own limits stopped it. */
export type TestStatus = 'passed' | 'failed' | 'skipped' | 'inconclusive';

/** The result of one test with one seed. */
export interface TestOutcome {
  readonly status: TestStatus;
  /** Why the test did not pass: the tester's message, a panic or a hang. */
  readonly reason?: string;
  /** Why Faultlab has ended a run. Undefined if the test has ended by itself. */
  readonly stop?: 'deadlock' | 'timeout' | 'goroutines' | 'loop' | 'work';
  /** The name of the server whose crash or exit is the failure. Undefined for other failures. */
  readonly deadServer?: string;
  /** The first panic of a worker of lab 1, which is no failure by itself. Default: none. */
  readonly workerPanic?: string;
  /** A loop that has run for long without sleeping or waiting. Default: none. */
  readonly busyLoop?: Frame;
  /** Where the test failed, panicked or hung, innermost call first. */
  readonly stack: readonly Frame[];
  /** The student's goroutines that were stuck at that time, most suspicious first. */
  readonly blocked: readonly BlockedGoroutines[];
  /** The virtual time until the end or the failure, in ms. Undefined after a fatal error. */
  readonly virtualMs?: number;
  /**
   * The time from which the test's own code only waited, in ms. It is set only if a limit of time
   * or CPU time stopped the run at least {@link STUCK_MS} later.
   */
  readonly waitingFromMs?: number;
  /** How often the test's process has switched goroutines. Undefined after a panic. */
  readonly switches?: number;
  /** A hash of the run's schedule. Undefined after a panic. */
  readonly digest?: string;
  /** The data races in the student's code. Undefined if the race detector has reported none. */
  readonly races?: readonly Race[];
  /** True if the run has timed out in a way that the pauses of the clients may have caused. */
  readonly mayDependOnPacing?: true;
  /** True if a traced run was stopped at its limit of CPU time. */
  readonly isOverCpuLimit?: true;
}

/** The facts about a run that are needed to interpret its output. */
export interface OutputContext {
  readonly test: string;
  /** The import path of the labs, which starts the file names in stacks. */
  readonly module: string;
  /** The exit code, or the name of the signal that killed the process. */
  readonly exit: number | string;
  /** The CPU time after which a goroutine that does not block is stopped, in ms. */
  readonly maxTurnMs: number;
  /** The CPU time after which the whole run is stopped, in ms. */
  readonly maxRunMs: number;
  /** True to keep all blocked goroutines of a failed test. Default: false. */
  readonly isTraced?: boolean | undefined;
  /** True if some reports may be missing from the output. Default: false. */
  readonly isPartial?: boolean;
}

type Failure = Pick<
  TestOutcome,
  'status' | 'reason' | 'stop' | 'deadServer' | 'stack' | 'blocked' | 'virtualMs'
>;

/** The course's tests sleep for at most 20 s, so one that waits this many ms is stuck. */
const STALL_MS = 30_000;

/** Returns true if a run was stopped after it had long been waiting for the solution. */
export function isStalled({ waitingFromMs = Infinity, virtualMs = 0 }: TestOutcome): boolean {
  return virtualMs - waitingFromMs >= STALL_MS;
}

/** Decides the outcome of a test from its output. */
export function parseTestOutput(output: string, context: OutputContext): TestOutcome {
  if (/^faultlab: stopped cpu\b/m.test(output))
    return { status: 'inconclusive', stack: [], blocked: [], isOverCpuLimit: true };
  const ended = /^faultlab: ended after (\d+) ms, (\d+) switches, digest 0x(\w+)$/m.exec(output);
  const totals = ended && {
    virtualMs: Number(ended[1]),
    switches: Number(ended[2]),
    digest: ended[3]!.padStart(16, '0'),
  };
  const races = racesIn(output, context.module);
  const failure = firstFailure(output, context);
  const busyLoop = failure && commonestPlace(output, 'busy loop', context);
  const outcome = {
    stack: [],
    blocked: [],
    ...totals,
    ...(failure ?? cleanExit(output, context)),
    ...waitIn(output),
    ...(failure !== undefined && workerPanicIn(output, context)),
    ...(busyLoop && { busyLoop }),
  };
  const isRace = outcome.reason === RACE_MESSAGE;
  if (races.length === 0) {
    if (isRace) return { stack: [], blocked: [], ...totals, ...afterForeignRace(output, context) };
    return mayDependOnPacing(outcome, output) ? { ...outcome, mayDependOnPacing: true } : outcome;
  }
  if (failure?.status === 'failed' && !isRace) return { ...outcome, races };
  const reason = describeRace(races[0]!);
  return { ...totals, status: 'failed', reason, stack: [], blocked: [], races };
}

/** Matches a message of package testing, or of the tester since 2025. */
const TEST_MESSAGE = /^(?: {4}\S+\.go:\d+|Fatal): (.*)/gm;

/** Matches the lines near which an output has the information that decides its outcome. */
export const REPORT_LINE: RegExp = new RegExp(
  `^faultlab: |WARNING: DATA RACE|${TEST_MESSAGE.source}`,
  'm',
);

/**
 * Decides a test that the race detector has failed, although no report names the student's code.
 * A race within the tester is excused if all reports were read, and nothing else went wrong.
 */
function afterForeignRace(
  output: string,
  context: OutputContext,
): Pick<Failure, 'status' | 'reason'> {
  // The runtime reports only a test's first failure.
  const rest = output.slice(output.indexOf(RACE_MESSAGE));
  const message = [...rest.matchAll(TEST_MESSAGE)].find(([, text]) => text !== RACE_MESSAGE)?.[1];
  if (message !== undefined) return { status: 'failed', reason: message };
  const crashed = crash(rest, context);
  if (crashed.status === 'failed') return crashed;
  const hasFinished = rest.includes(`--- FAIL: ${context.test} (`);
  return hasFinished && context.isPartial !== true && hasCompleteRaces(output)
    ? { status: 'passed' }
    : { status: 'failed', reason: RACE_MESSAGE };
}

/** The message with which package testing fails a test in which the detector has found a race. */
const RACE_MESSAGE = 'race detected during execution of test';

function workerPanicIn(output: string, context: OutputContext): Pick<TestOutcome, 'workerPanic'> {
  let start = 0;
  for (const { 1: name, index } of output.matchAll(/^faultlab: process (\S+) ended with /gm)) {
    const { status, reason, stack } = crash(output.slice(start, index), context);
    const frame = stack.find(isStudentFrame);
    if (name!.startsWith('worker') && status === 'failed' && frame !== undefined)
      return { workerPanic: `${name} crashed at ${describeFrame(frame)}: ${reason}` };
    start = index;
  }
  return {};
}

/** Returns the line of the student's code that the reports with a heading name most often. */
function commonestPlace(
  output: string,
  heading: string,
  { module }: OutputContext,
): Frame | undefined {
  const reports = output.matchAll(new RegExp(`^faultlab: ${heading} at\n(.+\n.+)`, 'gm'));
  const frames = [...reports].flatMap(([, stack]) => framesIn(stack!, module));
  return largestGroups(frames.filter(isStudentFrame), describeFrame)[0]?.[0];
}

function waitIn(output: string): Pick<TestOutcome, 'waitingFromMs'> {
  const fromMs = /^faultlab: the test last ran at (\d+) ms$/m.exec(output)?.[1];
  const isStopped =
    /^faultlab: stopped (timeout|work)$/m.test(output) &&
    !output.includes('\nfaultlab: failed after ');
  return isStopped && fromMs !== undefined ? { waitingFromMs: Number(fromMs) } : {};
}

function mayDependOnPacing({ reason = '', stop, blocked }: TestOutcome, output: string): boolean {
  return (
    (stop === 'timeout' || reason.startsWith('test took longer than')) &&
    output.includes('\nfaultlab: the clients were paced\n') &&
    !blocked.some((group) => group.waitedMs >= STUCK_MS && isWaitingForLock(group))
  );
}

function firstFailure(output: string, context: OutputContext): Failure | undefined {
  const failure =
    reportedFailure(output, context) ??
    stoppedRun(output, context) ??
    (context.exit === 0 ? undefined : crash(output, context));
  // The tester notices the death of a server only later, and with a message of its own.
  return failure?.status === 'failed' ? (serverDeath(output, context) ?? failure) : failure;
}

/** Matches the line that the runtime prints when a server's process ends by itself. */
export const SERVER_DEATH: RegExp = /^faultlab: process (?!worker)(\S+) ended with (.*)$/m;

/** Finds the first server that ended by itself before the test failed. */
function serverDeath(output: string, context: OutputContext): Failure | undefined {
  const death = SERVER_DEATH.exec(output);
  if (death === null) return undefined;
  const [, name = '', exit] = death;
  const before = output.slice(0, death.index);
  if (before.includes('\nfaultlab: failed after ')) return undefined;
  const exitAt = before.lastIndexOf(`\nfaultlab: exit on ${name}\n`);
  if (exitAt === -1) {
    // A worker of lab 1 may have panicked earlier, without any harm.
    const own = before.slice(before.lastIndexOf('\nfaultlab: process ') + 1);
    const crashed = crash(own, context);
    const cause = crashed.status === 'failed' ? crashed.reason : exit;
    return { ...crashed, reason: `${name} crashed: ${cause}`, deadServer: name };
  }
  const stack = before.slice(exitAt);
  const reason = `${name} exited: ${failureMessage(before.slice(0, exitAt), stack)}`;
  return {
    status: 'failed',
    reason,
    deadServer: name,
    stack: framesIn(stack, context.module),
    blocked: [],
    ...timeOfDeath(stack),
  };
}

/** Returns the time of the last panic or exit in the output, if it has one. */
function timeOfDeath(output: string): Pick<Failure, 'virtualMs'> {
  const ms = [...output.matchAll(/^faultlab: died after (\d+) ms$/gm)].at(-1)?.[1];
  return ms === undefined ? {} : { virtualMs: Number(ms) };
}

function cleanExit(output: string, { test }: OutputContext): Pick<Failure, 'status' | 'reason'> {
  if (output.includes(`--- PASS: ${test} (`)) return { status: 'passed' };
  if (output.includes(`--- SKIP: ${test} (`)) {
    return { status: 'skipped', reason: 'the test called t.Skip' };
  }
  if (output.includes('testing: warning: no tests to run')) {
    return { status: 'skipped', reason: 'a build constraint excludes the test' };
  }
  return { status: 'failed', reason: 'the program exited before the test finished' };
}

/** Finds a failure that the test reported through `t.Fatalf`, `log.Fatalf` or `os.Exit`. */
function reportedFailure(output: string, context: OutputContext): Failure | undefined {
  const report = /\nfaultlab: failed after (\d+) ms\n([^]*?)\nfaultlab: test continues\n/.exec(
    output,
  );
  if (report === null) return undefined;
  const [ownStack = ''] = report[2]!.split('\nfaultlab: ');
  // The testing package also marks a test as failed when it panics, and then panics again.
  if (/^panic\(/m.test(ownStack)) return crash(output, context);
  const blocked = blockedIn(report[2]!, context);
  return {
    status: 'failed',
    reason: failureMessage(output.slice(0, report.index), ownStack),
    stack: framesIn(ownStack, context.module),
    // Report the blocked goroutines only if one of them waits for a lock. A blocked channel send
    // alone is normal, because the tester stops receiving from a crashed server's applyCh.
    blocked: context.isTraced === true || blocked.some(isWaitingForLock) ? blocked : [],
    virtualMs: Number(report[1]),
  };
}

/** How many lines of output before a test's failure are searched for the failure's message. */
const MAX_MESSAGE_LINES = 200;

function failureMessage(before: string, stack: string): string {
  const lines = before.trimEnd().split('\n').slice(-MAX_MESSAGE_LINES);
  const last = lines.at(-1)!;
  if (/^os\.Exit\(/m.test(stack)) {
    const hasMessage = /^log\.\S*Fatal/m.test(stack) && !last.startsWith('=== RUN');
    const timestamp = /^(\d{4}\/\d\d\/\d\d )?(\d\d:\d\d:\d\d(\.\d+)? )?/;
    return hasMessage ? last.replace(timestamp, '') : 'the program called os.Exit';
  }
  // The testing package prints "file.go:12: message". The tester of 2025 prints "Fatal: message".
  const isFromTesting = /^testing\.\(\*common\)\.(Fatal|Error)/m.test(stack);
  const prefix = isFromTesting ? / {4}\S+\.go:\d+: / : /Fatal: /;
  const start = lines.findLastIndex((line) => prefix.test(line));
  if (start === -1) return 'the test failed without a message';
  // The message may have several lines. It is the last thing printed before the failure, so it
  // extends to the end of `lines`.
  const message = [lines[start]!.split(prefix)[1]!, ...lines.slice(start + 1)];
  return message
    .filter((line) => !/^\s+(\S+|\/.*)\.go:\d+$/.test(line))
    .map((line) => line.trim())
    .join(' ');
}

/** Finds a run that the scheduler or its watchdog stopped. */
function stoppedRun(output: string, context: OutputContext): Failure | undefined {
  const stop = /^faultlab: stopped (\w+)( on \S+)?$/m.exec(output);
  if (stop === null) return undefined;
  const [, cause, where = ''] = stop;
  const report = output.slice(stop.index);
  const blocked = blockedIn(report, context);
  const stacks = report.split('\n\n');
  const stackOf = (pattern: RegExp): Frame[] =>
    framesIn(stacks.find((stack) => pattern.test(stack)) ?? '', context.module);
  const stack = stackOf(/^created by testing\.\(\*T\)\.Run/m);
  const running = stackOf(/^goroutine \d+ .*\[running/m);
  switch (cause) {
    case 'deadlock':
      return {
        status: 'failed',
        reason: 'deadlock: all goroutines are blocked',
        stop: cause,
        stack,
        blocked,
      };
    case 'timeout':
      return {
        status: 'failed',
        reason: 'the test did not finish in time',
        stop: cause,
        stack,
        blocked,
      };
    case 'goroutines': {
      const reason = `more than 200,000 goroutines exist at once${where}`;
      const creator = commonestPlace(report, 'goroutine started', context);
      return { status: 'failed', reason, stop: cause, stack: creator ? [creator] : stack, blocked };
    }
    case 'loop': {
      const used = `${context.maxTurnMs / 1000} s of CPU time`;
      const reason = `endless loop${where}: a goroutine used ${used} without blocking`;
      return { status: 'failed', reason, stop: cause, stack: running, blocked: [] };
    }
    case 'stalled': {
      const reason = `stopped after 5 minutes in a system call${where}, or on a busy machine`;
      return { status: 'inconclusive', reason, stack: running, blocked: [] };
    }
    case 'synctest': {
      const reason = 'Faultlab does not simulate testing/synctest, so run this test with "go test"';
      return { status: 'inconclusive', reason, stack: [], blocked: [] };
    }
    case 'memory':
    case 'output': {
      const excess =
        cause === 'memory' ? 'used more than 3 GB of memory' : 'printed more than 1 GB';
      const reason = `stopped because ${where.slice(' on '.length) || 'the test'} ${excess}`;
      return { status: 'inconclusive', reason, stack: running, blocked: [] };
    }
    default: {
      const seconds = context.maxRunMs / 1000;
      const reason = `stopped because the test needs more than about ${seconds} s of CPU time`;
      return { status: 'inconclusive', reason, stop: 'work', stack, blocked };
    }
  }
}

/** Describes a process that panicked, or that ended without any report. */
function crash(output: string, context: OutputContext): Failure {
  const panic = [...output.matchAll(/(?:panic|fatal error): .*/g)].findLast(({ index }) =>
    /^goroutine \d+ /m.test(output.slice(index)),
  );
  if (panic === undefined) {
    const reason = `the test process ended unexpectedly (${context.exit})`;
    return { status: 'inconclusive', reason, stack: [], blocked: [] };
  }
  const [, stack = ''] = output.slice(panic.index).split(/^goroutine \d+ /m);
  const reason = panic[0].replace(/ \[recovered.*\]$/, '');
  const time = reason.startsWith('panic') ? timeOfDeath(output.slice(0, panic.index)) : {};
  return { status: 'failed', reason, stack: framesIn(stack, context.module), blocked: [], ...time };
}

/** Groups the blocked goroutines of a report that are inside the student's code. */
function blockedIn(report: string, context: OutputContext): BlockedGoroutines[] {
  const found: BlockedGoroutines[] = [];
  for (const match of report.matchAll(
    /^faultlab: blocked for (\d+) ms in (.*?)(?: on (\S+))?\n((?:.+\n)*)/gm,
  )) {
    const [waiter = '', taker] = match[4]!.split(/^lock taken by$/m);
    const frames = framesIn(waiter, context.module);
    const stack = frames.filter(isStudentFrame);
    if (stack.length === 0) continue;
    const reason = /^(labrpc|tester1\/(demux|sockrpc))\//.test(frames[0]!.file) ? 'RPC' : match[2]!;
    const holder = taker === undefined ? undefined : framesIn(taker, context.module);
    found.push({
      count: 1,
      servers: match[3] === undefined ? undefined : [match[3]],
      reason,
      waitedMs: Number(match[1]),
      stack,
      holder: holder?.filter(isStudentFrame),
    });
  }
  // A trace first has to say which of the servers are still running.
  return context.isTraced === true ? found : mergeBlocked(found);
}

/** Merges the goroutines that wait in the same way at the same place, most suspicious first. */
export function mergeBlocked(blocked: readonly BlockedGoroutines[]): BlockedGoroutines[] {
  const groups = Map.groupBy(blocked, ({ reason, stack, holder }) =>
    JSON.stringify([reason, stack, holder]),
  );
  return [...groups.values()]
    .map((same) => ({
      ...same[0]!,
      count: same.length,
      servers: same[0]!.servers && [...new Set(same.flatMap(({ servers = [] }) => servers))],
      waitedMs: same.reduce((max, { waitedMs }) => Math.max(max, waitedMs), 0),
    }))
    .toSorted((a, b) => rank(a) - rank(b) || b.waitedMs - a.waitedMs);
}

/** A goroutine that has waited for at least this long, in ms, is stuck and not merely busy. */
export const STUCK_MS = 2000;

/** Matches the functions for whose return a test waits. */
export const AWAITED: RegExp = /^(Clerk\.|Lock\.|ShardCtrler\.[A-Z]|RSM\.Submit|Worker$)/;

/**
 * Returns a sort key for blocked goroutines, lowest first. A stuck channel send comes first,
 * because the sender often holds the lock that other goroutines wait for.
 */
function rank(group: BlockedGoroutines): number {
  const isStuck = group.waitedMs >= STUCK_MS;
  if (isStuck && group.reason === 'chan send') return 0;
  if (isStuck && (isWaitingForLock(group) || isStarting(group))) return 1;
  return group.stack.some(({ function: name }) => AWAITED.test(name)) ? 2 : 3;
}

/** Returns true if the goroutines are still creating their server, which cannot listen yet. */
function isStarting({ stack }: BlockedGoroutines): boolean {
  return stack.some(({ function: name }) => /^(Make|MakeRSM|Start\w*Server\w*)$/.test(name));
}

function isWaitingForLock({ reason }: BlockedGoroutines): boolean {
  return reason.includes('Mutex');
}

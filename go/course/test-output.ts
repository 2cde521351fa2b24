/** Interprets the output of one test, including the reports of runtime/report.go. */
import { isTesterFile } from './course-packages.ts';

/** A line of the student's code or the tester. */
export interface Frame {
  /** The function without its package, for example `Raft.ticker`. */
  readonly function: string;
  /** The path relative to the root of the labs. */
  readonly file: string;
  readonly line: number;
}

/** Goroutines that are blocked in the same way at the same place. */
export interface BlockedGoroutines {
  readonly count: number;
  /** Go's name for what the goroutines wait for, for example `chan send`. */
  readonly reason: string;
  /** The longest wait of any of the goroutines, in ms of virtual time. */
  readonly waitedMs: number;
  /** The goroutines' calls within the student's code, innermost first. */
  readonly stack: readonly Frame[];
}

/** How a run of a test ended. It is inconclusive if one of Faultlab's own limits stopped it. */
export type TestStatus = 'passed' | 'failed' | 'skipped' | 'inconclusive';

/** The result of one test with one seed. */
export interface TestOutcome {
  readonly status: TestStatus;
  /** Why the test did not pass: the tester's message, a panic or a hang. */
  readonly reason?: string;
  /** Where the test failed, panicked or hung, innermost call first. */
  readonly stack: readonly Frame[];
  /** The student's goroutines that were stuck at that time, most suspicious first. */
  readonly blocked: readonly BlockedGoroutines[];
  /** The virtual time until the end or the failure, in ms. Undefined after a panic. */
  readonly virtualMs?: number;
  /** A hash of the run's schedule. Undefined after a panic. */
  readonly digest?: string;
}

/** The facts about a run that are needed to interpret its output. */
export interface OutputContext {
  readonly test: string;
  /** The import path of the labs, which starts the file names in stacks. */
  readonly module: string;
  /** The exit code, or the name of the signal that killed the process. */
  readonly exit: number | string;
}

type Failure = Pick<TestOutcome, 'status' | 'reason' | 'stack' | 'blocked' | 'virtualMs'>;

/** Decides the outcome of a test from its output. */
export function parseTestOutput(output: string, context: OutputContext): TestOutcome {
  const ended = /^faultlab: ended after (\d+) ms, \d+ switches, digest 0x(\w+)$/m.exec(output);
  const totals = ended && { virtualMs: Number(ended[1]), digest: ended[2]!.padStart(16, '0') };
  const failure =
    reportedFailure(output, context) ??
    stoppedRun(output, context) ??
    (context.exit === 0 ? undefined : crash(output, context));
  return { stack: [], blocked: [], ...totals, ...(failure ?? cleanExit(output, context)) };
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
    stack: framesIn(ownStack, context),
    // Report the blocked goroutines only if one of them waits for a lock. A blocked channel send
    // alone is normal, because the tester stops receiving from a crashed server's applyCh.
    blocked: blocked.some(isWaitingForLock) ? blocked : [],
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
    .filter((line) => !/^\s+\S+\.go:\d+$/.test(line))
    .map((line) => line.trim())
    .join(' ');
}

/** Finds a run that the scheduler or its watchdog stopped. */
function stoppedRun(output: string, context: OutputContext): Failure | undefined {
  const stop = /^faultlab: stopped (\w+)$/m.exec(output);
  if (stop === null) return undefined;
  const report = output.slice(stop.index);
  const blocked = blockedIn(report, context);
  const stacks = report.split('\n\n');
  const stackOf = (pattern: RegExp): Frame[] =>
    framesIn(stacks.find((stack) => pattern.test(stack)) ?? '', context);
  const stack = stackOf(/^created by testing\.\(\*T\)\.Run/m);
  const running = stackOf(/^goroutine \d+ .*\[running/m);
  switch (stop[1]) {
    case 'deadlock':
      return { status: 'failed', reason: 'deadlock: all goroutines are blocked', stack, blocked };
    case 'timeout':
      return { status: 'failed', reason: 'the test did not finish in time', stack, blocked };
    case 'goroutines':
      return {
        status: 'failed',
        reason: 'more than 200,000 goroutines exist at once',
        stack,
        blocked,
      };
    case 'loop': {
      const reason = 'endless loop: a goroutine used 20 s of CPU time without blocking';
      return { status: 'failed', reason, stack: running, blocked: [] };
    }
    case 'stalled': {
      const reason =
        'stopped after 5 minutes in a blocking system call, or on an overloaded machine';
      return { status: 'inconclusive', reason, stack: running, blocked: [] };
    }
    case 'memory': {
      const reason = 'stopped because the test used more than 3 GB of memory';
      return { status: 'inconclusive', reason, stack: running, blocked: [] };
    }
    default: {
      const reason = 'stopped because the test needs more than about 90 s of CPU time';
      return { status: 'inconclusive', reason, stack, blocked };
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
  return { status: 'failed', reason, stack: framesIn(stack, context), blocked: [] };
}

/** Groups the blocked goroutines of a report that are inside the student's code. */
function blockedIn(report: string, context: OutputContext): BlockedGoroutines[] {
  const groups = new Map<string, BlockedGoroutines>();
  for (const match of report.matchAll(/^faultlab: blocked for (\d+) ms in (.*)\n((?:.+\n)*)/gm)) {
    const frames = framesIn(match[3]!, context);
    const stack = frames.filter(({ file }) => !isTesterFile(file));
    if (stack.length === 0) continue;
    const reason = frames[0]!.file.startsWith('labrpc/') ? 'RPC' : match[2]!;
    const key = JSON.stringify([reason, stack]);
    const { count = 0, waitedMs = 0 } = groups.get(key) ?? {};
    groups.set(key, {
      count: count + 1,
      reason,
      waitedMs: Math.max(waitedMs, Number(match[1])),
      stack,
    });
  }
  return [...groups.values()].toSorted((a, b) => rank(a) - rank(b) || b.waitedMs - a.waitedMs);
}

/** A goroutine that has waited for at least this long, in ms, is stuck and not merely busy. */
const STUCK_MS = 2000;

/**
 * Returns a sort key for blocked goroutines, lowest first. A stuck channel send comes first,
 * because the sender often holds the lock that other goroutines wait for.
 */
function rank(group: BlockedGoroutines): number {
  const isStuck = group.waitedMs >= STUCK_MS;
  if (isStuck && group.reason === 'chan send') return 0;
  if (isStuck && isWaitingForLock(group)) return 1;
  return group.stack.some(({ function: name }) => name.startsWith('Clerk.')) ? 2 : 3;
}

function isWaitingForLock({ reason }: BlockedGoroutines): boolean {
  return reason.includes('Mutex');
}

/** Extracts the frames that are in the labs' module from a stack in Go's format. */
function framesIn(stack: string, { module }: OutputContext): Frame[] {
  const [calls = ''] = stack.split(/^created by /m);
  return [...calls.matchAll(/^(\S+)\(.*\)\n\t(.+?):(\d+)(?: .*)?$/gm)]
    .filter(({ 1: name, 2: file }) => file!.startsWith(`${module}/`) && !name!.includes('gowrap'))
    .map(({ 1: name, 2: file, 3: line }) => ({
      function: name!.replace(/^.*\/[^.]*\./, '').replace(/\(\*(\w+)\)/, '$1'),
      file: file!.slice(module.length + 1),
      line: Number(line),
    }));
}

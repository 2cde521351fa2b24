import { shortFunctionName } from '../build/source-text.ts';
import { NO_FILES, READ_ATTEMPT } from './no-file-system.ts';
import type { SlowHandler } from './slow-handlers.ts';

/** A call in a stack dump. `place` is a file and a line. */
interface StackFrame {
  readonly name: string;
  readonly place: string;
}

/** A goroutine from one of Go's stack dumps. */
interface Goroutine {
  /** The header, for example `goroutine 7 [sync.Mutex.Lock]`. */
  readonly title: string;
  /** The frames in the student's code, innermost first. */
  readonly frames: readonly StackFrame[];
  /** True if the goroutine is in a loop that does not wait. */
  readonly isBusy: boolean;
  /** True if the goroutine is inside a constructor such as `Make`. */
  readonly isMaking: boolean;
}

/**
 * Maps each request of the simulator, such as `state`, to the Go function that it calls, such as
 * `GetState`. The error message for a call that does not return uses these names.
 */
const FUNCTION_NAMES: Readonly<Record<string, string>> = {
  start: 'Start',
  state: 'GetState',
  done: 'Done',
  make: 'the function that makes the server',
};

/** The state shown for a goroutine in a busy loop. See shims/host/loop.go. */
const BUSY = '[a loop that does not wait]';

/** Matches Go's state of a goroutine that is blocked on a lock or a channel. */
const BLOCKED = /\[(sync\.(RW)?Mutex\.R?Lock|semacquire|chan send|chan receive)/;

/** Go's errors for features that the simulator lacks, each with a clearer replacement. */
const UNSUPPORTED: readonly (readonly [RegExp, string])[] = [
  [/: not implemented on js$/, `: ${NO_FILES}`],
  [/ on \[::1\]:53: .*$/, ': Faultlab simulates labrpc and net/rpc, but no other sockets'],
  [
    /(?<=dial \w+ \S+): .*connection refused$/i,
    ': Faultlab simulates labrpc and net/rpc, but no other sockets',
  ],
  [/: executable file not found in \$PATH$/, ': Faultlab cannot run other programs'],
];

function explainUnsupported(line: string): string {
  return UNSUPPORTED.reduce(
    (text, [pattern, replacement]) => text.replace(pattern, replacement),
    line,
  );
}

/**
 * Returns the index of the line that reports a panic or an exit, or -1. Stack dumps follow that
 * line.
 */
function exitLineIndex(printed: readonly string[]): number {
  return printed.findIndex((line) => /^(panic: |fatal error: |exit code \d+$)/.test(line));
}

/** Returns the program's own output, without the runtime's report of a panic or an exit. */
export function outputBeforeExit(printed: readonly string[]): readonly string[] {
  const from = exitLineIndex(printed);
  return from === -1 ? printed : printed.slice(0, from);
}

/** A Go process has panicked or called `os.Exit`. The stack shows the student's Go frames. */
export class GoExitError extends Error {
  readonly exitCode: number;
  readonly isPanic: boolean;
  /** The message and the innermost frame, on one line. */
  readonly summary: string;
  /** The file and line of the innermost frame, if the student's code has one. */
  readonly place: string | undefined;

  /** @param module the import path of the student's module, which prefixes its file names */
  constructor(exitCode: number, printed: readonly string[], module: string) {
    const from = exitLineIndex(printed);
    const cause = explainUnsupported(printed[from] ?? 'exit code');
    const own = outputBeforeExit(printed);
    const details = [
      own.find((line) => line.startsWith(READ_ATTEMPT)),
      explainUnsupported(own.at(-1) ?? ''),
    ];
    const parts = [`the program ends itself with exit code ${exitCode}`, ...details];
    const isExit = cause.startsWith('exit code');
    super(isExit ? parts.filter((part) => part !== undefined && part !== '').join('; ') : cause);
    this.name = 'Error';
    // Go prints the failing goroutine first.
    const [failed] = parseGoroutines(printed.slice(Math.max(0, from)), module);
    const where =
      failed === undefined ? [] : [...failed.frames.map(frameLine), `    in ${failed.title}`];
    this.stack = [this.message, ...where].join('\n');
    this.exitCode = exitCode;
    this.isPanic = !isExit;
    this.place = failed?.frames[0]?.place.replace(`${module}/`, '');
    this.summary = [this.message, ...(failed?.frames.slice(0, 1).map(frameLine) ?? [])]
      .map((line) => line.trim())
      .join(' ');
  }
}

/** A call into a Go process has not returned, usually because of a deadlock. */
export class BlockedCallError extends Error {
  /**
   * A one-line description for the trace. It says where the held locks were taken, if that is
   * known.
   */
  readonly line: string;
  /**
   * True if the blocked call is not an error. A MapReduce coordinator's `Done` may block until the
   * job ends, as long as it is not waiting for a lock.
   */
  readonly isAllowed: boolean;

  constructor(call: string, ms: number, printed: readonly string[], module: string) {
    const name = FUNCTION_NAMES[call] ?? call;
    const all = parseGoroutines(printed, module).filter(({ frames }) => frames.length > 0);
    const isBusy = all.some((one) => one.isBusy);
    const waits =
      call === 'make'
        ? 'it must return quickly. Start a goroutine for work that blocks'
        : 'a goroutine is blocked while it holds the lock';
    const why = isBusy ? 'a loop does not end' : waits;
    super(`${name} has not returned for ${ms / 1000} s: ${why}`);
    this.name = 'Error';
    this.isAllowed = call === 'done' && !all.some((one) => isInDone(one) && waitsForLock(one));
    const blocked = all.filter((one) =>
      call === 'make' ? one.isMaking : one.isBusy || BLOCKED.test(one.title),
    );
    // Goroutines blocked on a channel come first, because one of them may hold the lock that the
    // others want.
    const sorted = blocked.toSorted(
      (a, b) =>
        Number(waitsForLock(a)) - Number(waitsForLock(b)) || b.frames.length - a.frames.length,
    );
    // Many goroutines are blocked at the same line. Show each line once.
    const places = new Map<string, string>();
    for (const { title, frames } of sorted) {
      const place = frames.slice(0, 2).map(frameLine).join('\n');
      if (!places.has(place)) places.set(place, `    in ${title}`);
    }
    this.stack = [this.message, ...[...places].slice(0, 4).flat()].join('\n');
    const held = printed.flatMap((line) => /^lock taken at (.*)$/.exec(line)?.[1] ?? []);
    const blockedCall = `${name} has not returned for ${ms / 1000} s`;
    const description =
      held.length > 1
        ? `at ${held.join(' and ')}: ${blockedCall}: the locks taken there are still held`
        : `at ${held[0]}: ${blockedCall}: the lock taken there is still held`;
    this.line = held.length === 0 ? this.message : description;
  }
}

/**
 * Returns a trace line that says where the goroutine of an unanswered RPC is blocked. Returns
 * undefined if the stack dump has no such goroutine.
 */
export function describeBlockedHandler(
  { method, waitedMs }: SlowHandler,
  printed: readonly string[],
  module: string,
): string | undefined {
  const handler = `.${method.split('.').at(-1)}`;
  const blocked = parseGoroutines(printed, module).find(({ frames }) =>
    frames.at(-1)?.name.endsWith(handler),
  );
  if (blocked === undefined) return undefined;
  const { name, place } = blocked.frames[0]!;
  const state = /\[([^,\]]*)/.exec(blocked.title)?.[1];
  return (
    `at ${place.slice(module.length + 1)}: the handler of ${method} has been waiting for ` +
    `${Math.floor(waitedMs / 1000)} s in ${shortFunctionName(name)} (${state})`
  );
}

/** Returns the two innermost calls of the goroutine that runs a function, such as `Worker`. */
export function placeWithin(
  outermost: string,
  printed: readonly string[],
  module: string,
): string | undefined {
  return parseGoroutines(printed, module)
    .find(({ frames }) => frames.at(-1)?.name.endsWith(`.${outermost}`))
    ?.frames.slice(0, 2)
    .map(({ name, place }) => `${place.replace(`${module}/`, '')} (${shortFunctionName(name)})`)
    .join(', called from ');
}

function waitsForLock({ title }: Goroutine): boolean {
  return title.includes('Lock');
}

function isInDone({ frames }: Goroutine): boolean {
  return frames.at(-1)!.name.endsWith('.Done');
}

function frameLine({ name, place }: StackFrame): string {
  return `    at ${name} (${place})`;
}

/**
 * Parses a stack dump, in which each frame takes two lines: the function, then the file and line.
 */
function parseGoroutines(lines: readonly string[], module: string): Goroutine[] {
  const starts = [...lines.keys()].filter((i) => /^goroutine \d+/.test(lines[i]!));
  return starts.map((start) => {
    const frames: StackFrame[] = [];
    const title = lines[start]!.replace(/:$/, '');
    let [isBusy, isMaking] = [false, false];
    for (let i = start + 1; i + 1 < lines.length && lines[i] !== ''; i += 2) {
      isBusy ||= lines[i]!.includes('/faultlab/host.pauseLoop');
      isMaking ||= lines[i]!.includes('/faultlab/program.Fill(');
      const place = /^\t(.*?:\d+)/.exec(lines[i + 1]!)?.[1] ?? '';
      // Frames in the standard library and in Faultlab's shims do not help the student.
      const isOwn = place.startsWith(`${module}/`) && !/\/(faultlab|labrpc|labgob)\//.test(place);
      // Only the file names of third-party modules contain a version.
      const isDependency = /@v\d/.test(place);
      if (!(isOwn || isDependency) || lines[i]!.startsWith('created by ')) continue;
      frames.push({ name: lines[i]!.replace(/\([^()]*\)$/, ''), place });
    }
    return { title: isBusy ? title.replace(/\[.*\]/, BUSY) : title, frames, isBusy, isMaking };
  });
}

/**
 * Stops endless loops and recursion, and follows the running statement. A page cannot interrupt a
 * worker to ask at which line it hangs.
 */
import { parse, type AnyNode } from 'acorn';
import { childrenOf } from '../../../../framework/common/javascript/syntax.ts';
import type { BundlePosition } from '../reports.ts';

/** The most iterations of all loops in one event. It is a count, so that it is deterministic. */
const MAX_TURNS = 5_000_000;

/**
 * The longest time for the statements of one event, in ms. It stops a recursion, and a loop whose
 * iterations are slow or allocate much, before the browser ends the tab for lack of memory.
 */
const MAX_MS = 3000;

/** A longer time between two readings of the clock counts as this, because a machine can sleep. */
const MAX_GAP_MS = 300;

const STEPS_PER_CLOCK = 64;

/** The running statement is reported at this interval, in ms. */
const SAMPLE_MS = 100;

const GUARD = '__step';

/** The start of the message with which code is stopped. */
export const ENDLESS_CODE = 'this code was stopped';

// Capture this global now, because the simulator replaces it during a run.
const now = performance.now.bind(performance);

let turns = 0;
let steps = 0;
/** Undefined until the clock has been read in the current event. */
let clockMs: number | undefined;
let elapsedMs = 0;
let maxMs = MAX_MS;
let stop: RangeError | undefined;
let last: BundlePosition | undefined;
let sampledMs = 0;
let follower: { report(at: BundlePosition): void; readonly seen: Set<BundlePosition> } | undefined;

/** Starts to count from zero. Call it before each event. */
export function resetLoopGuard(): void {
  turns = elapsedMs = 0;
  clockMs = stop = undefined;
}

/** Returns the statement that has started last. */
export function lastStatement(): BundlePosition | undefined {
  return last;
}

/**
 * Reports each statement of `work` before it first runs, and the running one at intervals. To
 * report them all would be too slow.
 */
export async function followStatements<T>(
  report: (at: BundlePosition) => void,
  work: () => Promise<T>,
): Promise<T> {
  follower = { report, seen: new Set() };
  try {
    return await work();
  } finally {
    follower = undefined;
  }
}

/**
 * Limits only the number of iterations while `work` repeats a run that is known to end. Recording
 * makes loops much slower, so the time limit could stop one that the original run has finished.
 */
export async function withoutTimeLimit<T>(work: () => Promise<T>): Promise<T> {
  maxMs = Infinity;
  try {
    return await work();
  } finally {
    maxMs = MAX_MS;
  }
}

/** Precedes each statement, and each iteration of a loop. */
function step(at: BundlePosition, isTurn: boolean): void {
  last = at;
  if (follower?.seen.has(at) === false) {
    follower.seen.add(at);
    follower.report(at);
  }
  if (++steps % STEPS_PER_CLOCK === 0) readClock(at);
  if (isTurn) turns++;
  if (turns < MAX_TURNS && elapsedMs < maxMs) return;
  // Throw at every further step, in case the code catches the error.
  throw (stop ??= new RangeError(
    `${ENDLESS_CODE}, because it ran too long without waiting. Check that its loop or ` +
      'recursion ends, or awaits something that takes time, such as env.sleep or a call',
  ));
}

function readClock(at: BundlePosition): void {
  const nowMs = now();
  elapsedMs += Math.min(nowMs - (clockMs ?? nowMs), MAX_GAP_MS);
  clockMs = nowMs;
  if (nowMs - sampledMs < SAMPLE_MS) return;
  sampledMs = nowMs;
  follower?.report(at);
}

/**
 * Evaluates an expression whose statements are guarded. Its line numbers do not change, and the
 * calls are added at the ends of lines, so that the source map still applies to its columns.
 */
export function evaluateGuarded(source: string, filename: string): unknown {
  const insertions: [at: number, text: string][] = [];
  const positions: BundlePosition[] = [];
  const call = ({ loc }: AnyNode, isTurn: boolean): string =>
    `;${GUARD}(${positions.push(loc!.start) - 1},${isTurn});`;
  const visit = (node: AnyNode): void => {
    if (/^(While|DoWhile|For|ForOf|ForIn)Statement$/.test(node.type)) {
      const { body } = node as { body: AnyNode };
      if (body.type === 'BlockStatement') insertions.push([body.start + 1, call(node, true)]);
      // The brace must precede the call for the next statement, which has the same position.
      else insertions.unshift([body.start, `{${call(node, true)}`], [body.end, '}']);
    }
    if (node.type === 'BlockStatement')
      for (const [i, statement] of node.body.entries())
        if (!('directive' in statement))
          insertions.push([node.body[i - 1]?.end ?? node.start + 1, call(statement, false)]);
    childrenOf(node).forEach(visit);
  };
  visit(parse(source, { ecmaVersion: 'latest', locations: true }));
  const sorted = insertions.toSorted(([a], [b]) => a - b);
  const pieces = sorted.map(([at, text], i) => source.slice(sorted[i - 1]?.[0] ?? 0, at) + text);
  const guarded = pieces.join('') + source.slice(sorted.at(-1)?.[0] ?? 0);
  // oxlint-disable-next-line no-eval -- this worker exists to run the student's code
  const bind = globalThis.eval(`(${GUARD}) => ${guarded}\n//# sourceURL=${filename}`) as (
    guard: (index: number, isTurn: boolean) => void,
  ) => unknown;
  return bind((index, isTurn) => step(positions[index]!, isTurn));
}

/** Stops endless loops. A page cannot interrupt a worker to ask at which line it hangs. */
import { parse, type AnyNode } from 'acorn';

/** The most iterations of all loops in one event. It is a count, so that it is deterministic. */
const MAX_TURNS = 5_000_000;

/**
 * The longest time for the loops of one event, in ms. It stops a loop whose iterations are slow or
 * allocate much, before the browser ends the tab for lack of memory.
 */
const MAX_MS = 3000;

/** A longer time between two readings of the clock counts as this, because a machine can sleep. */
const MAX_GAP_MS = 300;

const TURNS_PER_CLOCK = 64;

const GUARD = '__loopTurn';

/** The start of the message with which a loop is stopped. */
export const ENDLESS_LOOP = 'this loop was stopped';

// Capture this global now, because the simulator replaces it during a run.
const now = performance.now.bind(performance);

let turns = 0;
let clockMs = 0;
let elapsedMs = 0;
let maxMs = MAX_MS;

/** Starts to count from zero. Call it before each event. */
export function resetLoopGuard(): void {
  turns = elapsedMs = 0;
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

function guard(): void {
  if (++turns % TURNS_PER_CLOCK !== 0 && turns < MAX_TURNS) return;
  const lastMs = clockMs;
  clockMs = now();
  if (turns > TURNS_PER_CLOCK) elapsedMs += Math.min(clockMs - lastMs, MAX_GAP_MS);
  if (turns < MAX_TURNS && elapsedMs < maxMs) return;
  // Throw at every further turn, in case the code catches the error.
  turns = MAX_TURNS;
  throw new RangeError(
    `${ENDLESS_LOOP}, because it ran too long without waiting. ` +
      'Check its condition, and that each env.sleep or call in it has an await',
  );
}

/** Evaluates an expression whose loops are guarded. Its line numbers do not change. */
export function evaluateGuarded(source: string, filename: string): unknown {
  const insertions: [at: number, text: string][] = [];
  const visit = (node: AnyNode): void => {
    if (/^(While|DoWhile|For|ForOf|ForIn)Statement$/.test(node.type)) {
      const { type, start, end } = (node as { body: AnyNode }).body;
      if (type === 'BlockStatement') insertions.push([start + 1, `${GUARD}();`]);
      else insertions.push([start, `{${GUARD}();`], [end, '}']);
    }
    for (const child of Object.values(node).flat() as (AnyNode | null)[])
      if (typeof child?.type === 'string') visit(child);
  };
  visit(parse(source, { ecmaVersion: 'latest' }));
  const sorted = insertions.toSorted(([a], [b]) => a - b);
  const pieces = sorted.map(([at, text], i) => source.slice(sorted[i - 1]?.[0] ?? 0, at) + text);
  const guarded = pieces.join('') + source.slice(sorted.at(-1)?.[0] ?? 0);
  // oxlint-disable-next-line no-eval -- this worker exists to run the student's code
  const bind = globalThis.eval(`(${GUARD}) => ${guarded}\n//# sourceURL=${filename}`) as (
    turn: () => void,
  ) => unknown;
  return bind(guard);
}

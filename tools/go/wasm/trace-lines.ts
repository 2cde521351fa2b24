/** Separates a solution's own output from the lines that shims/host/tell.go adds to a trace. */
import type { Env } from '../../../sim/index.ts';
import { traceLine } from '../../../sim/machine/incarnation-env.ts';

/** The character before a line that the explanation of a failure repeats. */
export const WARNING = '\u001C';

/** The label in the trace of the lines that start with each character. */
const LABELS: Readonly<Record<string, string>> = {
  [WARNING]: 'log',
  '\u001D': 'log',
  '\u001E': 'note',
};

/** Returns the lines that the solution or Go's runtime has printed. */
export function ownLines(printed: readonly string[]): readonly string[] {
  return printed.length === 0 ? printed : printed.filter((line) => !(line.charAt(0) in LABELS));
}

/** Adds printed lines to the trace of a node. */
export function traceLines(env: Env, printed: readonly string[]): void {
  for (const line of printed) {
    const label = LABELS[line.charAt(0)];
    traceLine(env, label ?? 'output', label === undefined ? line : line.slice(1));
  }
}

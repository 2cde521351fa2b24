/** A place in a stack trace. A frame of Go code has no column. */
export interface StackFrame {
  readonly path: string;
  readonly line: number;
  readonly column: number | undefined;
}

/** Matches a frame. A path may contain " (", so only a frame that ends in ")" has a name. */
const FRAME = /^\s+at (?:.*? \((?=.*\)$))?(?:async )?(.*?):(\d+)(?::(\d+))?\)?$/gm;

/** Returns the frames of a stack trace that have a place, innermost first. */
export function stackFrames(stack: string): StackFrame[] {
  return Array.from(stack.matchAll(FRAME), ([, path, line, column]) => ({
    path: path!,
    line: Number(line),
    column: column === undefined ? undefined : Number(column),
  }));
}

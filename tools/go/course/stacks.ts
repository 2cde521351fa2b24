/** Reads the stacks that Go prints. */
import { shortFunctionName } from '../build/source-text.ts';
import { isTesterFile } from '../build/course-packages.ts';

/** A line of the student's code or the tester. */
export interface Frame {
  /** The function without its package, for example `Raft.ticker`. */
  readonly function: string;
  /** The path relative to the root of the labs. */
  readonly file: string;
  readonly line: number;
}

/**
 * Extracts the frames that are in the labs' module from a stack of the runtime or of the race
 * detector, innermost first.
 * @param module the import path of the labs, which starts the file names in stacks
 */
export function framesIn(stack: string, module: string): Frame[] {
  const [calls = ''] = stack.split(/^created by /m);
  return [...calls.matchAll(/^ *(\S+)\(.*\)\n(?:\t| {6})(.+?):(\d+)(?: .*)?$/gm)]
    .filter(({ 1: name, 2: file }) => file!.startsWith(`${module}/`) && !name!.includes('gowrap'))
    .map(({ 1: name, 2: file, 3: line }) => ({
      function: shortFunctionName(name!),
      file: file!.slice(module.length + 1),
      line: Number(line),
    }));
}

/**
 * Replaces the arguments in Go's stacks with `...`, as Go itself does for inlined calls. They are
 * raw words of memory, mostly addresses, and so differ between two runs of a seed.
 */
export function withoutArguments(output: string): string {
  return output.replaceAll(/\([{}, ._?\da-fx]+\)(?=\n\t\S[^\n]*\.(?:go|s):\d)/g, '(...)');
}

/** Returns true if a frame is in code that the student has written. */
export function isStudentFrame({ file }: Frame): boolean {
  return !isTesterFile(file);
}

/**
 * Formats a frame as `raft1/raft.go:12 (Raft.ticker)`. A closure has no number, as in
 * `Raft.ticker.func`, because the closures that Faultlab inserts change Go's numbering.
 */
export function describeFrame({ file, line, function: name }: Frame): string {
  return `${file}:${line} (${name.replace(/\.func\d+(\.\d+)*$/, '.func')})`;
}

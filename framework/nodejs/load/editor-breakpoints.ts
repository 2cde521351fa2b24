/** Lets an editor's debugger bind the user's breakpoints in bundles, which exist only in memory. */
import { pathToFileURL } from 'node:url';
import { isDebugged } from './is-debugged.ts';

/** How long a debugger gets to read a new bundle's source map and set its breakpoints, in ms. */
const BINDING_MS = 1000;

// During a run, `Atomics.wait` is simulated.
const { wait } = Atomics;

let isAlwaysLocated = false;

/**
 * Gives all later bundles a {@link locationComment}, even without a debugger. Their text, by whose
 * hash a breakpoint can name them, is then the same before and after a debugger attaches.
 */
export function locateAllBundles(): void {
  isAlwaysLocated = true;
}

/** Returns true if a debugger is present, or if {@link locateAllBundles} has announced one. */
export function expectsDebugger(): boolean {
  return isAlwaysLocated || isDebugged();
}

/**
 * Returns the comment that gives a bundle a path next to its sources, if a debugger is present.
 * When VS Code launches a program, it ignores the source maps of scripts outside the workspace.
 * Without a debugger the bundle has no path, so that its stack frames are equal on all machines.
 */
export function locationComment(file: string): string {
  if (!expectsDebugger()) return '';
  // V8 ignores a URL that contains a quote.
  return `\n//# sourceURL=${pathToFileURL(file).href.replaceAll("'", '%27')}`;
}

/**
 * Blocks briefly if a debugger is present. By default VS Code does not pause a program while it
 * reads a source map, and a whole run can take less time than that.
 */
export function waitForBreakpoints(): void {
  if (isDebugged()) wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, BINDING_MS);
}

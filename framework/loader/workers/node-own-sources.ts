import { readFileSync } from 'node:fs';
import { dirname, relative, resolve, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { originalPositionFor, TraceMap } from '@jridgewell/trace-mapping';
import { packageFile } from '../../common/node-package-file.ts';
import { runUserStep } from '../../definitions/judge/user-step.ts';

/** The fixed folder that the bundled command reports in stack traces; see cli/build/load.cjs. */
const SCRIPTS = 'file:///faultlab/dist/cli/';

/** Caches source maps, because reading one takes longer than most runs. */
const maps = new Map<string, TraceMap | undefined>();

/**
 * Maps Faultlab's own frames in a stack trace from the bundle back to the sources, such as
 * `<faultlab>/sim/kernel/kernel.ts:103:9`.
 */
export function inOwnSources(stack: string): string {
  const root = packageFile('.');
  const built = pathToFileURL(resolve(root, 'dist') + sep).href;
  const fileOf = (url: string): string | undefined => {
    if (url.startsWith(SCRIPTS))
      return fileURLToPath(new URL(url.slice(SCRIPTS.length), import.meta.url));
    return url.startsWith(built) ? fileURLToPath(url) : undefined;
  };
  return stack.replace(/(file:\S+?\.js):(\d+):(\d+)/g, (place, url: string, line, column) => {
    const file = fileOf(url);
    if (file === undefined) return place;
    const map = maps.getOrInsertComputed(file, () => mapOf(file));
    if (map === undefined) return place;
    const at = originalPositionFor(map, { line: Number(line), column: Number(column) - 1 });
    if (at.source === null) return place;
    const source = relative(root, resolve(dirname(file), at.source)).replaceAll(sep, '/');
    return `<faultlab>/${source}:${at.line}:${at.column + 1}`;
  });
}

/** Matches a frame of Faultlab. The labs are left out, because a user may have edited them. */
const OWN_FRAME =
  /<faultlab>\/(dist\/)?(framework|porcupine-ts|scenarios|sim|systems|tools)\/(?!.*\.test\.ts:)/;

/** Returns the frames of a stack with their places in the sources, except Node's or a library's. */
function sourceFrames(stack: string): string[] {
  const root = resolve(packageFile('.')) + sep;
  return inOwnSources(stack)
    .replaceAll(pathToFileURL(root).href, '<faultlab>/')
    .replaceAll(root, '<faultlab>/')
    .replaceAll('\\', '/')
    .split('\n')
    .filter((frame) => /:\d+:\d+|wasm:/.test(frame) && !/\bnode:|\/node_modules\//.test(frame));
}

/** Returns true if a stack has Faultlab's frames, and otherwise only Node's or a library's. */
function isOwnStack(stack: string): boolean {
  const frames = sourceFrames(stack);
  return frames.length > 0 && frames.every((frame) => OWN_FRAME.test(frame));
}

/**
 * Returns the functions that were running in some samples of a stack, each with its file, and the
 * most frequent first. Returns undefined unless most samples have only Faultlab's own code.
 */
export function ownFunctionsIn(stacks: readonly string[]): string[] | undefined {
  if (2 * stacks.filter(isOwnStack).length <= stacks.length) return undefined;
  const running = stacks.flatMap((stack) => sourceFrames(stack).slice(0, 1));
  const byFunction = Map.groupBy(running, (frame) => frame.replaceAll(/^\s*at |:\d+:\d+/g, ''));
  return [...byFunction].toSorted(([, a], [, b]) => b.length - a.length).map(([name]) => name);
}

/** Returns the frames of a stack that belong to the call of an operation's `step`. */
export function withinStep(stack: string): string {
  const frames = stack.split('\n');
  const wrapper = frames.findIndex((frame) => frame.includes(runUserStep.name));
  // The frame above the wrapper is the function that passes the arguments.
  return (wrapper > 1 ? frames.slice(0, wrapper - 1) : frames).join('\n');
}

function mapOf(file: string): TraceMap | undefined {
  try {
    return new TraceMap(readFileSync(`${file}.map`, 'utf8'));
  } catch {
    return undefined;
  }
}

/** Finds the source files of the bundled code that is on the call stack. */
import { fileURLToPath } from 'node:url';
import { originalColumn } from '../inserted-text.ts';

/** A 1-based position in a source file. */
export interface SourcePlace {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** Maps the 1-based positions in a bundle to their origin. */
interface BundleSources {
  /** Returns the position in the original source, according to the source maps. */
  readonly locate: (line: number, column: number) => SourcePlace | undefined;
  /** Returns the file that Node.js would run, which may have been compiled from that source. */
  readonly fileAt: (line: number) => string | undefined;
}

const bundles = new Map<string, BundleSources>();

/** Registers the functions that map positions in a bundle to their sources. */
export function addBundleSources(filename: string, sources: BundleSources): void {
  bundles.set(filename, sources);
}

/** Returns the source position of a stack frame, or undefined if it is not in a bundle. */
export function sourceOfFrame(site: NodeJS.CallSite): SourcePlace | undefined {
  const [filename, line] = [site.getFileName() ?? '', site.getLineNumber() ?? 1];
  const column = originalColumn(filename, line, site.getColumnNumber() ?? 1);
  return bundles.get(filename)?.locate(line, column);
}

/** Returns the innermost bundled file on the call stack, if there is one. */
export function runningFile(): string | undefined {
  for (const site of callSites()) {
    const file = bundles.get(site.getFileName() ?? '')?.fileAt(site.getLineNumber() ?? 1);
    if (file !== undefined) return file;
  }
  return undefined;
}

/** Returns the top frames of the call stack, or those below a function that is on it. */
export function callSites(
  below?: (...args: never[]) => unknown,
  limit: number = below === undefined ? 60 : 1,
): NodeJS.CallSite[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Error.prepareStackTrace = (_error, sites) => sites;
  Error.stackTraceLimit = limit;
  const holder = { stack: [] as NodeJS.CallSite[] };
  Error.captureStackTrace(holder, below);
  const { stack } = holder;
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return stack;
}

/** Returns the positions in bundled code that are on the call stack, innermost first. */
export function bundledCallers(): SourcePlace[] {
  return callSites().flatMap((site) => sourceOfFrame(site) ?? []);
}

/** Returns the path of the file that called `callee`, whether that file is bundled or not. */
export function callerFile(callee: (...args: never[]) => unknown): string | undefined {
  const [site] = callSites(callee);
  const name = site && (sourceOfFrame(site)?.file ?? site.getFileName());
  return name?.startsWith('file:') === true ? fileURLToPath(name) : (name ?? undefined);
}

/** Returns the name of the npm package that contains a file, or undefined if there is none. */
export function packageOf(file: string): string | undefined {
  const inPackage = /.*node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+)/.exec(file);
  return inPackage?.[1]?.replace('\\', '/');
}

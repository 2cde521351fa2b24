import { callSites, sourceOfFrame } from './call-sites.ts';
import { simulatedPathOf } from './simulated-path.ts';

const errorText = Error.prototype.toString;

/**
 * Formats the stack of an error in a program. The frames name the program's source files. Frames of
 * the host and of the simulator are left out, because a server may send a stack trace to a client,
 * and the run would then depend on where Faultlab is installed.
 */
export function formatStack(error: Error, sites: readonly NodeJS.CallSite[]): string {
  const frames = sites.flatMap((site) => {
    const place = sourceOfFrame(site);
    if (place === undefined) return [];
    const at = `${simulatedPathOf(place.file)}:${place.line}:${place.column}`;
    const name = site.getFunctionName();
    return [name === null ? `    at ${at}` : `    at ${name} (${at})`];
  });
  return [errorText.call(error), ...frames].join('\n');
}

/** Implements `util.getCallSites`, with the frames that {@link formatStack} would show. */
export function getCallSites(count?: unknown): object[] {
  const frames = callSites().flatMap((site) => {
    const place = sourceOfFrame(site);
    if (place === undefined) return [];
    const { file, line: lineNumber, column } = place;
    const names = { functionName: site.getFunctionName() ?? '', scriptName: simulatedPathOf(file) };
    return [{ ...names, scriptId: '0', lineNumber, columnNumber: column, column }];
  });
  return frames.slice(0, typeof count === 'number' ? count : 10);
}

import { originalPositionFor, TraceMap } from '@jridgewell/trace-mapping';
import type { Bundle } from '../../../framework/loader/user-code/compile.ts';
import { projectPath } from './paths.ts';
import type { BundlePosition, Place } from './reports.ts';

/** Returns the student's line for a position, or undefined if the bundler has added that code. */
export function placeInBundle({ map, folder }: Bundle, at: BundlePosition): Place | undefined {
  const { source, line } = originalPositionFor(new TraceMap(map), at);
  return source === null ? undefined : { path: projectPath(folder, source), line };
}

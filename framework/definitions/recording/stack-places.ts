/** Relates the stack of a JavaScript error to the files that a replay records. */
import { stackFrames } from '../judge/stack-frames.ts';

export interface StackPlace {
  readonly path: string;
  readonly line: number;
}

const ROOT = '<faultlab>';

/** Matches the files of Node.js and of the simulator, which throw for their callers. */
const PLATFORM = /^node:|^<faultlab>\/(sim|framework|tools\/go)\//;

/** Returns the places of a stack that are outside the platform, innermost first. */
export function stackPlaces(stack: string = ''): StackPlace[] {
  return stackFrames(stack)
    .filter(({ path, column }) => column !== undefined && !PLATFORM.test(path))
    .map(({ path, line }) => ({ path, line }));
}

/** Returns true if a place is in a file. Faultlab's own files have a path from its root. */
export function isInFile({ path }: StackPlace, file: string): boolean {
  const [own, other] = [path, file].map((one) => one.replaceAll('\\', '/'));
  return own!.startsWith(ROOT) ? `/${other}`.endsWith(own!.slice(ROOT.length)) : own === other;
}

/** Reads the reports of Go's race detector. */
import { describeFrame, framesIn, isStudentFrame, type Frame } from './stacks.ts';

/** One of the two memory accesses of a data race. */
export interface RaceAccess {
  /** For example `read` or `write`. */
  readonly kind: string;
  /** The innermost call in the student's code, or else in the tester. Undefined if unknown. */
  readonly frame?: Frame | undefined;
}

/** Two accesses to one variable that no lock or channel orders. */
export type Race = readonly [RaceAccess, RaceAccess];

const REPORT = /^WARNING: DATA RACE\n([^]*?)^={18}$/gm;

/**
 * Returns each distinct race in a test's output that involves the student's code.
 * @param module the import path of the labs
 */
export function racesIn(output: string, module: string): Race[] {
  const races = [...output.matchAll(REPORT)].map(([, report]): Race => {
    const [first = '', second = ''] = report!.split('\n\n');
    return [accessIn(first, module), accessIn(second, module)];
  });
  const own = races.filter((race) => race.some(({ frame }) => frame && isStudentFrame(frame)));
  return [...new Map(own.map((race) => [raceKey(race), race])).values()];
}

/** Returns true if an output has reports of races, and all of them are complete. */
export function hasCompleteRaces(output: string): boolean {
  return output.match(REPORT)?.length === output.split('WARNING: DATA RACE').length - 1;
}

/** Returns a string that is equal for two races between the same two lines, in either order. */
export function raceKey(race: Race): string {
  const lines = race.map(({ frame }) => `${frame?.file}:${frame?.line}`);
  return lines.toSorted().join(' ');
}

/** Describes a race in one line, with the write first. */
export function describeRace(race: Race): string {
  const accesses = race.map(
    ({ kind, frame }) => `${kind} at ${frame ? describeFrame(frame) : 'an unknown line'}`,
  );
  return `data race: ${accesses.toSorted().toReversed().join(' and ')}`;
}

function accessIn(block: string, module: string): RaceAccess {
  const kind = /^(?:Previous )?([\w ]+?) at 0x/.exec(block)?.[1]?.toLowerCase() ?? 'access';
  const frames = framesIn(block, module);
  return { kind, frame: frames.find(isStudentFrame) ?? frames[0] };
}

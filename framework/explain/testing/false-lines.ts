/**
 * An oracle for timelines. It reads each line as a user would, and compares what the line says with
 * the trace records of the events that it cites. It shares only the notation of values with the
 * code that writes the lines.
 */
import { failureTimeline, type TimelineLine, type TracedFailure } from '../timeline/timeline.ts';
import { Evidence } from './evidence.ts';
import { hiddenSteps } from './hidden-steps.ts';

/** The height at which even a short run is folded and selected, as on a small screen. */
const FEW_LINES = 16;

/** The height at which a run of a test is shown without gaps. */
const MANY_LINES = 1_000_000;

/**
 * Returns the lines that the trace does not support, and the steps that they hide, with the
 * reasons. It checks the whole timeline, the one that a report prints, and a very short one.
 * No line abbreviates its values.
 */
export function falseLines(run: TracedFailure): string[] {
  const timelines = [Infinity, undefined, FEW_LINES].map((lines) =>
    failureTimeline(run, { lines, room: Infinity }),
  );
  const evidence = new Evidence(run, timelines[0]!.endUs);
  const problems = timelines.flatMap(({ lines }) =>
    lines.flatMap((line) => {
      const { event, nodes, text, cause, isGap } = line;
      const problem = isGap ? undefined : evidence.problemOf(line);
      return problem === undefined ? [] : `${problem}: ${event} ${nodes.join()} ${cause}: ${text}`;
    }),
  );
  problems.push(...timelines.flatMap((timeline) => hiddenSteps(run, timeline)));
  // Without some kinds of line or with a stall's loop, the steps may share their lines differently.
  const comparable = timelines
    .slice(1)
    .filter(({ lines }) => lines.some(({ isGap }) => isGap))
    .filter(({ lines }) => !lines.some(({ isInLoop }) => isInLoop))
    .filter(
      ({ omissions }) => !omissions.some((kind) => /visible effect|printed lines/.test(kind)),
    );
  if (comparable.length === 0) return problems;
  const whole = stepsIn(failureTimeline(run, { lines: MANY_LINES, room: Infinity }).lines);
  return [...problems, ...comparable.flatMap(({ lines }) => falseGaps(stepsIn(lines), whole))];
}

function stepsIn(lines: readonly TimelineLine[]): TimelineLine[] {
  return lines.filter(({ type }) => type !== 'output');
}

/** Compares what the gaps of a timeline say with the lines of the whole one. */
function falseGaps(lines: readonly TimelineLine[], whole: readonly TimelineLine[]): string[] {
  let [steps, faults] = [0, 0];
  for (const { isGap, type, text } of lines) {
    steps += isGap ? Number(/(\d+) lines/.exec(text)![1]) : 1;
    faults += Number(isGap ? (/with (\d+) fault/.exec(text)?.[1] ?? 0) : type === 'fault');
  }
  return [
    steps !== whole.length && `the gaps imply ${steps} lines, and not ${whole.length}`,
    faults !== whole.filter(({ type }) => type === 'fault').length &&
      'the gaps miscount the faults',
  ].filter((problem) => problem !== false);
}

/** Describes a panic or an exit in the solution's own code. */
import { isStudentFrame } from '../stacks.ts';
import type { TestOutcome } from '../test-output.ts';
import type { ConvertedTrace } from './convert-trace.ts';
import type { FailureContext, FailureFacts } from './facts.ts';
import { findLastStep, isOnLine } from './find-step.ts';

/** Returns true if a process has ended in the solution's own code. */
function isCrash({ stack, stop }: TestOutcome): boolean {
  return stop === undefined && stack.some(isStudentFrame);
}

/** Returns undefined unless the process has ended in the solution's own code. */
export function crashFacts(
  traced: ConvertedTrace,
  { outcome, isTruncated }: Pick<FailureContext, 'outcome' | 'isTruncated'>,
): FailureFacts | undefined {
  if (!isCrash(outcome) || isTruncated) return undefined;
  const frame = outcome.stack.find(isStudentFrame)!;
  const { recording } = traced;
  const last = recording.events.at(-1);
  // A statement may start above the line that fails. A step on that line is then an older one.
  const step = findLastStep(
    recording,
    (one) => one === last,
    (site) =>
      frame.function.startsWith(site.within) &&
      isOnLine(recording, { ...frame, line: Math.min(site.line, frame.line) })(site),
  );
  // The line of the stack is marked, even if it has no step of its own, as an Unlock does not.
  const line = step?.site.line === frame.line ? {} : { line: frame.line };
  const starts =
    step === undefined ? [] : [{ step: step.id, ...line, remark: 'ended the process' }];
  return { event: last?.event, findings: [], related: [], starts, isCrash: true };
}

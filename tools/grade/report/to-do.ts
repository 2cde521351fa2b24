import type { CourseStep } from '../course-progress.ts';
import { placeIn } from '../outcome.ts';
import { unwrittenPart } from '../../../framework/definitions/judge/run-failure.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';

/** Says in one sentence what is missing for a test of a part that the student has not finished. */
export function toDoText({ test, stub }: CourseStep, result: RunResult): string {
  if (unwrittenPart(result) !== undefined) {
    const place = placeIn(result.stack)?.replace(/:\d+$/, '');
    const code = place === undefined ? 'code that' : `the code at ${place}, which`;
    return `${test.name} needs ${code} is not written yet.`;
  }
  const place = `${stub!.file}:${stub!.line}`;
  return `${test.name} does not pass yet. Write or remove the function at ${place}.`;
}

/** Describes runs and errors for the page. */
import { hintToShow } from '../../../grade/grading.ts';
import { placeIn } from '../../../grade/outcome.ts';
import type { RunResult } from '../../../../framework/definitions/judge/result.ts';
import { packs, partOf } from '../../packs.ts';
import type { ObstacleReport, Place, RunReport } from '../reports.ts';

/** Returns the first place such as `raft.ts:12` in a text. */
export function placeNamedIn(text: string | undefined): Place | undefined {
  const [, path, line] = /(?:^|[\s(])([\w./-]+\.[cm]?[jt]s):(\d+)/.exec(text ?? '') ?? [];
  return path === undefined ? undefined : { path, line: Number(line) };
}

export function runReport(test: string, result: RunResult): RunReport {
  // A cited rule is a fact about this run, whereas a hint may point elsewhere.
  const isHinted = result.rule === undefined && result.verdict !== 'pass';
  const hint = isHinted ? hintToShow(packs, result, partOf(test)) : undefined;
  return {
    test,
    result,
    place: placeNamedIn(placeIn(result.stack)),
    hint: hint && { guarantee: hint.guarantee, questions: hint.questions },
  };
}

export function errorReport(message: string): ObstacleReport & { kind: 'error' } {
  // The stack frames of the page's own scripts say nothing to a student.
  const own = message.replaceAll(/\n +at .*https?:.*/g, '');
  return { kind: 'error', message: own, place: placeNamedIn(own) };
}

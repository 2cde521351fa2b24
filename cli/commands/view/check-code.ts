/** Reads the source of the user's own check that a run has failed. */
import { existsSync, statSync } from 'node:fs';
import { readText } from '../../../framework/common/node-read-text.ts';
import type { FixtureInfo } from '../../../framework/harness/job/job.ts';
import { BODY_CHECKS } from '../../../framework/harness/job/shown-code.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import { stackFrames } from '../../../framework/definitions/judge/stack-frames.ts';
import type { StackPlace } from '../../../framework/definitions/recording/stack-places.ts';
import type { QuotedCode } from '../../../framework/report/page/run-parts.ts';

/** Matches a script in the working directory. A received plan must not reveal any other file. */
const OWN_SCRIPT = /^(?![/\\]|\w:|.*\.\.[/\\]).*\.[cm]?[jt]sx?$/;

/**
 * Returns the violated invariant from one of the user's files, or the statement at which a test
 * has thrown. Undefined for any other failure.
 * @param planFile the saved plan of the run, if there is one
 */
export function checkCode(
  info: FixtureInfo,
  { check, stack = '' }: RunResult,
  planFile: string | undefined,
): QuotedCode | undefined {
  const invariant = info.invariantPlaces?.find(({ name }) => name === check);
  if (invariant !== undefined) return quote('the violated invariant', invariant);
  const [frame] = check === BODY_CHECKS.passes ? stackFrames(stack) : [];
  if (frame === undefined || planFile === undefined || !OWN_SCRIPT.test(frame.path)) return;
  const savedMs = (file: string): number => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  // A replay does not run the test, so after an edit another statement may be at that line.
  const isEdited = savedMs(frame.path) > savedMs(planFile);
  return isEdited ? undefined : quote('the statement at which the test threw', frame);
}

function quote(title: string, { path, line }: StackPlace): QuotedCode | undefined {
  if (!existsSync(path)) return undefined;
  const lines = readText(path).split(/\r\n?|\n/);
  return { title, path, line, lines: statementAt(lines, line - 1) };
}

/** Returns a line, and those after it that are indented further or close its brackets. */
function statementAt(lines: readonly string[], first: number): string[] {
  const depthOf = (text: string): number => text.search(/\S/);
  const depth = depthOf(lines[first] ?? '');
  const rest = lines.slice(first + 1);
  const end = rest.findIndex((text) => text.trim() !== '' && depthOf(text) <= depth);
  const next = rest[end] ?? '';
  const isClosing = depthOf(next) === depth && /^\s*[)}\]]/.test(next);
  const all = lines.slice(first, end === -1 ? undefined : first + 1 + end + Number(isClosing));
  return all.slice(0, all.findLastIndex((text) => text.trim() !== '') + 1);
}

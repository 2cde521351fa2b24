/** Reads the definition of the user's invariant that a run has violated. */
import { existsSync } from 'node:fs';
import { readText } from '../../../framework/common/node-read-text.ts';
import type { FixtureInfo } from '../../../framework/harness/job/job.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import type { QuotedCode } from '../../../framework/report/page/run-parts.ts';

/** Returns undefined unless the failed check is an invariant from one of the user's files. */
export function invariantCode(info: FixtureInfo, { check }: RunResult): QuotedCode | undefined {
  const { path, line } = info.invariantPlaces?.find(({ name }) => name === check) ?? {};
  if (path === undefined || line === undefined || !existsSync(path)) return undefined;
  const lines = readText(path).split(/\r\n?|\n/);
  return { path, line, lines: statementAt(lines, line - 1) };
}

/** Returns a line, and those after it that are indented further or close its brackets. */
function statementAt(lines: readonly string[], first: number): string[] {
  const depthOf = (text: string): number => text.search(/\S/);
  const depth = depthOf(lines[first] ?? '');
  const rest = lines.slice(first + 1);
  const end = rest.findIndex((text) => text.trim() !== '' && depthOf(text) <= depth);
  const isClosing = /^\s*[)}\]]/.test(rest[end] ?? '');
  const all = lines.slice(first, end === -1 ? undefined : first + 1 + end + Number(isClosing));
  return all.slice(0, all.findLastIndex((text) => text.trim() !== '') + 1);
}

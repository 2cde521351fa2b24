/** Finds the section of a handout that a student should read. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Hint, LabPart } from '../../../framework/pack/pack.ts';
import { isFolder } from '../../../framework/loader/user-code/node-source-folder.ts';
import { packs } from '../../../scenarios/loaded-packs.ts';

export function labPart(part: string): LabPart | undefined {
  return packs.flatMap(({ labParts = [] }) => labParts).find(({ name }) => name === part);
}

/**
 * Returns the path and anchor of a part's handout, or undefined if the solution's folder lacks it.
 * @param rule the rule that a failure in that part cites, or else its hint. If it is from an
 * earlier   part, the result points there.
 */
export function handoutFor(
  solution: string,
  part: string,
  rule?: Pick<Hint, 'part'>,
): string | undefined {
  const handout = labPart(rule?.part !== undefined && rule.part < part ? rule.part : part)?.handout;
  if (handout === undefined) return undefined;
  const folder = isFolder(solution) ? solution : dirname(solution);
  return existsSync(join(folder, handout.split('#')[0]!)) ? join(folder, handout) : undefined;
}

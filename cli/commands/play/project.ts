/** Lets `play` run the code of the project in which it is started. */
import { statSync } from 'node:fs';
import { projectSolution } from '../../../framework/loader/user-code/node-project.ts';
import { exportsBelow, isFolder } from '../../../framework/loader/user-code/node-source-folder.ts';
import type { FixtureOptions } from '../../options/fixture-options.ts';
import { packs, packsNamed } from '../../../scenarios/loaded-packs.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';

/** Files that were written within this time were created together and not edited, in ms. */
const SAME_TIME_MS = 2000;

interface ProjectOptions extends Pick<FixtureOptions, 'impl' | 'pack'> {
  readonly lessons?: boolean;
  readonly out?: string;
}

/**
 * Returns the project's code and the name of the lab that was edited last. Returns undefined
 * outside a project, or if the arguments ask for anything but the user's labs.
 */
export async function projectFor(
  what: string | undefined,
  { impl: given, pack, lessons, out }: ProjectOptions,
): Promise<{ readonly impl: string; readonly lastEdited: string | undefined } | undefined> {
  if (lessons === true && given !== undefined)
    throw new UsageError("--lessons cannot be combined with --impl: lessons run Faultlab's code");
  const isLab = what === undefined || packsNamed(what.split('/')[0]!)[0]?.lab !== undefined;
  const impl = isLab && (given ?? pack ?? lessons ?? out) === undefined && projectSolution();
  if (!impl) return undefined;
  return { impl, lastEdited: isFolder(impl) ? await lastEditedLab(impl) : undefined };
}

async function lastEditedLab(folder: string): Promise<string | undefined> {
  const edits = (await exportsBelow(folder))
    .flatMap(({ name, file }) => {
      const lab = packs.find(({ components }) => components?.some((c) => c.layers.includes(name)));
      return lab === undefined ? [] : [{ lab: lab.name, timeMs: statSync(file).mtimeMs }];
    })
    .toSorted((a, b) => b.timeMs - a.timeMs);
  const [last] = edits;
  return last && last.timeMs - edits.at(-1)!.timeMs > SAME_TIME_MS ? last.lab : undefined;
}

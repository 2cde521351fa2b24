/** Assigns the labs to modules, for students who keep one copy of the course's code per lab. */
import path from 'node:path';
import { UserCodeError } from '../../../framework/common/user-code-error.ts';
import type { LabModule } from './node-module.ts';
import { SOLUTION_PACKAGES } from './node-skeleton.ts';

/** One copy of the course's code, and the labs to test in it (numbered with Raft as lab 3). */
export interface LabCopy {
  readonly module: LabModule;
  readonly labs: readonly number[];
}

/**
 * Chooses the copy of the course's code from which to take each lab that the student has started. A
 * copy for a later lab also contains the earlier labs, so each lab is taken from the least advanced
 * copy that contains it. If there are copies for the parts of one lab, such as `lab2a` and `lab2b`,
 * the last one is used.
 * @throws UserCodeError if the choice is ambiguous, as with the solutions of two students
 */
export function assignLabs(modules: readonly LabModule[]): LabCopy[] {
  const labs = [...new Set(modules.flatMap(startedLabs))].toSorted((a, b) => a - b);
  const lastLab = (module: LabModule): number => Math.max(...startedLabs(module));
  const chosen = labs.map((lab) => {
    const candidates = modules.filter((module) => startedLabs(module).includes(lab));
    const closest = Math.min(...candidates.map(lastLab));
    const tied = candidates.filter((module) => lastLab(module) === closest);
    if (new Set(tied.map(withoutLabNames)).size === 1) return tied.at(-1)!;
    const folders = tied.map(({ root }) => path.relative('.', root));
    throw new UserCodeError(
      `several folders contain the same lab. Pass only one of them: ${folders.join(', ')}`,
    );
  });
  return [...new Set(chosen)].map((module) => ({
    module,
    labs: labs.filter((_, i) => chosen[i] === module),
  }));
}

function withoutLabNames({ root }: LabModule): string {
  return root.replace(/(lab|part)[-_ ]?\d[-_ ]?[a-d]?/gi, '');
}

function startedLabs({ started }: LabModule): number[] {
  return SOLUTION_PACKAGES.filter(({ folder }) => started.includes(folder)).map(({ lab }) =>
    Number(lab.charAt('lab'.length)),
  );
}

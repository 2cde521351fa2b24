/** Assigns the labs to modules, for students who keep one copy of the course's code per lab. */
import type { LabModule } from './node-module.ts';
import { SOLUTION_PACKAGES } from './node-skeleton.ts';

/** A module, and the labs that are taken from it, in the current numbering. */
export interface LabCopy {
  readonly module: LabModule;
  readonly labs: readonly number[];
}

/**
 * Chooses one module for each started lab. A copy for a later lab also contains the earlier labs,
 * so the copy that stops closest to the lab wins. Among equals, such as `lab2a` and `lab2b`, the
 * last by name wins.
 */
export function assignLabs(modules: readonly LabModule[]): LabCopy[] {
  const labs = [...new Set(modules.flatMap(startedLabs))].toSorted((a, b) => a - b);
  const lastLab = (module: LabModule): number => Math.max(...startedLabs(module));
  const chosen = labs.map((lab) =>
    modules
      .filter((module) => startedLabs(module).includes(lab))
      .reduce((best, module) => (lastLab(module) <= lastLab(best) ? module : best)),
  );
  return [...new Set(chosen)].map((module) => ({
    module,
    labs: labs.filter((_, i) => chosen[i] === module),
  }));
}

function startedLabs({ started }: LabModule): number[] {
  return SOLUTION_PACKAGES.filter(({ folder }) => started.includes(folder)).map(({ lab }) =>
    Number(lab.charAt('lab'.length)),
  );
}

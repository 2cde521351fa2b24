/**
 * Decides whether later labs run the student's code of lab 2. If its constructor has another name,
 * they run Faultlab's instead, because their programs would otherwise not compile.
 */
import { declaredNames } from '../build/declarations.ts';
import type { Lab, LabModule } from '../build/node-module.ts';
import { readPackage } from '../build/node-sources.ts';

/** A package of lab 2 that the program of a later lab calls. */
interface Lab2Part {
  readonly lab: Lab;
  readonly folder: string;
  readonly make: string;
  /** The file in tools/go/shims that calls `make`, and the factory that it provides. */
  readonly shim: string;
  readonly layer: string;
}

const PARTS: readonly Lab2Part[] = [
  { lab: 'lab4', folder: 'kvsrv1/lock', make: 'MakeLock', shim: 'lab4/lock.go', layer: 'makeLock' },
  {
    lab: 'lab5',
    folder: 'kvsrv1',
    make: 'StartKVServer',
    shim: 'lab5/store.go',
    layer: 'makeKvServer',
  },
];

/** Returns the parts of lab 2 that are not started, or do not have the course's constructor. */
export function unusableLab2Parts({ root, started }: LabModule): Lab2Part[] {
  return PARTS.filter(
    ({ folder, make }) =>
      !started.includes(folder) || !readPackage(root, folder).flatMap(declaredNames).includes(make),
  );
}

/** Returns a note for each part of lab 2 that the student has written, but `lab` cannot use. */
export function lab2Notes(module: LabModule, lab: Lab): string[] {
  return unusableLab2Parts(module)
    .filter((part) => part.lab === lab && module.started.includes(part.folder))
    .map(({ folder, make }) => `${folder} has no function ${make}, so Faultlab's code replaces it`);
}

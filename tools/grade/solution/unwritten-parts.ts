/** Finds the tests that need a part of a lab which still has a stub of the skeleton. */
import { componentsOf } from '../../../framework/definitions/define/lab-component.ts';
import type { Pack } from '../../../framework/pack/pack.ts';
import { findStubs } from '../../../framework/loader/user-code/node-stubs.ts';
import { userFile } from '../../../framework/loader/user-code/node-user-code.ts';
import type { Stub } from '../../../framework/loader/user-code/stubs.ts';
import type { GradedTest } from '../grading.ts';
import { OPTIONAL_LAB } from '../../../scenarios/solution-exports.ts';
import type { CodeInfo } from '../../../framework/loader/user-code/code-info.ts';

/**
 * Returns the first stub that each test needs: one of its own part, or of a part that it builds on.
 * Such a test may fail without calling the stub, as when Raft persists nothing yet. A test that is
 * not in the result may still call a stub, which only a run shows.
 * @param reference the components in which the reference implementation runs
 */
export function neededStubs(
  packs: readonly Pack[],
  tests: readonly GradedTest[],
  { sources = [] }: CodeInfo,
  reference: readonly string[] = [],
): Map<GradedTest, Stub> {
  const stubs = packs
    .flatMap(({ components = [], labParts = [] }) => {
      // The stubs of a lab with one part do not say which of its tests they concern.
      if (labParts.length < 2) return [];
      const own = components.filter(({ name }) => !reference.includes(name));
      const files = sources
        .filter(({ layer }) => own.some(({ layers }) => layers.includes(layer)))
        .map(({ file }) => userFile(file));
      return findStubs(files).filter(({ part }) => labParts.some(({ name }) => name === part));
    })
    .toSorted((a, b) => Number(a.part > b.part) - Number(a.part < b.part));
  return stubsByTest(packs, tests, stubs);
}

/** Returns the first of some stubs, which are in course order, that each test needs. */
export function stubsByTest(
  packs: readonly Pack[],
  tests: readonly GradedTest[],
  stubs: readonly Stub[],
): Map<GradedTest, Stub> {
  const needs = ({ lab, part, component }: GradedTest, stub: Stub): boolean => {
    // The exercises of the introductory lab do not build on each other.
    if (lab === OPTIONAL_LAB) return stub.part === part;
    if (parseInt(stub.part) === lab) return stub.part <= part;
    const { buildsOn = [], snapshots } =
      componentsOf(packs).find(({ name }) => name === component) ?? {};
    const areOfSnapshots = [stub.part, part].every((one) => snapshots?.parts.includes(one));
    return buildsOn.includes(stub.part) || (areOfSnapshots && stub.part < part);
  };
  return new Map(
    tests.flatMap((test) => {
      const stub = stubs.find((one) => needs(test, one));
      return stub === undefined ? [] : [[test, stub] as const];
    }),
  );
}

/** Finds the tests that the arguments of `faultlab test` select. */
import { TEST_PACKAGES, type TestPackage } from '../../../../tools/go/build/course-packages.ts';
import { missingTestFiles, whyUnsupported } from '../../../../tools/go/course/node-test-suite.ts';
import type { CourseTest, TestSuite } from '../../../../tools/go/course/node-test-suite.ts';
import { labNumberIn, type Edition } from '../../../../tools/go/build/edition.ts';
import { assignLabs } from '../../../../tools/go/build/node-copies.ts';
import { findModules } from '../../../../tools/go/build/node-module.ts';
import { suiteOf } from '../../../../tools/grade/go/course-suite.ts';
import { withoutAlias } from '../../../../framework/definitions/define/lab-alias.ts';
import { UsageError } from '../../../../framework/common/usage-error.ts';
import { LAB_NAMES } from '../../../options/lab-names.ts';
import { currentLabName, splitLabs } from '../../options/labs.ts';
import { quoted } from '../../../../framework/report/shell-word.ts';

const LABS = [1, 2, 3, 4, 5];

/** The options that select tests. */
export interface TestFilter {
  readonly lab?: readonly string[];
  readonly run?: string;
  readonly tests?: string;
}

/** The selected tests of one copy of the labs. */
export interface Selection {
  readonly suite: TestSuite;
  readonly tests: readonly CourseTest[];
  /** The packages that are left out because they are still the course's skeleton. */
  readonly unstarted: readonly string[];
  /** The whole labs that `--lab` names, in the current numbering. Undefined without `--lab`. */
  readonly namedLabs: readonly number[] | undefined;
}

/** @throws UsageError if no test is selected, or if the tests cannot run on a virtual clock */
export function selectTests(path: string, filter: TestFilter): Selection[] {
  const modules = findModules(path);
  const pattern = parsePattern(filter.run ?? '');
  const copies = modules.length === 1 ? [{ module: modules[0]!, labs: LABS }] : assignLabs(modules);
  const available = copies.map(({ module, labs: assigned }) => {
    const reason = whyUnsupported(module);
    if (reason !== undefined) {
      const advice =
        process.platform === 'win32' ? ` Run this command in WSL. ${useGrade(path)}` : '';
      throw new UsageError(`cannot run the tests of ${path}, because ${reason}.${advice}`);
    }
    const suite = suiteOf(module, filter.tests);
    const own = new Set(assigned.map((lab) => labNumberIn(module.edition, lab)));
    return { suite, tests: suite.tests.filter(({ lab }) => own.has(lab)) };
  });
  const all = available.flatMap(({ tests }) => tests);
  const isKnown = (lab: string): boolean => all.some((test) => namesOf(test).includes(lab));
  const { edition } = modules[0]!;
  // The edition's own names take precedence over the current ones.
  const labs = splitLabs(filter.lab ?? []).map(
    (lab) =>
      [lab.toLowerCase(), currentLabName(lab)].find(isKnown) ??
      numberIn(edition, lab.toLowerCase()),
  );
  const unknown = labs.filter((lab) => !isKnown(lab));
  if (all.length === 0 || unknown.length > 0) {
    const suite = available[0]?.suite ?? suiteOf(modules[0]!, filter.tests);
    throw new UsageError(whyNoTests(path, filter.tests ?? path, suite, all, unknown));
  }
  const isSelected = (test: CourseTest): boolean =>
    pattern.test(test.name) &&
    (labs.length === 0 || labs.some((lab) => namesOf(test).includes(lab)));
  // Run a lab that `--lab` names even if its code looks like the unchanged skeleton, because that
  // detection can be wrong.
  const isRun = (test: CourseTest): boolean => test.isStarted || labs.length > 0;
  const selections = available.map(({ suite, tests }) => {
    const selected = tests.filter(isSelected);
    const unstarted = new Set(selected.filter((test) => !isRun(test)).map(({ folder }) => folder));
    const isNamed = (lab: number): boolean =>
      labs.includes(String(labNumberIn(suite.module.edition, lab)));
    const namedLabs = labs.length === 0 ? undefined : LABS.filter(isNamed);
    return { suite, tests: selected.filter(isRun), unstarted: [...unstarted], namedLabs };
  });
  if (selections.some(({ tests }) => tests.length > 0)) {
    return selections.filter(({ tests }) => tests.length > 0);
  }
  throw new UsageError(
    all.some(isSelected)
      ? `the selected labs in ${path} are still the course's skeleton. Use --lab to run one anyway.`
      : `--run: no test of the selected labs matches "${filter.run}"`,
  );
}

/** Replaces a lab's name with its number in an edition, if the edition has that lab. */
function numberIn(edition: Edition, name: string): string {
  const lab = LAB_NAMES.indexOf(withoutAlias(name)) + 1;
  const number = labNumberIn(edition, lab);
  // In an edition without today's lab 2, its number belongs to the next lab.
  return lab === 0 || number === labNumberIn(edition, lab + 1) ? name : String(number);
}

/**
 * @param where the folder with the test files
 * @param all the tests that can run
 * @param unknown the values of `--lab` that select none of those tests
 */
function whyNoTests(
  path: string,
  where: string,
  suite: TestSuite,
  all: readonly CourseTest[],
  unknown: readonly string[],
): string {
  const { edition } = suite.module;
  const isNamed = ({ lab, folder }: TestPackage): boolean =>
    unknown.some((name) => name === folder || Number.parseInt(name) === labNumberIn(edition, lab));
  const named = TEST_PACKAGES.filter(({ lab }) => lab !== 2 || edition >= 2024).filter(isNamed);
  const labs = [...new Set(named.map(({ lab }) => lab))];
  const missing = missingTestFiles(suite, unknown.length > 0 ? labs : undefined);
  if (labs.includes(1) && edition < 2026) {
    return (
      'there is no mr/mr_test.go. Until 2025, the course tested lab 1 with a shell script, ' +
      `which cannot run on a virtual clock. ${useGrade(path, [1])}`
    );
  }
  if (all.length === 0 || missing !== '') {
    const selected = unknown.length > 0 ? ' for the selected labs' : '';
    return (
      `${where} has no _test.go files that can run${selected}` +
      `${missing && ` (missing: ${missing})`}. ${useGrade(path, labs)}`
    );
  }
  const known = new Set([...all.map(({ part }) => part), ...all.map(({ folder }) => folder)]);
  const choices = [...known].join(', ');
  return `--lab: this edition has no tests for "${unknown[0]}". Choose from ${choices}.`;
}

/** Returns the values of `--lab` that select a test, in lower case. */
function namesOf({ lab, part, folder }: CourseTest): string[] {
  return [String(lab), part.toLowerCase(), folder];
}

function parsePattern(text: string): RegExp {
  try {
    return new RegExp(text);
  } catch (error) {
    throw new UsageError(`--run: ${(error as Error).message}`);
  }
}

/** @param labs the labs to select, in the current numbering. Default: all */
function useGrade(path: string, labs: readonly number[] = []): string {
  const option = labs.length === 0 ? '' : ` --lab ${labs.map((lab) => LAB_NAMES[lab - 1]).join()}`;
  return `Use "faultlab grade ${quoted(path)}${option}", which runs Faultlab's ports of the tests.`;
}

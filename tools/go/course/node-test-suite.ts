/** Lists the tests in a student's folder, and the files that they are compiled from. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { labNumberIn } from '../build/edition.ts';
import { filesOf, type LabModule } from '../build/node-module.ts';
import { whyRenamed } from '../build/node-renamed.ts';
import { functionsIn } from '../build/source-text.ts';
import { COURSE_TEST_FILE, isTesterFile, partOf, TEST_PACKAGES } from '../build/course-packages.ts';
import { programFile, type TestPackage } from '../build/course-packages.ts';

/** A student's code together with the tester that it is compiled with. */
export interface TestSuite {
  readonly module: LabModule;
  /** Maps each Go file, relative to the module's root, to the file on disk that provides it. */
  readonly files: ReadonlyMap<string, string>;
  /** The import path that the tester's files use for the labs. */
  readonly testerName: string;
  /** The tests of all lab packages, in the order of the course. */
  readonly tests: readonly CourseTest[];
}

/** One `Test...` function. */
export interface CourseTest {
  readonly name: string;
  /** The folder of the test's package, for example `kvraft1/rsm`. */
  readonly folder: string;
  /**
   * The test's lab number in the course year that the student's code was written for. For example,
   * Raft is lab 2 until 2023 and lab 3 since 2024.
   */
  readonly lab: number;
  /** The part of the lab, as it was named in that course year, for example `2C`. */
  readonly part: string;
  /**
   * True if the student has written code in the tested package, and false if it is still the
   * course's skeleton.
   */
  readonly isStarted: boolean;
  /** True if the test is in a file that the student added next to the course's test file. */
  readonly isStudentTest: boolean;
  /** The programs in main/ that the test starts. Undefined if it runs in one process. */
  readonly programs?: readonly string[] | undefined;
}

/**
 * Reads the tests of a module.
 * @param cleanTests a copy of the course whose tester replaces the one in the module
 */
export function readTestSuite(module: LabModule, cleanTests?: LabModule): TestSuite {
  const filesFrom = (source: LabModule, isWanted: (file: string) => boolean): [string, string][] =>
    filesOf(source)
      .filter(isWanted)
      .map((file) => [file, path.join(source.root, file)]);
  const files = new Map([
    // Start with the student's files other than tests, then overwrite the tester's files. The
    // student's copy thus provides any part of the tester that `cleanTests` lacks.
    ...filesFrom(module, (file) => !file.endsWith('_test.go')),
    ...filesFrom(cleanTests ?? module, isTesterFile),
  ]);
  return {
    module,
    files,
    testerName: (cleanTests ?? module).name,
    tests: packagesOf(module).flatMap((one) => testsOf(one, module, files)),
  };
}

/** Lists the packages in which the student has written code, but whose tests cannot run. */
export function untestedPackages({ module, tests }: TestSuite): TestPackage[] {
  return packagesOf(module).filter(
    ({ folder, solution = folder }) =>
      module.started.includes(solution) && !tests.some((test) => test.folder === folder),
  );
}

/**
 * Names what each of the {@link untestedPackages} lacks, such as `main/raft1d.go`.
 * @param labs the labs to consider, in the current numbering. Default: all
 */
export function missingTestFiles(suite: TestSuite, labs?: readonly number[]): string {
  const untested = untestedPackages(suite).filter(({ lab }) => labs?.includes(lab) ?? true);
  const missing = untested.flatMap((one) => {
    const programs = missingInMain(one, suite.module, suite.files);
    return programs.length > 0 ? programs : [`${one.folder}/*_test.go`];
  });
  return [...new Set(missing)].join(', ');
}

/** Returns why the course's tests cannot run on a virtual clock, or undefined if they can. */
export function whyUnsupported(module: LabModule): string | undefined {
  if (process.platform === 'win32') return "Go's virtual clock does not work on Windows";
  return whyRenamed(module);
}

/** Returns the packages that may have tests. Until 2025, lab 1 was tested by a shell script. */
function packagesOf({ edition }: LabModule): TestPackage[] {
  return TEST_PACKAGES.filter(({ lab }) => lab > 1 || edition >= 2026);
}

function programsOf({ programs }: TestPackage, { edition }: LabModule): CourseTest['programs'] {
  return edition >= 2026 ? programs : undefined;
}

/** Returns the paths of the input texts of lab 1, which lie next to its programs. */
export function inputTexts(files: TestSuite['files']): string[] {
  const folder = path.dirname(files.get(programFile('mrworker'))!);
  const names = readdirSync(folder).filter((name) => /^pg.*txt$/.test(name));
  return names.toSorted().map((name) => path.join(folder, name));
}

/** Lists the files in main/ that the tests of a package need, but that do not exist. */
function missingInMain(
  tested: TestPackage,
  module: LabModule,
  files: TestSuite['files'],
): string[] {
  const programs = (programsOf(tested, module) ?? []).map(programFile);
  const missing = programs.filter((file) => !files.has(file));
  const lacksInputs = tested.lab === 1 && missing.length === 0 && inputTexts(files).length === 0;
  return lacksInputs ? ['main/pg-*.txt'] : missing;
}

function testsOf(tested: TestPackage, module: LabModule, files: TestSuite['files']): CourseTest[] {
  const { folder, solution = folder } = tested;
  const { edition, started } = module;
  if (missingInMain(tested, module, files).length > 0) return [];
  const testFiles = [...files.keys()].filter(
    (file) => path.posix.dirname(file) === folder && file.endsWith('_test.go'),
  );
  const usual = programsOf(tested, module);
  const programs = usual && [...new Set([...usual, ...namedPrograms(folder, files)])];
  const hasCourseFile = testFiles.some((file) => COURSE_TEST_FILE.test(file));
  const tests = testFiles.flatMap((file) =>
    testNamesIn(readFileSync(files.get(file)!, 'utf8')).map((name) => ({
      name,
      folder,
      lab: labNumberIn(edition, tested.lab),
      part: partOf(name, tested, edition),
      isStarted: started.includes(solution),
      isStudentTest: hasCourseFile && !COURSE_TEST_FILE.test(file),
      programs,
    })),
  );
  return tests.toSorted((a, b) => Number(a.isStudentTest) - Number(b.isStudentTest));
}

/**
 * Lists the programs in main/ that a package's tester names. Students change them, for example to
 * store the configurations of lab 5 on the replicated servers of lab 4.
 */
function namedPrograms(folder: string, files: TestSuite['files']): string[] {
  return [...files]
    .filter(([file]) => path.posix.dirname(file) === folder && isTesterFile(file))
    .flatMap(([, location]) => [...readFileSync(location, 'utf8').matchAll(/["/](\w+)"/g)])
    .map(([, name]) => name!)
    .filter((name) => files.has(programFile(name)));
}

function testNamesIn(source: string): string[] {
  return functionsIn(source)
    .filter(({ name, isMethod }) => !isMethod && /^Test(?![a-z])/.test(name))
    .filter(({ parameters }) => /\*\s*(\w+\.)?T\s*$/.test(parameters))
    .map(({ name }) => name);
}

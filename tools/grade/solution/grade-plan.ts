/** Decides which tests grade a solution, before any of them runs. */
import { createHash } from 'node:crypto';
import { realpathSync } from 'node:fs';
import { relative, sep } from 'node:path';
import { isChallenge } from '../../go/build/course-packages.ts';
import {
  missingTestFiles,
  untestedPackages,
  whyUnsupported,
} from '../../go/course/node-test-suite.ts';
import type { CourseTest, TestSuite } from '../../go/course/node-test-suite.ts';
import { editionName, labNumberIn, type Edition } from '../../go/build/edition.ts';
import { assignLabs, type LabCopy } from '../../go/build/node-copies.ts';
import { isGoCode, rejectReferenceForGo } from '../../go/wasm/node-loader.ts';
import {
  aboutOf,
  findModules,
  findRenamedPackages,
  type LabModule,
} from '../../go/build/node-module.ts';
import { gradedTests, type GradedTest } from '../grading.ts';
import { layersOf, solutionExports } from '../../../scenarios/solution-exports.ts';
import { packs } from '../../../scenarios/loaded-packs.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { suiteOf } from '../go/course-suite.ts';
import {
  currentPartName,
  editionPartName,
  scenariosForGo,
  unportedTests,
} from '../go/go-scenarios.ts';
import { isAboutSolution, type GradeHost, type GradeJob } from './job.ts';
import { inspectFolder } from '../../../framework/loader/user-code/layer-files.ts';
import { isFolder, readFolder } from '../../../framework/loader/user-code/node-source-folder.ts';
import { withRaceStage } from '../go/race-stage.ts';
import { testsOf, type CourseStage, type GradePlan, type ScenarioStage } from './stages.ts';
import { authorshipOf } from '../authorship.ts';
import { planTests } from '../plan.ts';
import { markUnstarted, unstartedTests } from '../go/unstarted-packages.ts';
import { neededStubs } from './unwritten-parts.ts';
import type { CodeInfo } from '../../../framework/loader/user-code/code-info.ts';

const PORTS = "Faultlab's ports of the course's tests";

/** The labs in their current numbering. Lab 2 was added in 2024. */
const GO_LABS = [1, 2, 3, 4, 5];

/** @throws UsageError if there is nothing to grade */
export async function planGrade(
  host: GradeHost,
  job: GradeJob,
  interrupted: AbortSignal,
): Promise<GradePlan> {
  rejectReferenceForGo(job.file, job.reference);
  if (isGoCode(job.file)) return await planGoGrade(host, job, interrupted);
  const { file, labs } = job;
  if (job.tests !== undefined)
    throw new UsageError(`--tests is for Go, but ${file} is not Go code`);
  const code = await inspectSolution(host, file, interrupted, solutionExports(packs, labs));
  const { tests, ...plan } = planTests(packs, code, job);
  if (tests.length > 0) {
    const stubs = neededStubs(packs, tests, code, job.reference);
    const unwritten = [...stubs.keys()].map(({ name }) => name);
    return { ...plan, stages: [{ file, tests, unwritten }], notes: [] };
  }
  const { exported } = plan.code;
  if (exported.length < code.exported.length)
    throw new UsageError('--reference replaces all of your code in the selected tests');
  const tested = labs.length === 0 ? 'the labs' : labs.map(labTitle).join(', ');
  throw new UsageError(
    `${file} exports ${exported.join(', ') || 'nothing'}; ` +
      `the tests of ${tested} need one of ${layersOf(packs, labs).join(', ')}`,
  );
}

/** Describes a solution. A file that hangs or kills its worker does not affect the other files. */
async function inspectSolution(
  host: GradeHost,
  path: string,
  interrupted: AbortSignal,
  layers: readonly string[],
): Promise<CodeInfo> {
  try {
    return await host.inspectCode(path, interrupted, layers);
  } catch (error) {
    if (!isAboutSolution(error) || !isFolder(path)) throw error;
    return await inspectFolder(await readFolder(path, path), layers, (file) =>
      host.inspectCode(file, interrupted).catch((own: unknown) => {
        if (isAboutSolution(own)) return own.message;
        throw own;
      }),
    );
  }
}

async function planGoGrade(
  host: GradeHost,
  job: GradeJob,
  interrupted: AbortSignal,
): Promise<GradePlan> {
  const modules = findModules(job.file);
  const copies = assignLabs(modules);
  const plans: GradePlan[] = [];
  for (const copy of copies) {
    const file = modules.length === 1 ? job.file : relative('.', copy.module.root);
    const plan = planCopy({ ...job, file }, copy, await host.inspectCode(file, interrupted));
    plans.push(await withRaceStage(plan));
  }
  const stages = plans.flatMap((plan) => plan.stages).filter(({ tests }) => tests.length > 0);
  if (stages.length === 0) {
    const selected = job.labs.length > 0 ? ` for --lab ${job.labs.join(',')}` : '';
    throw new UsageError(
      `${job.name} has no tests${selected}: the lab is not started, or its edition has no such ` +
        `part. Found: ${modules.map(aboutOf).join('; ')}`,
    );
  }
  // The official tests run first. The race detector is last, because it needs a build of its own.
  const rankOf = (stage: CourseStage | ScenarioStage): number =>
    'suite' in stage ? 2 * Number(stage.isRaced === true) : Number(!stage.tests[0]!.isOfficial);
  const unused = modules
    .filter((module) => !copies.some((copy) => copy.module === module))
    .map(({ root }) => relative('.', root));
  const sources = copies.map(({ module, labs }) => {
    const numbers = labs.map((lab) => labNumberIn(module.edition, lab));
    return `Code for ${labList(numbers)}: ${relative('.', module.root)}`;
  });
  return {
    omitted: plans.flatMap(({ omitted = [] }) => omitted),
    missing: job.requiresLabs === true ? missingGoTests(job, copies, stages.flatMap(testsOf)) : [],
    authorship: plans.flatMap(({ authorship = [] }) => authorship),
    code: combinedCode(plans.map(({ code }) => code)),
    stages: stages.toSorted((a, b) => rankOf(a) - rankOf(b)),
    notes: [
      ...(modules.length > 1 ? sources : []),
      ...(unused.length > 0
        ? [`Not graded, because a later copy has the same labs: ${unused.join(', ')}`]
        : []),
      ...renamedPackageNotes(job, modules),
      ...new Set(plans.flatMap(({ notes }) => notes)),
      ...unstartedNote(job, copies),
    ],
  };
}

/** Chooses the tests for one copy of the course's code. Some students keep one copy per lab. */
function planCopy(job: GradeJob, copy: LabCopy, code: CodeInfo): GradePlan {
  const { file } = job;
  const { module } = copy;
  const { edition } = module;
  const parts = selectedParts(job, copy);
  const suite = suiteOf(module, job.tests);
  const runnable = runnableTests(suite);
  const selected = runnable.filter((test) => isInParts(test, parts, edition));
  const courseTests = selected.filter(isRequired);

  const ports = gradedTests(packs, parts, code.exported);
  const scenarios = scenariosForGo(packs, ports, edition).map((test) =>
    job.requiresLabs === true ? markUnstarted(test, module) : test,
  );
  const omitted = unportedTests(packs, ports, edition).filter(({ lab }) => !coversLab(suite, lab!));
  const omittedNames = omitted.map(({ name }) => name).join(', ');
  const official = scenarios.filter(({ isOfficial }) => isOfficial);
  const lab1Ports = official.filter(({ lab }) => lab === 1 && !coversLab(suite, lab));
  // All results use the same lab and part names: the edition's names if the course's test files can
  // run, and otherwise the current ones.
  const usesEditionNames = runnable.length > 0;
  const named = (tests: readonly GradedTest[]): readonly GradedTest[] =>
    usesEditionNames ? tests.map((test) => withEditionNames(test, edition)) : tests;
  const otherPorts = named(official.filter(({ lab }) => lab !== 1 && !coversLab(suite, lab!)));
  const additional = named(scenarios.filter(({ isOfficial }) => !isOfficial));

  return {
    code,
    omitted,
    authorship: authorshipOf(packs, scenarios, code),
    stages: [
      { file, tests: lab1Ports },
      { file, suite, tests: courseTests },
      { file, tests: otherPorts },
      { file, tests: additional },
    ],
    notes: [
      ...noteOn(
        courseTests,
        `the test files in ${job.tests ?? 'your folder'}, on a virtual clock.`,
      ),
      ...noteOn(lab1Ports, `${PORTS}.`),
      ...noteOn(otherPorts, `${PORTS}, because ${whyPortsRun(job, suite, parts)}.`),
      ...(omitted.length > 0 ? [`Not run, because they have no port: ${omittedNames}.`] : []),
      ...leftOutNotes(selected.filter((test) => !isRequired(test))),
      ...numberingNote(job.labs, edition, usesEditionNames),
    ],
  };
}

/** Returns the selected tests that are not `planned`, because their packages are not started. */
function missingGoTests(
  job: GradeJob,
  copies: readonly LabCopy[],
  planned: readonly GradedTest[],
): GradedTest[] {
  return GO_LABS.flatMap((lab) => {
    const { module } = copies.find(({ labs }) => labs.includes(lab)) ?? copies.at(-1)!;
    const { edition } = module;
    const parts = selectedParts(job, { module, labs: [lab] });
    if (parts.length === 0) return [];
    const runnable = runnableTests(suiteOf(module, job.tests));
    const courseTests = runnable.filter(
      (test) => isInParts(test, parts, edition) && isGraded(test),
    );
    const scenarios = scenariosForGo(
      packs,
      gradedTests(packs, parts, layersOf(packs, parts)),
      edition,
    )
      .filter(
        ({ scenario, name }) =>
          !planned.some((test) => test.scenario === scenario && test.name === name),
      )
      .map((test) => (runnable.length > 0 ? withEditionNames(test, edition) : test));
    return unstartedTests(module, courseTests, scenarios);
  });
}

function runnableTests({ module, tests }: TestSuite): readonly CourseTest[] {
  return whyUnsupported(module) === undefined ? tests : [];
}

/**
 * Returns the labs and parts that `--lab` selects in one copy of the course's code. They are named
 * as in the current edition.
 */
function selectedParts(job: GradeJob, { module, labs }: LabCopy): string[] {
  if (job.labs.length === 0) return labs.map(String);
  // The course called Raft "lab 2" until 2023, so `--lab 2` selects Raft in those editions.
  return job.labs
    .map((name) => (name === '2' && module.edition < 2024 ? '3' : name))
    .filter((name) => labs.includes(Number.parseInt(name)));
}

function isInParts(test: CourseTest, parts: readonly string[], edition: Edition): boolean {
  const part = currentPartName(test.part, edition);
  return parts.includes(part) || parts.includes(part.charAt(0));
}

/** Returns true if the course grades a test, and the student has started its package. */
function isRequired(test: CourseTest): boolean {
  return test.isStarted && isGraded(test);
}

function isGraded({ name, isStudentTest }: CourseTest): boolean {
  return !isStudentTest && !isChallenge(name);
}

/**
 * Returns true if the course's test files can test every package of a lab that the student has
 * started. If not, Faultlab's ports of the tests are used for the whole lab.
 * @param lab the lab's number in the current edition
 */
function coversLab(suite: TestSuite, lab: number): boolean {
  const { module, tests } = suite;
  return (
    whyUnsupported(module) === undefined &&
    untestedPackages(suite).every((untested) => untested.lab !== lab) &&
    tests.some((test) => test.lab === labNumberIn(module.edition, lab))
  );
}

function whyPortsRun(
  { tests, file }: GradeJob,
  suite: TestSuite,
  parts: readonly string[],
): string {
  const labs = parts.map((part) => Number.parseInt(part));
  return whyUnsupported(suite.module) ?? `${tests ?? file} has no ${missingTestFiles(suite, labs)}`;
}

function withEditionNames(test: GradedTest, edition: Edition): GradedTest {
  const lab = labNumberIn(edition, test.lab!);
  return { ...test, lab, part: editionPartName(test.part, edition) };
}

function noteOn(tests: readonly { readonly lab?: number | undefined }[], source: string): string[] {
  if (tests.length === 0) return [];
  return [`Official tests of ${labList(tests.map(({ lab }) => lab!))}: ${source}`];
}

function leftOutNotes(leftOut: readonly CourseTest[]): string[] {
  const unstarted = new Set(leftOut.filter((test) => !test.isStarted).map(({ folder }) => folder));
  const optional = leftOut.filter((test) => test.isStarted).length;
  return [
    ...(unstarted.size > 0 ? [`Not run, because not started: ${[...unstarted].join(', ')}.`] : []),
    ...(optional > 0
      ? [`Not run: challenge tests and tests of your own (${optional}). "faultlab test" runs them.`]
      : []),
  ];
}

/** Returns notes on lab numbers for older editions, because `--lab` takes the current numbers. */
function numberingNote(
  labs: readonly string[],
  edition: Edition,
  usesEditionNames: boolean,
): string[] {
  const renamed = labs.filter(
    (name) => /^[345]/.test(name) && editionPartName(name, edition) !== name,
  );
  if (!usesEditionNames) {
    return edition < 2024
      ? ['Labs and tests have their current names, in which Raft is lab 3.']
      : [];
  }
  return renamed.map(
    (name) =>
      `Selected: ${editionPartName(name, edition)} of ${editionName(edition)}, now called ` +
      `${name}. --lab takes the current names: Raft is 3, key/value is 4, sharding is 5.`,
  );
}

function renamedPackageNotes({ file }: GradeJob, modules: readonly LabModule[]): string[] {
  // If the user has named one package of a module, do not report other packages as left out.
  if (modules.some(({ root }) => realpathSync(file).startsWith(root + sep))) return [];
  // A stray file above a module does not make that folder a package of the labs.
  const holdsModule = (folder: string): boolean =>
    modules.some(({ root }) => root.startsWith(realpathSync(folder) + sep));
  return findRenamedPackages(file)
    .filter(({ folder }) => !holdsModule(folder))
    .map(
      ({ folder, name }) =>
        `Not graded: ${folder}. It contains package ${name}, which Faultlab finds only in a ` +
        'folder that is named as in the course, next to labrpc.',
    );
}

function unstartedNote({ labs }: GradeJob, copies: readonly LabCopy[]): string[] {
  const { edition } = copies[0]!.module;
  const all = GO_LABS.filter((lab) => lab !== 2 || edition >= 2024);
  const unstarted = all
    .filter((lab) => labs.length === 0 || labs.some((name) => name.startsWith(String(lab))))
    .filter((lab) => !copies.some((copy) => copy.labs.includes(lab)))
    .map((lab) => labNumberIn(edition, lab));
  return unstarted.length === 0 ? [] : [`Not run, because not started: ${labList(unstarted)}.`];
}

function combinedCode(codes: readonly CodeInfo[]): CodeInfo {
  if (codes.length === 1) return codes[0]!;
  const hashes = codes.map(({ hash }) => hash).join();
  return {
    hash: createHash('sha256').update(hashes).digest('hex').slice(0, 12),
    about: codes.map(({ about }) => about).join('; '),
    exported: [...new Set(codes.flatMap(({ exported }) => exported))],
    variables: [],
  };
}

function labList(labs: readonly number[]): string {
  const distinct = [...new Set(labs)];
  return `${distinct.length === 1 ? 'lab' : 'labs'} ${distinct.join(', ')}`;
}

/** Returns `lab 3A` for a lab, and the plain name for a system. */
function labTitle(lab: string): string {
  return /^\d/.test(lab) ? `lab ${lab}` : lab;
}

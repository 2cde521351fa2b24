/** Tracks a student's progress through the labs across edits, and chooses the next test to run. */
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import { sweptSeed } from '../../framework/definitions/define/run-seed.ts';
import type { Stub } from '../../framework/loader/user-code/stubs.ts';
import type { GradedTest } from './grading.ts';

/** A test of a lab, for one version of the code. */
export interface CourseStep {
  readonly test: GradedTest;
  /** Identifies the code and the settings on which the test's result depends. */
  readonly version: string;
  /** The earlier labs whose code runs in the test. */
  readonly buildsOn: readonly number[];
  /** The first function of the test's own part that is still the skeleton's. */
  readonly stub?: Stub | undefined;
}

/** The reason why a lab's progress ends at a test. */
export type Obstacle =
  | { readonly kind: 'failed'; readonly result: RunResult }
  /** The run has failed because the student has not finished, or not even started, `part`. */
  | { readonly kind: 'unwritten'; readonly part: string; readonly result: RunResult }
  /** The code cannot be loaded, or the test is inconclusive. */
  | { readonly kind: 'error'; readonly message: string };

/** The result of a test. It is `sampled` if one seed has passed, and `passed` if all have. */
export type StepResult =
  | Obstacle
  | { readonly kind: 'sampled' | 'passed'; readonly unchecked?: readonly string[] | undefined };

export interface BlockedStep extends CourseStep {
  readonly obstacle: Obstacle;
}

/** A test to run, either with all of its seeds or with one. */
export interface Task {
  readonly step: CourseStep;
  readonly isComplete: boolean;
  /** The seed with which the test failed before the last edit. Default: the first seed. */
  readonly seed?: string | undefined;
}

/** The version with which each test has passed all seeds, by the test's name. */
export type PassedVersions = Readonly<Record<string, string>>;

/** The verdict of a test. It is `sampled` if one seed has passed, and `passed` if all have. */
export interface TestState {
  readonly kind: 'untested' | 'sampled' | 'undecided' | 'passed' | 'unwritten' | 'failed';
  /** The seed with which the test has not passed. */
  readonly seed?: string | undefined;
  /** The part whose code an `unwritten` test needs. */
  readonly needs?: string | undefined;
  /** True if a `passed` test earns no point, because the tested code is not the student's. */
  readonly isUnearned?: boolean | undefined;
}

/** The progress in one part of a lab. */
export interface PartProgress {
  /**
   * `done` means that all tests pass with all seeds, and `borrowed` that they also earn no points.
   * `blocked` means that the part needs the unwritten code of the part `needs`. `undecided` means
   * that a test is inconclusive, or cannot run.
   */
  readonly state:
    | 'untested'
    | 'passing'
    | 'done'
    | 'borrowed'
    | 'failing'
    | 'undecided'
    | 'unwritten'
    | 'blocked';
  readonly needs?: string;
  readonly passed: number;
  readonly tests: number;
  /** True if some of the passed tests have run only one seed. */
  readonly isSampled: boolean;
}

export class CourseProgress {
  /** The tests of the current code, part by part and the cheapest first. */
  steps: readonly CourseStep[] = [];
  private readonly results = new Map<string, { version: string; result: StepResult }>();
  private readonly failedSeeds = new Map<string, string>();
  /** The test that the student was shown last. */
  private focus: GradedTest | undefined;
  private editedLab: number | undefined;
  /** The failure that was shown before the last edit. */
  private lastFailure: BlockedStep | undefined;

  constructor(passed: PassedVersions = {}) {
    for (const [name, version] of Object.entries(passed))
      this.results.set(name, { version, result: { kind: 'passed' } });
  }

  /** Switches to a new version of the code, and forgets the results that it outdates. */
  update(steps: readonly CourseStep[]): void {
    const shown = this.current();
    if (shown !== undefined && shown.obstacle.kind !== 'error') this.focus = shown.test;
    if (shown?.obstacle.kind !== 'error')
      this.lastFailure = shown?.obstacle.kind === 'failed' ? shown : undefined;
    const outdated = steps.filter(
      ({ test, version }) => (this.results.get(test.name)?.version ?? version) !== version,
    );
    this.editedLab = outdated[0]?.test.lab ?? this.editedLab;
    for (const { test } of outdated) this.results.delete(test.name);
    // An error can come from a file that is not part of the test's version, such as a stray copy.
    for (const [name, { result }] of this.results)
      if (result.kind === 'error') this.results.delete(name);
    this.steps = steps;
  }

  /** Forgets all results but the passes. They name lines, which even a new comment can move. */
  forgetObstacles(): void {
    for (const [name, { result }] of this.results)
      if (isObstacle(result)) this.results.delete(name);
  }

  record(step: CourseStep, result: StepResult): void {
    const { test, version } = step;
    const shown: StepResult =
      result.kind === 'failed' && expectsFailure(step)
        ? { ...result, kind: 'unwritten', part: test.part }
        : result;
    this.results.set(test.name, { version, result: shown });
    if (result.kind === 'failed') this.failedSeeds.set(test.name, sweptSeed(result.result));
  }

  /** Returns the test that failed before the last edit and its seed, if that seed now passes. */
  fixed(): { readonly test: GradedTest; readonly seed: string } | undefined {
    const { lastFailure } = this;
    const result = lastFailure && this.resultOf(lastFailure);
    if (result === undefined || isObstacle(result)) return undefined;
    return { test: lastFailure!.test, seed: this.failedSeeds.get(lastFailure!.test.name)! };
  }

  progressIn(part: string): PartProgress {
    const steps = this.steps.filter(({ test }) => test.part === part);
    const states = steps.map((step) => this.stateOf(step));
    return partProgress(part, states);
  }

  stateOf(step: CourseStep): TestState {
    const result = this.resultOf(step);
    if (result === undefined) return { kind: 'untested' };
    if (result.kind === 'error') return { kind: 'undecided' };
    if (!isObstacle(result)) return result.kind === 'passed' ? passOf(step) : { kind: 'sampled' };
    const { verdict, seed } = result.result;
    if (result.kind === 'unwritten') return { kind: 'unwritten', seed, needs: result.part };
    return { kind: verdict === 'unknown' ? 'undecided' : 'failed', seed };
  }

  /** Returns undefined if the test has not run with the current code. */
  resultOf({ test }: CourseStep): StepResult | undefined {
    return this.results.get(test.name)?.result;
  }

  /** Describes the checks that some passed test could not apply. */
  unchecked(): string[] {
    const results = this.steps.flatMap((step) => this.resultOf(step) ?? []);
    return [
      ...new Set(results.flatMap((result) => (isObstacle(result) ? [] : (result.unchecked ?? [])))),
    ];
  }

  /** Returns the passes to remember. It omits those with skipped checks, which must be reported. */
  passedVersions(): PassedVersions {
    const passed = [...this.results].filter(
      ([, { result }]) => result.kind === 'passed' && result.unchecked === undefined,
    );
    return Object.fromEntries(passed.map(([name, { version }]) => [name, version]));
  }

  /** Returns the first obstacle of each lab, in course order. */
  blocked(): BlockedStep[] {
    const all = this.steps.flatMap((step) => {
      const obstacle = this.resultOf(step);
      return obstacle !== undefined && isObstacle(obstacle) ? [{ ...step, obstacle }] : [];
    });
    return all.filter(({ test }, i) => test.lab !== all[i - 1]?.test.lab);
  }

  /**
   * Returns the obstacle to work on: the first in course order, except that unwritten code in a lab
   * before the student's current one comes last. Students may start with any lab.
   */
  current(): BlockedStep | undefined {
    const blocked = this.blocked();
    const lab = this.currentLab();
    const first = blocked.find((one) => one.obstacle.kind !== 'unwritten' || one.test.lab! >= lab);
    if (first !== undefined && first.obstacle.kind !== 'unwritten') return first;
    // Do not send the student on while the tests before that point have not run at all.
    const isPending = this.runnableBefore(first).some((step) => this.resultOf(step) === undefined);
    return isPending ? undefined : (first ?? blocked[0]);
  }

  /**
   * Returns the test whose result the student needs soonest, or undefined if nothing is left to
   * run. That is the test that was shown before the edit, and then the rest of its part. Every test
   * gets one seed before any gets all of them.
   * @param running the tests that other workers are running
   */
  next(running: readonly CourseStep[] = []): Task | undefined {
    const { focus } = this;
    const all = this.runnableBefore(undefined).filter((step) => !running.includes(step));
    const ordered = [
      ...all.filter(({ test }) => test.name === focus?.name),
      ...all.filter(({ test }) => test.part === focus?.part),
      ...all.filter(({ test }) => test.lab === this.editedLab),
      ...all,
    ];
    const unrun = ordered.find((step) => this.resultOf(step) === undefined);
    if (unrun !== undefined)
      return { step: unrun, isComplete: false, seed: this.failedSeeds.get(unrun.test.name) };
    // While a failure is shown, more seeds would only keep a core busy until the next edit.
    if (this.current()?.obstacle.kind === 'failed') return undefined;
    const sampled = ordered.find((step) => this.resultOf(step)?.kind === 'sampled');
    return sampled && { step: sampled, isComplete: true };
  }

  private currentLab(): number {
    const lastPassed = this.steps.findLast((step) => {
      const result = this.resultOf(step);
      return result !== undefined && !isObstacle(result);
    });
    return this.editedLab ?? lastPassed?.test.lab ?? 0;
  }

  /** Returns the tests before `end` that follow no obstacle, and build on no failing lab. */
  private runnableBefore(end: CourseStep | undefined): CourseStep[] {
    const obstacles = new Map<number | undefined, Obstacle>();
    const runnable: CourseStep[] = [];
    for (const step of this.steps) {
      if (step.test === end?.test) break;
      const isOnFailure = step.buildsOn.some((lab) => obstacles.get(lab)?.kind === 'failed');
      if (isOnFailure || obstacles.has(step.test.lab)) continue;
      const result = this.resultOf(step);
      if (result !== undefined && isObstacle(result)) obstacles.set(step.test.lab, result);
      else runnable.push(step);
    }
    return runnable;
  }
}

/** Returns true if a failure only shows work to do, because the test's part still has a stub. */
export function expectsFailure({ stub }: CourseStep): boolean {
  return stub !== undefined;
}

/** Returns the state of a test that has passed all of its seeds. */
export function passOf({ test }: CourseStep): TestState {
  return { kind: 'passed', ...(test.unearned !== undefined && { isUnearned: true }) };
}

/** Sums up the states of all tests of a part. */
export function partProgress(part: string, states: readonly TestState[]): PartProgress {
  const first = (kind: TestState['kind']) => states.find((state) => state.kind === kind);
  const passed = states.filter(({ kind }) => kind === 'sampled' || kind === 'passed').length;
  const counts = { passed, tests: states.length, isSampled: first('sampled') !== undefined };
  const needs = first('unwritten')?.needs;
  if (first('failed')) return { ...counts, state: 'failing' };
  if (needs === part) return { ...counts, state: 'unwritten' };
  if (needs !== undefined) return { ...counts, state: 'blocked', needs };
  if (first('undecided')) return { ...counts, state: 'undecided' };
  if (passed === 0) return { ...counts, state: 'untested' };
  if (passed < states.length || counts.isSampled) return { ...counts, state: 'passing' };
  return { ...counts, state: states.some(({ isUnearned }) => isUnearned) ? 'borrowed' : 'done' };
}

export function isObstacle(result: StepResult): result is Obstacle {
  return result.kind !== 'sampled' && result.kind !== 'passed';
}

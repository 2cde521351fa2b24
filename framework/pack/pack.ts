import type { ReferenceLayer } from '../definitions/define/reference-layer.ts';
import type { Subject, TraceRecord } from '../../sim/index.ts';
import type { Lesson } from './lesson.ts';
import type { RunSpec } from './run-spec.ts';
import type { Story } from './story.ts';
import type { Figure } from './figure.ts';
import type { Scenario } from '../definitions/define/scenario.ts';
import type { KnownBug } from '../definitions/define/known-bug.ts';
import type { View } from './view.ts';
import type { TestRow, UngradedTests } from './test-table.ts';
import type { LabComponent } from '../definitions/define/lab-component.ts';
import type { Diagnosis } from '../definitions/define/diagnosis.ts';
import type { TimelineFocus } from '../definitions/define/timeline-focus.ts';
import type { GradedScenario } from './graded-scenario.ts';

/** The course's published measurements of an official test, run in Go and in real time. */
export interface CourseFigure {
  readonly seconds: number;
  /** Number of RPCs that the test sent. */
  readonly calls: number;
}

/** How often the course's own Go test suite caught a known bug. */
export interface CourseCatch {
  /** Number of times that the whole suite was run against the bug. */
  readonly passes: number;
  /** Number of runs of the suite in which at least one test failed. */
  readonly caught: number;
  /** Wall-clock time from the start of the suite until the first test failed. */
  readonly seconds?: number;
}

/** A part of a lab that is graded separately. */
export interface LabPart {
  /** The name that `--lab` takes, such as `3B`. A lab with a single part uses its number. */
  readonly name: string;
  /** A short title, such as `Log replication`. */
  readonly title: string;
  /** The part's section of its handout, as a path and anchor in a project that `init` created. */
  readonly handout: string;
  /**
   * The run that the playground opens if a solution lacks the next part. For example, Raft with
   * only 3A can elect leaders but not serve clients. Default: the pack's usual run.
   */
  readonly playground?: RunSpec;
}

/** The facts about a failed run that can be used to choose a hint. */
export interface HintedRun {
  readonly scenario: string;
  /** The run's activity counters, by name. */
  readonly activity: Readonly<Record<string, number>>;
  /** The stack trace, if the code under test threw an error. */
  readonly stack?: string | undefined;
}

/**
 * A hint for a student whose solution failed a check. It names the violated guarantee and its
 * source, but never gives away the fix.
 */
export interface Hint {
  /** Names of the checks that the hint applies to. */
  readonly checks: readonly string[];
  /**
   * Names of functions in the student's code. The hint also applies if an error's stack trace
   * contains one of them. Default: none.
   */
  readonly thrownIn?: readonly string[];
  /** Restricts the hint to these scenarios. Default: all scenarios. */
  readonly scenarios?: readonly string[];
  /** Restricts the hint to some runs. The first matching hint is shown. Default: all runs. */
  when?(run: HintedRun): boolean;
  /**
   * True if the checks test the protocol's main idea, such as replication or caching. A system or
   * lab part that fails one of them earns at most half of its points. The same cap applies to a lab
   * part that fails one of {@link scenarios} with every seed, since the idea then goes unchecked.
   */
  readonly isEssential?: boolean | undefined;
  /** The violated guarantee, in one sentence. */
  readonly guarantee: string;
  /** Where the guarantee is specified, such as `Raft §5.2, Figure 3`. */
  readonly source: string;
  /** The lab part whose handout states the guarantee. Default: the part of the failed test. */
  readonly part?: string;
  /** Official tests that cover the guarantee. Empty if none does. */
  readonly tests: readonly string[];
  /**
   * Questions that lead the student towards the bug. One that mentions a crash or a restart is left
   * out if no node crashed in the run.
   */
  readonly questions: readonly string[];
}

/**
 * A lab or system with its scenarios, known bugs, views and figures. A {@link Registry} makes packs
 * available to the runner and the command line.
 */
export interface Pack extends TimelineFocus {
  readonly name: string;
  readonly title: string;
  /** The heading under which lists of systems show the pack, such as `Storage`. Default: none. */
  readonly topic?: string;
  /** One sentence that says what problem the system solves, and how. Default: none. */
  readonly summary?: string;
  /**
   * The parts of a system's lab that implement its paper's main idea, such as `on-demand` loading.
   * If a solution leaves one out, its tests count as not passed. Default: none.
   */
  readonly requiredParts?: readonly string[];
  /**
   * True if the task of a system's lab is to implement consensus. A solution that imports
   * Faultlab's Raft then scores at most 50. Default: false.
   */
  readonly isConsensusLab?: boolean;
  /** The file that exports the pack, relative to the package root. Used in error messages. */
  readonly file?: string;
  /** The number of the course lab. Unset if the pack is not a lab. */
  readonly lab?: number;
  /** The parts of the lab, in course order. Unset if the pack is not a lab. */
  readonly labParts?: readonly LabPart[];
  /** The components that a student writes in this lab. Unset if the pack is not a lab. */
  readonly components?: readonly LabComponent[];
  /** Faultlab's exports that provide this pack's consensus; see {@link isConsensusLab}. */
  readonly consensusExports?: readonly string[];
  readonly scenarios: readonly GradedScenario[];
  /** Scenarios that run by name, but that lists, patterns and grades leave out. Default: none. */
  readonly unlisted?: readonly Scenario[];
  /** The scenario that runs if a user names only the lab or system. Default: `NAME/chaos`. */
  readonly mainScenario?: string | undefined;
  /** The known bugs, which `--bug` can enable. */
  readonly bugs: readonly KnownBug[];
  /** How the viewer presents the nodes. Default: a list of the fields that they show. */
  readonly views?: readonly View[];
  /** Figures from the system's paper that `faultlab figure` can reproduce. */
  readonly figures?: readonly Figure[];
  /** Interactive lessons for the playground. */
  readonly lessons?: readonly Lesson[];
  /** Situations that the playground sets up against a user's solution. Only labs have them. */
  readonly stories?: readonly Story[];
  /** The course's published measurements, by official test name. Some tests have none. */
  readonly courseFigures?: Readonly<Record<string, CourseFigure>>;
  /**
   * The tests that grade a lab. The course's tests come first, in its order. The extra tests are
   * ordered by known bugs found per unit of time, as measured by the `finds` benchmark.
   */
  readonly gradedTests?: readonly TestRow[];
  /** How many seeds a sweep gives to each scenario that is not graded. Default: a few for each. */
  readonly ungradedTests?: UngradedTests;
  /**
   * For each replaceable factory function, such as `makeRaft`, the members that its return value
   * must have. Members are paths such as `submit` or `handlers.get`.
   */
  readonly contracts?: Readonly<Record<string, readonly string[]>>;
  /** Describes the protocol's state when a run missed a deadline, for the failure's report. */
  readonly diagnoseStall?: (
    trace: Iterable<TraceRecord>,
    subject?: Subject,
  ) => Diagnosis | undefined;
  /** Says what happened to the subject of a failed safety check, for the failure's explanation. */
  readonly diagnoseViolation?: (
    trace: Iterable<TraceRecord>,
    subject: Subject,
  ) => Diagnosis | undefined;
  /** The reference source of the layer below a lab, such as Raft. Reports omit it if unedited. */
  readonly lowerLayerSource?: ReferenceLayer | undefined;
  /** Hints that `grade` prints for failed checks. */
  readonly hints?: readonly Hint[];
  /**
   * How often the course's own Go test suite caught each known bug, by bug ID. Bugs on which the
   * suite was not run are omitted.
   */
  readonly courseCatches?: Readonly<Record<string, CourseCatch>>;
}

/** Returns the result of the course's suite on a known bug, or undefined if it was not tried. */
export function courseCatchOf(
  packs: readonly Pack[],
  { id }: Pick<KnownBug, 'id'>,
): CourseCatch | undefined {
  return packs.find(({ courseCatches = {} }) => id in courseCatches)?.courseCatches?.[id];
}

/** Returns true if a hint's restrictions to scenarios and runs allow this run. */
export function appliesTo(hint: Hint, run: HintedRun): boolean {
  return hint.scenarios?.includes(run.scenario) !== false && hint.when?.(run) !== false;
}

/** Returns the scenarios that run for a short name, as `kv/chaos` does for `kv`. */
export function mainScenariosOf({ scenarios, mainScenario }: Pack): Scenario[] {
  return scenarios.filter(({ name }) => name === mainScenario || name.endsWith('/chaos'));
}

/** Returns the scenario of a pack that a bare name such as `raft` stands for, if there is one. */
export function mainScenarioOf(pack: Pack, name: string): Scenario | undefined {
  const mains = mainScenariosOf(pack);
  const named = mains.find((one) => one.name.startsWith(`${name}/`));
  return named ?? (name === pack.name ? mains[0] : undefined);
}

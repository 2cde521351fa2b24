/** The content that the build passes to the page. */
import type { FaultAction } from '../../sim/index.ts';

/** The text of each source file, by its path. */
export type Files = Readonly<Record<string, string>>;

/** The code that one press of Test checks: a lab, a step of lab 0, or the first exercise. */
export interface Unit {
  /** The lab's number, or else the name of the unit's only part. */
  readonly id: string;
  /** Undefined for the first exercise. */
  readonly lab: number | undefined;
  readonly title: string;
  /** The name of its handout in {@link PageData.handouts}. */
  readonly handout: string;
  /** The name of its pack, for the cluster view. */
  readonly system: string;
  /** The files that the student edits. */
  readonly files: readonly string[];
  readonly parts: readonly Part[];
  /** The components of earlier labs that run in this lab's tests. */
  readonly buildsOn: readonly string[];
  /** The files of those components. */
  readonly lowerFiles: readonly string[];
  /** The exports that its tests load, such as `makeRaft`. They may be in any file. */
  readonly layers: readonly string[];
}

export interface Part {
  /** The name in the page's address, such as `3A`. */
  readonly name: string;
  readonly title: string;
  /** The ID of the part's heading in the handout, or `''` if the part is the whole handout. */
  readonly anchor: string;
  readonly tests: readonly TestInfo[];
}

export interface TestInfo {
  readonly name: string;
  readonly description: string;
  /** True if the test measures the heap, which a browser does not reveal. */
  readonly isUnsupported?: boolean | undefined;
}

export interface PageData {
  readonly units: readonly Unit[];
  /** The HTML of each handout, by its name. */
  readonly handouts: Readonly<Record<string, string>>;
  /** The files with which a student starts. */
  readonly skeletons: Files;
}

export const EXERCISE = 'first-exercise';
export const EXERCISE_FILE = 'deposits.ts';
/** The test of the first exercise. The student can read it, but not change it. */
export const EXERCISE_SCENARIO = 'deposits.scenario.ts';

/** The tests of the first exercise, with the faults and the number of seeds of each. */
export const EXERCISE_TESTS: readonly (TestInfo & {
  readonly faults: readonly FaultAction[] | 'auto';
  readonly seeds: number;
})[] = [
  { name: 'deposits/no-faults', description: 'every message arrives once', faults: [], seeds: 1 },
  {
    name: 'deposits/late-copy',
    description: 'a copy of the first deposit arrives late',
    faults: [
      {
        id: 'late copy',
        kind: 'duplicate',
        from: 'c0',
        to: 'bank',
        atMs: 0,
        untilMs: 1,
        ppm: 1_000_000,
        laterMs: [2, 2],
      },
    ],
    seeds: 1,
  },
  {
    name: 'deposits/search',
    description: 'each seed tries many combinations of crashes and faults of the network',
    faults: 'auto',
    seeds: 20,
  },
];

/** The anchor of a link in a handout that opens free play. */
export const FREE_PLAY = 'free-play';

/** The names of the built files that the page loads later. Each contains a hash of its content. */
export interface Assets {
  readonly grader: string;
  readonly runner: string;
  readonly types: string;
  readonly bundler: string;
  readonly declarations: string;
  /** The files of an `init labs` project, for the export. */
  readonly project: string;
  readonly cluster: string;
}

/** The ID of the element that holds {@link PageData} and {@link Assets} as JSON. */
export const DATA_ID = 'course-data';

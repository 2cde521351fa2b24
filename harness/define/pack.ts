import type { Lesson } from '../live/lesson.ts';
import type { Figure } from './figure.ts';
import type { Scenario } from './scenario.ts';
import type { Specimen } from './specimen.ts';
import type { View } from './view.ts';
import type { WorldChoices } from './world-choices.ts';

/** What the course's own run of an official test came to, in Go and in real time. */
export interface CourseFigure {
  readonly seconds: number;
  /** RPCs sent. */
  readonly calls: number;
}

/** What passes of the course's own suite, in Go, came to on a bug. */
export interface CourseCatch {
  readonly passes: number;
  /** In how many of them a test failed. */
  readonly caught: number;
  /** Real time to the first failure. */
  readonly seconds?: number;
}

/** A scenario beyond the official tests that anybody's implementation has to pass. */
export interface Beyond {
  /** Name of a scenario of the same pack. */
  readonly scenario: string;
  /** The part of the lab that has to be done for it: `3C`. */
  readonly part: string;
  /** Settings of it, as `key=value`. Default: its own. */
  readonly set?: readonly string[];
  /** The order of its events, as `--schedule` has it. Default: its own. */
  readonly schedule?: WorldChoices['schedule'];
  /**
   * Seeds for each seed of an official test: where every seed is another world, more of them show
   * more. Default: 1.
   */
  readonly weight?: number;
}

/** What a hint may depend on. */
export interface HintedRun {
  readonly scenario: string;
  /** What has happened, by name. */
  readonly activity: Readonly<Record<string, number>>;
  /** Of an error that the code under test has thrown. */
  readonly stack?: string | undefined;
}

/**
 * What a failed check says, to somebody who is to find the bug alone: which promise was broken, and
 * where it was made. Never what to do about it.
 */
export interface Hint {
  /** The checks that it is about, by name. */
  readonly checks: readonly string[];
  /** Functions of a contract: it is also about errors that they throw. Default: none. */
  readonly thrownIn?: readonly string[];
  /** Of which runs it is; the first hint that fits is told. Default: all. */
  when?(run: HintedRun): boolean;
  /** What must always hold, in a sentence. */
  readonly guarantee: string;
  /** Where that is said: `Raft §5.2, Figure 3`. */
  readonly source: string;
  /** Official tests that are about it; none = no official test is. */
  readonly tests: readonly string[];
  /** What to ask oneself. */
  readonly questions: readonly string[];
}

/** A system with all that belongs to it, handed to the runner and the command by a registry. */
export interface Pack {
  readonly name: string;
  readonly title: string;
  /** The file that exports it, from the root of the package: named if an entry is refused. */
  readonly file?: string;
  /** The lab of the course that it is; absent = none. */
  readonly lab?: number;
  readonly scenarios: readonly Scenario[];
  readonly specimens: readonly Specimen[];
  /** What the viewer shows of its nodes. Default: the fields that they show. */
  readonly views?: readonly View[];
  /** Figures of its paper that can be measured again. */
  readonly figures?: readonly Figure[];
  /** What can be found out by trying it, in the page. */
  readonly lessons?: readonly Lesson[];
  /** By name of the official test; those of which the course says nothing are left out. */
  readonly courseFigures?: Readonly<Record<string, CourseFigure>>;
  /**
   * What an implementation that is graded has to pass beside the official tests. First is what
   * finds most known bugs for its time: `npm run bench:finds` gives the order.
   */
  readonly beyond?: readonly Beyond[];
  /**
   * What each layer must give that is made by a user's file, as paths: `submit`, `handlers.get`.
   */
  readonly contracts?: Readonly<Record<string, readonly string[]>>;
  /** What failed checks say to those who are graded. */
  readonly hints?: readonly Hint[];
  /** By id of the specimen: those bugs that the course's suite was tried on. */
  readonly courseCatches?: Readonly<Record<string, CourseCatch>>;
}

/** What the course's suite came to on a specimen; undefined = it was not tried. */
export function courseCatchOf(
  packs: readonly Pack[],
  { id }: Pick<Specimen, 'id'>,
): CourseCatch | undefined {
  return packs.find(({ courseCatches = {} }) => id in courseCatches)?.courseCatches?.[id];
}

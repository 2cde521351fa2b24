/** The tests that a sweep of a lab or system runs between its seeds, as its file lists them. */

export interface SkippedTest {
  readonly test: string;
  /** A clause that can follow "because". */
  readonly reason: string;
}

/** A part of a lab, such as `3B`, or a component of a lab that has only one part. */
export interface SweptPart {
  readonly name: string;
  /** The names of its tests. The sweep's own seeds count as the test {@link OWN_SEEDS}. */
  readonly tests: readonly string[];
}

export const OWN_SEEDS = 'the seeds of the sweep';

/** The other tests of a sweep, as they are known before it starts. */
export interface OtherTests {
  /** The names of the tests that take turns. */
  readonly planned: readonly string[];
  readonly skipped: readonly SkippedTest[];
  /** A hash of their code under test, which may have more files than that of the sweep's seeds. */
  readonly code?: string | undefined;
  /** The parts of the lab in course order. Set only if the code still has a stub. */
  readonly parts?: readonly SweptPart[] | undefined;
}

import type { Change } from '../../source-changes.ts';

/** An edit of an example solution that breaks one rule of a handout. */
export interface BrokenRule {
  /** The rule's title, such as `rule 2 of lab 3D`. */
  readonly rule: string;
  readonly bug: string;
  readonly changes: readonly Change[];
  /** A test of the rule's own part, by its name in a grade, and a seed with which it fails. */
  readonly shows: readonly [test: string, seed: number];
  /** True if the rule is advice. The test then passes, and its result lists the advice. */
  readonly isAdvice?: boolean;
  /**
   * The more general rule that the failure cites, if this one has no check of its own. It is null
   * if the failed check cannot tell which component is wrong, and so cites no rule.
   */
  readonly cites?: string | null;
}

/** The edits of one example solution. */
export interface BrokenRules {
  readonly file: string;
  readonly edits: readonly BrokenRule[];
}

/** The place in a handout that states what a check demands. */
export interface HandoutRule {
  /** The words with which reports cite the rule, such as `rule 2 of lab 3D`. */
  readonly title: string;
  /** The lab part that introduces the rule, such as `3D`. */
  readonly part: string;
  /** The section with the rule, as a path and anchor in a project that `init` created. */
  readonly handout: string;
  /** The rule's number in the section's first numbered list. Undefined for a table of limits. */
  readonly number?: number | undefined;
  /** True if the check judges one call, so that a report shows the call in which it fails. */
  readonly isJudgedAtCall?: true | undefined;
}

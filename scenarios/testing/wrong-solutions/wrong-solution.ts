import type { JsonObject } from '../../../framework/definitions/define/plan.ts';
import type { Change } from '../../source-changes.ts';

/** How a default grade finds a wrong solution. */
export interface Catch {
  /** A test, by its name in a grade, and the seed to try first. */
  readonly shows: readonly [test: string, seed: number];
  /** The title of the check that fails. A row with a `rule` leaves it out. */
  readonly check?: string;
  /** True if the code only ignores advice. The test then passes, and lists the advice. */
  readonly isAdvice?: boolean;
  /** Turns off the checks that would fail earlier, as `view: false` and `checkRules: false` do. */
  readonly params?: JsonObject;
  /** A pattern that the failure's reason must match. */
  readonly says?: RegExp;
  /** The rule of a handout that the code breaks, such as `rule 2 of lab 3D`. */
  readonly rule?: string;
  /**
   * The more general rule that the failure cites, if `rule` has no check of its own. It is null if
   * the failed check cannot tell which component is wrong, and so cites no rule.
   */
  readonly cites?: string | null;
}

/** An edit that makes an example solution wrong. */
export interface WrongEdit extends Catch {
  readonly bug: string;
  readonly changes: readonly Change[];
}

/** The wrong edits of one example solution. */
export interface WrongEdits {
  readonly file: string;
  readonly edits: readonly WrongEdit[];
}

/** Wrong layers that replace those of a system's reference implementation. */
export interface WrongLayers extends Catch {
  readonly bug: string;
  readonly system: string;
  readonly layers: object;
}

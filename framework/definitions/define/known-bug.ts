import type { Layers } from './scenario.ts';
import type { ViolationClass } from './verdict.ts';

/** A find-and-replace edit of a source file. */
export interface Edit {
  /** Path of the file, relative to the package root. */
  readonly file: string;
  /** The text to replace. It must occur exactly once. */
  readonly find: string;
  readonly replace: string;
  /** Further replacements in the same file, which are made afterwards. Default: none. */
  readonly further?: readonly Pick<Edit, 'find' | 'replace'>[];
}

/**
 * A known bug: a deliberately wrong version of exactly one part of an implementation. The scenarios
 * must catch the bug, which shows that their checks work.
 */
export interface KnownBug {
  /** The ID that `--bug` takes, such as `KV3`. */
  readonly id: string;
  /** The number of the course lab. Unset if the bug belongs to no lab. */
  readonly lab?: number;
  readonly title: string;
  /** The file that defines the bug. Default: `bugs.ts` next to the file of a built-in pack. */
  readonly file?: string;
  /**
   * The part that the bug replaces: a pure decision function (`rule`), a function with an effect
   * such as saving state (`port`), or the implementation of a whole interface (`contract`).
   */
  readonly seam: 'rule' | 'port' | 'contract';
  /** The guarantee that the bug violates, in one sentence. */
  readonly guarantee: string;
  readonly class: ViolationClass;
  /** An explanation of why the bug is wrong. */
  readonly lesson: string;
  /** The scenarios that catch the bug, the most effective first. */
  readonly scenarios: readonly string[];
  /** Buggy layers that replace the reference ones. Set either this or {@link edit}. */
  readonly layers?: Layers;
  /**
   * A find-and-replace edit that introduces the bug into the source file of an implementation. Set
   * either this or {@link layers}.
   */
  readonly edit?: Edit;
}

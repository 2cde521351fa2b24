import { balancedSplit, type RootPair, type Split } from './merkle.ts';

/** The protocol rules of the log and its auditors. Tests override one of them to inject a bug. */
export interface CtRules {
  /** Decides how many leaves go into the left subtree, and thus the shape of the Merkle tree. */
  readonly split: Split;
  /** Returns true if two heads of the same size describe the same tree. */
  isSameTree(oldRoot: string, newRoot: string): boolean;
  /** Returns true if the roots that a consistency proof leads to are those of the two heads. */
  provesConsistency(computed: RootPair | undefined, signed: RootPair): boolean;
  /** Returns true if the root that an inclusion proof leads to is that of the head. */
  provesInclusion(computed: string | undefined, signed: string): boolean;
  /** Returns true if the root of the entries that a monitor has fetched is that of the head. */
  matchesEntries(computed: string, signed: string): boolean;
  /**
   * Returns how many entries a signed tree head may cover. The log has `received` entries, of which
   * `merged` are on disk and past their merge delay.
   */
  signableSize(merged: number, received: number): number;
}

export const ctRules: CtRules = {
  split: balancedSplit,
  isSameTree: (oldRoot, newRoot) => oldRoot === newRoot,
  provesConsistency: (computed, [oldRoot, newRoot]) =>
    computed?.[0] === oldRoot && computed[1] === newRoot,
  provesInclusion: (computed, signed) => computed === signed,
  matchesEntries: (computed, signed) => computed === signed,
  signableSize: (merged) => merged,
};

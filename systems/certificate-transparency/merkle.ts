/** Merkle trees with inclusion and consistency proofs, as defined in RFC 6962, §2.1. */
import { EMPTY_ROOT, hashChildren, isHash } from './hashes.ts';

/** Returns how many of `size` leaves are in the left subtree. `size` is at least 2. */
export type Split = (size: number) => number;

/**
 * Returns the largest power of two below `size`. The left subtree is then complete, so appending
 * leaves never changes its hash.
 */
export const balancedSplit: Split = (size) => {
  let left = 1;
  while (2 * left < size) left *= 2;
  return left;
};

/** An append-only Merkle tree. It can compute the root and proofs for any earlier size too. */
export class MerkleTree {
  readonly leaves: string[];
  private readonly split: Split;
  private readonly subtrees = new Map<string, string>();

  constructor(leaves: readonly string[] = [], split: Split = balancedSplit) {
    this.leaves = [...leaves];
    this.split = split;
  }

  /** Returns the root of the first `size` leaves. */
  root(size: number = this.leaves.length): string {
    return size === 0 ? EMPTY_ROOT : this.hash(0, size);
  }

  /**
   * Returns the inclusion proof for the leaf at `index` in the tree of the first `size` leaves. The
   * proof consists of the sibling hashes on the path from the leaf to the root (§2.1.1).
   */
  inclusionProof(index: number, size: number, from: number = 0): string[] {
    if (size - from === 1) return [];
    const middle = from + this.split(size - from);
    return index < middle
      ? [...this.inclusionProof(index, middle, from), this.hash(middle, size)]
      : [...this.inclusionProof(index, size, middle), this.hash(from, middle)];
  }

  /**
   * Returns the proof that the tree of `oldSize` leaves is a prefix of the tree of `size` leaves. A
   * verifier can compute the roots of both trees from it (§2.1.2).
   */
  consistencyProof(oldSize: number, size: number, from: number = 0): string[] {
    // If this subtree is the whole old tree (`from` is 0), omit its hash, because the verifier
    // already has the old root.
    if (oldSize === size) return from === 0 ? [] : [this.hash(from, size)];
    const middle = from + this.split(size - from);
    return oldSize <= middle
      ? [...this.consistencyProof(oldSize, middle, from), this.hash(middle, size)]
      : [...this.consistencyProof(oldSize, size, middle), this.hash(from, middle)];
  }

  /** Returns the hash of the leaves from `from` up to, but not including, `to`. */
  private hash(from: number, to: number): string {
    if (to - from === 1) return this.leaves[from]!;
    const key = `${from} ${to}`;
    let hash = this.subtrees.get(key);
    if (hash === undefined) {
      const middle = from + this.split(to - from);
      hash = hashChildren(this.hash(from, middle), this.hash(middle, to));
      this.subtrees.set(key, hash);
    }
    return hash;
  }
}

/** Returns true if `proof` is an array of SHA-256 hashes. A dishonest log may send any value. */
export function isWellFormed(proof: unknown): proof is readonly string[] {
  return Array.isArray(proof) && proof.every(isHash);
}

/**
 * Computes the root hash from a leaf and its inclusion proof. Returns undefined if the index is out
 * of range or the proof has the wrong length.
 */
export function rootFromInclusion(
  leaf: string,
  { index, size }: { readonly index: number; readonly size: number },
  proof: readonly string[],
  split: Split = balancedSplit,
): string | undefined {
  if (!Number.isInteger(index) || index < 0 || index >= size) return undefined;
  if (size === 1) return proof.length === 0 ? leaf : undefined;
  const sibling = proof.at(-1);
  if (sibling === undefined) return undefined;
  const left = split(size);
  const place = index < left ? { index, size: left } : { index: index - left, size: size - left };
  const child = rootFromInclusion(leaf, place, proof.slice(0, -1), split);
  return child && (index < left ? hashChildren(child, sibling) : hashChildren(sibling, child));
}

/** The root hashes of the two trees that a consistency proof connects. */
export type RootPair = readonly [oldRoot: string, newRoot: string];

/**
 * Computes the old and the new root hash from a consistency proof. Returns undefined if the proof
 * has the wrong length.
 * @param oldRoot the old tree's root, which the proof omits if it is a node of the new tree.
 *   Recursive calls for a right subtree pass undefined.
 */
export function rootsFromConsistency(
  { oldSize, size }: { readonly oldSize: number; readonly size: number },
  oldRoot: string | undefined,
  proof: readonly string[],
  split: Split = balancedSplit,
): RootPair | undefined {
  const [last, rest] = [proof.at(-1), proof.slice(0, -1)];
  if (oldSize === size) {
    const hash = oldRoot ?? last;
    return proof.length === (oldRoot === undefined ? 1 : 0) ? [hash!, hash!] : undefined;
  }
  if (last === undefined) return undefined;
  const left = split(size);
  if (oldSize <= left) {
    const roots = rootsFromConsistency({ oldSize, size: left }, oldRoot, rest, split);
    return roots && [roots[0], hashChildren(roots[1], last)];
  }
  const sizes = { oldSize: oldSize - left, size: size - left };
  const roots = rootsFromConsistency(sizes, undefined, rest, split);
  return roots && [hashChildren(last, roots[0]), hashChildren(last, roots[1])];
}

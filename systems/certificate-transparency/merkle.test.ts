import { hexToBytes } from '@noble/hashes/utils.js';
import { describe, expect, test } from 'vitest';
import { hashChildren, hashLeaf } from './hashes.ts';
import { isWellFormed, MerkleTree, rootFromInclusion, rootsFromConsistency } from './merkle.ts';

/** The test vectors of Google's reference implementation of RFC 6962 (transparency-dev/merkle). */
const INPUTS = [
  '',
  '00',
  '10',
  '2021',
  '3031',
  '40414243',
  '5051525354555657',
  '606162636465666768696a6b6c6d6e6f',
];
const ROOTS = [
  'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855',
  '6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d',
  'fac54203e7cc696cf0dfcb42c92a1d9dbaf70ad9e621f4bd8d98662f00e3c125',
  'aeb6bcfe274b70a14fb067a5e5578264db0fa9b51af5e0ba159158f329e06e77',
  'd37ee418976dd95753c1c73862b9398fa2a2cf9b4ff0fdfe8b30cd95209614b7',
  '4e3bbb1f7b478dcfe71fb631631519a3bca12c9aefca1612bfce4c13a86264d4',
  '76e67dadbcdf1e10e1b74ddc608abd2f98dfb16fbce75277b5232a127f2087ef',
  'ddb89be403809e325750d3d263cd78929c2942b7942a34b77e122c9594a74c8c',
  '5dc9da79a70659a9ad559cb701ded9a2ab9d823aad2f4960cfe370eff4604328',
];

describe('the implementation matches the published test vectors', () => {
  const tree = new MerkleTree(INPUTS.map((input) => hashLeaf(hexToBytes(input))));

  test('for root hashes', () => {
    expect(ROOTS.map((_, size) => tree.root(size))).toEqual(ROOTS);
  });

  test('for an inclusion proof', () => {
    expect(tree.inclusionProof(5, 8)).toEqual([
      'bc1a0643b12e4d2d7c77918f44e0f4f79a838b6cf9ec5b5c283e1f4d88599e6b',
      'ca854ea128ed050b41b35ffc1b87b8eb2bde461e9e3b5596ece6b9d5975a0ae0',
      ROOTS[4],
    ]);
  });

  test('for a consistency proof', () => {
    expect(tree.consistencyProof(6, 8)).toEqual([
      '0ebc5d3437fbe2db158b9f126a1d118e308181031d0a949f8dededebc558ef6a',
      'ca854ea128ed050b41b35ffc1b87b8eb2bde461e9e3b5596ece6b9d5975a0ae0',
      ROOTS[4],
    ]);
  });
});

describe('in every tree of up to 20 leaves', () => {
  const leaves = Array.from({ length: 20 }, (_, i) => hashLeaf(String(i)));
  const tree = new MerkleTree(leaves);
  const pairs = leaves.flatMap((_, last) =>
    leaves.slice(0, last + 1).map((_leaf, i) => [i, last + 1] as const),
  );
  const other = hashLeaf('other');
  const damaged = (proof: readonly string[]): (readonly string[])[] => [
    [...proof, other],
    ...proof.flatMap((_, i) => [proof.with(i, other), proof.toSpliced(i, 1)]),
  ];

  test('an inclusion proof leads to the root, and a damaged one does not', () => {
    for (const [index, size] of pairs) {
      const rootOf = (proof: readonly string[]) =>
        rootFromInclusion(leaves[index]!, { index, size }, proof);
      const proof = tree.inclusionProof(index, size);

      expect(rootOf(proof)).toBe(tree.root(size));
      expect(damaged(proof).map(rootOf)).not.toContain(tree.root(size));
    }
  });

  test('a consistency proof leads to both roots, and a damaged one does not', () => {
    for (const [index, size] of pairs) {
      const oldSize = index + 1;
      const roots = [tree.root(oldSize), tree.root(size)];
      const rootsOf = (proof: readonly string[]) =>
        rootsFromConsistency({ oldSize, size }, roots[0], proof);
      const proof = tree.consistencyProof(oldSize, size);

      expect(rootsOf(proof)).toEqual(roots);
      expect(damaged(proof).map(rootsOf)).not.toContainEqual(roots);
    }
  });
});

test.each([[['not a hash']], [null], [[7]]])('the proof %j is malformed', (proof) => {
  expect(isWellFormed(proof)).toBe(false);
});

test.each([31, 32, 52])('a proof verifies in a tree of more than 2^%i leaves', (bits) => {
  const [left, leaf] = [hashLeaf('left'), hashLeaf('last')];
  const place = { index: 2 ** bits, size: 2 ** bits + 1 };

  expect(rootFromInclusion(leaf, place, [left])).toBe(hashChildren(left, leaf));
});

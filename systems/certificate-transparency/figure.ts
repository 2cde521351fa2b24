import { z } from 'zod';
import {
  defineScenario,
  type Figure,
  type Scenario,
  type Tester,
} from '../../framework/authoring/index.ts';
import { hashLeaf } from './hashes.ts';
import { MerkleTree } from './merkle.ts';
import { type CtLayers, ctLayers } from './reference.ts';
import type { CtScenario } from './scenarios.ts';

type ProofKind = 'inclusion' | 'consistency';

/**
 * Builds a Merkle tree of `size` leaves, and returns the number of hashes in its longest proof of
 * the given kind.
 */
function longestProof(t: Tester<unknown, CtLayers>, kind: ProofKind, size: number): number {
  const leaves = Array.from({ length: size }, (_, i) => hashLeaf(String(i)));
  const tree = new MerkleTree(leaves, t.declaredLayers().rules.split);
  const proofOf = (i: number): string[] =>
    kind === 'inclusion' ? tree.inclusionProof(i, size) : tree.consistencyProof(i + 1, size);
  return Math.max(...leaves.map((_, i) => proofOf(i).length));
}

export const proofs: Scenario = defineScenario({
  name: 'ct/proofs',
  description: 'measures the number of hashes in the longest proof of a tree',
  once: true,
  params: z.object({
    entries: z.int().min(2).max(4096).default(100).describe('number of entries in the log'),
    kind: z
      .enum(['inclusion', 'consistency'])
      .default('inclusion')
      .describe('the kind of Merkle proof to measure'),
  }),
  layers: ctLayers,
  setup: (t) => t.count('hashes', longestProof(t, t.params.kind, t.params.entries)),
});

/** The number of levels below the root of a balanced tree. */
const heightOf = (size: number): number => 32 - Math.clz32(size - 1);

const SIZES = [7, 13, 100, 1000, 4096];

export const proofLengths: Figure = {
  name: 'proofs',
  title: 'Number of hashes in the longest proof',
  takeaway:
    'A proof needs only about one more hash each time that the log doubles, so a client can ' +
    'check a huge log cheaply.',
  source:
    'ceil(log2 n) hashes for an inclusion proof and one more for a consistency proof, in a ' +
    'tree of n entries (RFC 6962, §2.1)',
  kind: 'formula',
  brokenBy: 'CT7',
  scenario: proofs.name,
  measure: 'hashes',
  axes: { x: 'entries', y: 'hashes' },
  vary: 'entries',
  runs: 1,
  curves: (['inclusion', 'consistency'] as const).map((kind) => ({
    name: kind,
    set: { kind },
    tolerance: 0,
    points: SIZES.map((size) => [size, heightOf(size) + Number(kind === 'consistency')] as const),
  })),
};

/**
 * Asserts that the length of a proof is logarithmic in the size of the log. The scenario is not
 * graded, because it tests the log, which Faultlab provides.
 */
export const shortProofs: CtScenario = {
  name: 'ct/short-proofs',
  description: 'a proof for a log of 100 entries has at most eight hashes',
  once: true,
  isGraded: false,
  plan: () => ({ clients: [] }),
  async run(t) {
    const longest = Math.max(
      longestProof(t, 'inclusion', 100),
      longestProof(t, 'consistency', 100),
    );
    t.expectWithin('proofs are logarithmic', longest <= heightOf(100) + 1, () => ({
      subject: { size: 100 },
      message:
        `a proof for a log of 100 entries has ${longest} hashes, but the limit is ` +
        `${heightOf(100) + 1}`,
    }));
    await t.clientsDone();
  },
};

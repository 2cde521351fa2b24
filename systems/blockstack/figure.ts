import { z } from 'zod';
import type { Figure } from '../../framework/authoring/index.ts';
import type { Level } from './contract.ts';
import type { BlockstackScenario } from './scenarios.ts';
import { VirtualChain } from './virtual-chain.ts';

/**
 * Returns the body of a scenario that counts a thin client's skip-list jumps. The scenario builds a
 * chain of empty blocks, and the client verifies block 1 from the hash of the last block.
 */
const walk = (
  distanceOf: (params: object) => number,
): Pick<BlockstackScenario, 'plan' | 'run' | 'once'> => ({
  once: true,
  plan: () => ({ clients: [] }),
  async run(t, { observer: { cryptography } }) {
    const { makeThinClient, rules } = t.declaredLayers();
    const chain = new VirtualChain(cryptography, rules);
    const height = 1 + distanceOf(t.params);
    while (chain.levels.length <= height) chain.append([]);
    let fetched = 0;
    const fetchLevel = (at: number): Promise<Level> => {
      fetched++;
      return Promise.resolve(chain.levels[at]!);
    };
    const trusted = { height, consensus: chain.levels[height]!.consensus };
    // Discard log messages. This client does not run on a simulated node, so it has no trace.
    const config = { hash: cryptography.hash, log: () => {} };
    const operations = await makeThinClient(config, rules).operationsAt(1, trusted, fetchLevel);
    t.expect(
      'a thin client accepts genuine operations and rejects forged ones',
      operations !== undefined,
      () => {
        return 'the thin client rejected the data for a block, although nothing was forged';
      },
    );
    t.count('jumps', fetched - 1);
    if (!('distance' in t.params)) {
      t.expectWithin('a thin client needs a logarithmic number of requests', fetched <= 11, () => ({
        subject: { height },
        message:
          `the thin client fetched data for ${fetched} blocks to verify a block that is ` +
          `${height - 1} blocks old; the limit is 11`,
      }));
    }
  },
});

export const jumps: BlockstackScenario = {
  name: 'blockstack/jumps',
  description: 'counts the skip-list jumps that a thin client needs to verify an old block',
  params: {
    distance: z
      .int()
      .min(1)
      .max(100_000)
      .default(100)
      .describe('number of blocks between the trusted block and the block to verify'),
  } as object,
  ...walk((params) => (params as { readonly distance: number }).distance),
};

export const longWalk: BlockstackScenario = {
  name: 'blockstack/long-walk',
  description:
    'a thin client must verify a block that is 1,023 blocks old with at most eleven requests',
  ...walk(() => 1023),
};

const DISTANCES: Readonly<Record<string, readonly number[]>> = {
  'one less than a power of two': [3, 7, 31, 127, 1023, 4095],
  'powers of ten': [10, 100, 1000],
  'powers of two': [1, 8, 64, 1024, 4096],
};

export const skipList: Figure = {
  name: 'jumps',
  title: 'Skip-list jumps that a thin client needs to verify an old block',
  takeaway:
    'A thin client verifies even a very old block in a few jumps, because their number grows ' +
    'with the logarithm of the distance.',
  source:
    "the number of 1 bits in the block's distance from the trusted block, which follows from " +
    'the skip list in §4.1 of Ali et al., 2017',
  kind: 'formula',
  brokenBy: 'BS7',
  scenario: jumps.name,
  measure: 'jumps',
  axes: { x: 'distance (blocks)', y: 'jumps' },
  vary: 'distance',
  runs: 1,
  curves: Object.entries(DISTANCES).map(([name, distances]) => ({
    name,
    set: {},
    tolerance: 0,
    points: distances.map((distance) => [
      distance,
      distance.toString(2).replaceAll('0', '').length,
    ]),
  })),
};

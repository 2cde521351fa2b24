import { z } from 'zod';
import type { Figure } from '../../harness/index.ts';
import type { Level } from './contract.ts';
import type { BlockstackScenario } from './scenarios.ts';
import { VirtualChain } from './virtual-chain.ts';

/**
 * Returns a scenario body in which a thin client verifies block 1 of a chain of empty blocks, and
 * which counts the client's skip-list jumps.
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
    // This client runs outside any node and gets only true levels, so it has no trace to write to.
    const config = { hash: cryptography.hash, log: () => {} };
    const operations = await makeThinClient(config, rules).operationsAt(1, trusted, fetchLevel);
    t.expect('a thin client accepts exactly the true operations', operations !== undefined, () => {
      return 'the thin client rejected true levels';
    });
    t.count('jumps', fetched - 1);
    if (!('distance' in t.params)) {
      t.expectWithin('verification is logarithmic', fetched <= 11, () => {
        return `the thin client fetched ${fetched} levels to go back ${height - 1} blocks`;
      });
    }
  },
});

export const jumps: BlockstackScenario = {
  name: 'blockstack/jumps',
  description: 'counts the skip-list jumps that a thin client needs to verify an old block',
  params: {
    distance: z.int().min(1).max(100_000).default(100).describe('number of blocks'),
  } as object,
  ...walk((params) => (params as { readonly distance: number }).distance),
};

export const longWalk: BlockstackScenario = {
  name: 'blockstack/long-walk',
  description: 'a thin client goes back 1,023 blocks, and may fetch only eleven levels',
  ...walk(() => 1023),
};

const DISTANCES: Readonly<Record<string, readonly number[]>> = {
  'one less than a power of two': [3, 7, 31, 127, 1023, 4095],
  'powers of ten': [10, 100, 1000],
  'powers of two': [1, 8, 64, 1024, 4096],
};

export const skipList: Figure = {
  name: 'jumps',
  title: 'Jumps that a thin client needs to reach an old block',
  source: 'the number of ones in the binary form of the distance, from §4.1 of Ali et al., 2017',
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

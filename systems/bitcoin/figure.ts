/**
 * The race of §11, without a network. The attacker has mined one secret block when it pays. Each
 * further block is the attacker's with probability q.
 */
import { z } from 'zod';
import {
  defineScenario,
  type Figure,
  type FigurePoint,
  type Scenario,
} from '../../harness/index.ts';
import type { Random } from '../../sim/index.ts';
import type { BitcoinRules } from './ledger.ts';
import { bitcoinLayers } from './reference.ts';

/** An attacker that is this many blocks behind gives up. */
const HOPELESS = 60;

/** Returns true if the attacker's chain replaces the honest one after the merchant has accepted. */
function attackerWins(
  random: Random,
  rules: BitcoinRules,
  percent: number,
  confirmations: number,
): boolean {
  let [honest, attacker] = [0, 1];
  while (honest - attacker < HOPELESS) {
    if (rules.isConfirmed(honest, confirmations) && rules.isBetter(attacker, honest)) return true;
    if (random.below(100) < percent) attacker++;
    else honest++;
  }
  return false;
}

export const race: Scenario = defineScenario({
  name: 'bitcoin/race',
  description: 'measures how often an attacker undoes a payment that has z confirmations',
  once: true,
  params: z.object({
    q: z.int().min(1).max(45).default(10).describe("the attacker's percentage of the mining power"),
    z: z.int().min(1).max(50).default(3).describe('number of confirmations'),
    races: z.int().min(1).max(10_000_000).default(100_000).describe('number of races'),
  }),
  layers: bitcoinLayers,
  setup(t) {
    const { q, z: confirmations, races } = t.params;
    const random = t.world.streams.stream('race');
    const { rules } = t.declaredLayers();
    let wins = 0;
    for (let i = 0; i < races; i++) if (attackerWins(random, rules, q, confirmations)) wins++;
    t.count('% undone', (100 * wins) / races);
  },
});

/**
 * The attacker's chance of success in percent, by the number of confirmations z. The values come
 * from the exact formula and from the table in §11.
 */
const EXACT: Readonly<Record<number, readonly FigurePoint[]>> = {
  10: [
    [1, 20],
    [2, 5.6],
    [3, 1.712],
    [4, 0.5456],
    [5, 0.17818],
  ],
  30: [
    [5, 19.76173],
    [10, 6.51067],
    [15, 2.33077],
    [20, 0.86739],
  ],
};
const NAKAMOTO: Readonly<Record<number, readonly FigurePoint[]>> = {
  10: [
    [1, 20.45873],
    [2, 5.09779],
    [3, 1.31722],
    [4, 0.34552],
    [5, 0.09137],
  ],
  30: [
    [5, 17.73523],
    [10, 4.16605],
    [15, 1.01008],
    [20, 0.24804],
  ],
};

/** The 99.9% interval of 100,000 races, at each curve's least likely point. */
const TOLERANCE: Readonly<Record<number, number>> = { 10: 0.25, 30: 0.112 };

export const doubleSpend: Figure = {
  name: 'race',
  title: 'Probability that a payment with z confirmations is undone',
  source:
    'the exact probability of the race, and the table in ' +
    '§11 of Nakamoto, 2008, which assumes that ' +
    'the honest blocks take exactly their mean time',
  kind: 'formula',
  brokenBy: 'BC7',
  scenario: race.name,
  measure: '% undone',
  axes: { x: 'confirmations z', y: 'payments undone (%)' },
  vary: 'z',
  runs: 1,
  curves: [10, 30].flatMap((q) => [
    { name: `q = ${q}%, exact`, set: { q }, tolerance: TOLERANCE[q]!, points: EXACT[q]! },
    {
      name: `q = ${q}%, Nakamoto`,
      set: { q },
      tolerance: TOLERANCE[q]!,
      judged: [],
      points: NAKAMOTO[q]!,
    },
  ]),
};

/**
 * Simulates the race between an attacker's chain and the honest chain (§11), without a network. The
 * attacker has mined one secret block when it pays. Each further block is the attacker's with
 * probability q.
 */
import { z } from 'zod';
import {
  defineScenario,
  type Figure,
  type FigureCurve,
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

/** A normal variable is within this many standard deviations of its mean 99.9% of the time. */
const DEVIATIONS = 3.29;

/**
 * Returns a curve of the attacker's exact success probabilities. The tolerance is the 99.9%
 * confidence interval of the least likely point, so `races` must be large enough for that interval
 * to exclude Nakamoto's value at every point.
 */
function exactCurve(
  name: string,
  q: number,
  races: number,
  points: readonly FigurePoint[],
): FigureCurve {
  const chance = Math.min(...points.map(([, percent]) => percent)) / 100;
  const interval = DEVIATIONS * Math.sqrt((1 - chance) / (chance * races));
  return { name, set: { q, races }, tolerance: Math.ceil(1000 * interval) / 1000, points };
}

/**
 * Returns the attacker's success probabilities from §11 of the Bitcoin paper, for an attacker with
 * `q` percent of the mining power. The curve is shown for comparison and is not checked.
 */
function nakamotoCurve(q: number): FigureCurve {
  return {
    name: `q = ${q}%, Nakamoto`,
    set: { q },
    tolerance: 0,
    judged: [],
    points: NAKAMOTO[q]!,
  };
}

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
  curves: [
    // For z = 1, the exact formula and Nakamoto's differ by only 2.3%, so the first points need
    // more races.
    exactCurve('q = 10%, exact, z ≤ 2', 10, 500_000, EXACT[10]!.slice(0, 2)),
    exactCurve('q = 10%, exact, z ≥ 3', 10, 200_000, EXACT[10]!.slice(2)),
    nakamotoCurve(10),
    exactCurve('q = 30%, exact', 30, 200_000, EXACT[30]!),
    nakamotoCurve(30),
  ],
};

/**
 * A model of the race between an attacker's chain and the honest chain (§11). It flips coins and
 * runs no nodes, so it can afford far more races than `attack.ts`. The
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
} from '../../framework/authoring/index.ts';
import type { Random } from '../../sim/index.ts';
import type { BitcoinRules } from './ledger.ts';
import { bitcoinLayers } from './reference.ts';

/** The attacker gives up when its chain is this many blocks shorter than the honest chain. */
const GIVE_UP_DEFICIT = 60;

/** Returns true if the attacker's chain replaces the honest one after the merchant has accepted. */
function attackerWins(
  random: Random,
  rules: BitcoinRules,
  percent: number,
  confirmations: number,
): boolean {
  let [honest, attacker] = [0, 1];
  while (honest - attacker < GIVE_UP_DEFICIT) {
    if (rules.isConfirmed(honest, confirmations) && rules.isBetter(attacker, honest)) return true;
    if (random.below(100) < percent) attacker++;
    else honest++;
  }
  return false;
}

/** The parameters of a race, with the paper's names. */
export const raceFields: Readonly<Record<'q' | 'z', z.ZodDefault<z.ZodInt>>> = {
  q: z.int().min(1).max(45).default(10).describe("the attacker's percentage of the mining power"),
  z: z
    .int()
    .min(1)
    .max(50)
    .default(3)
    .describe('number of confirmations that the merchant waits for'),
};

export const race: Scenario = defineScenario({
  name: 'bitcoin/race',
  description:
    'estimates by coin flips how often an attacker undoes a payment with z confirmations',
  once: true,
  params: z.object({
    ...raceFields,
    races: z
      .int()
      .min(1)
      .max(10_000_000)
      .default(100_000)
      .describe('number of attacks to simulate'),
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
 * The exact probability that the attacker undoes a payment. The key is the attacker's percentage of
 * the mining power, and each point is [confirmations, probability in percent].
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
/** The approximate probabilities from the table in §11, in the same format as {@link EXACT}. */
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

/** The half-width of a 99.9% confidence interval, in standard deviations. */
const DEVIATIONS = 3.29;

/** Returns the relative 99.9% sampling error of the smallest percentage in `points`. */
export function samplingError(races: number, points: readonly FigurePoint[]): number {
  const chance = Math.min(...points.map(([, percent]) => percent)) / 100;
  return Math.ceil(1000 * DEVIATIONS * Math.sqrt((1 - chance) / (chance * races))) / 1000;
}

/**
 * Returns a curve of the attacker's exact success probabilities, which the simulation must match.
 *
 * Choose `races` large enough that the approximations in Nakamoto's table fall outside the
 * tolerance. Otherwise the figure cannot show which of the two the simulation matches.
 */
function exactCurve(
  name: string,
  q: number,
  races: number,
  points: readonly FigurePoint[],
): FigureCurve {
  return { name, set: { q, races }, tolerance: samplingError(races, points), points };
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
  title: 'Probability that a payment with z confirmations is undone, in a model without nodes',
  takeaway:
    'The chance of undoing a payment falls exponentially with its confirmations, but more ' +
    "slowly than Nakamoto's approximation says.",
  source:
    'the exact probability that the attacker catches up, and the approximation in §11 of ' +
    'Nakamoto, 2008, which assumes that honest blocks take exactly their mean time',
  kind: 'formula',
  brokenBy: 'BC7',
  scenario: race.name,
  measure: '% undone',
  axes: { x: 'confirmations z', y: 'payments undone (%)' },
  vary: 'z',
  runs: 1,
  curves: [
    // With one confirmation, the exact probability and Nakamoto's approximation differ by only
    // 2.3%. The first curve simulates more races so that it can tell the two apart.
    exactCurve('q = 10%, exact, z ≤ 2', 10, 500_000, EXACT[10]!.slice(0, 2)),
    exactCurve('q = 10%, exact, z ≥ 3', 10, 200_000, EXACT[10]!.slice(2)),
    nakamotoCurve(10),
    exactCurve('q = 30%, exact', 30, 200_000, EXACT[30]!),
    nakamotoCurve(30),
  ],
};

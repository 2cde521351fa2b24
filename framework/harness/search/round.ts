/** Lists the strategies of one round of a search, and the order in which they run. */
import type { Strategy } from './internal/injector.ts';
import { latePowerCuts } from './internal/late-power-cuts.ts';
import { bareMajorities, scatteredBroadcasts } from './internal/majorities.ts';
import { movingCuts } from './internal/moving-cuts.ts';
import { powerCuts } from './internal/power-cuts.ts';
import { interruptedRecoveries, interruptedTakeovers } from './internal/recoveries.ts';
import { lostLeaders, restartsInOutages } from './internal/restarts.ts';
import { Triggers } from './internal/triggers.ts';

type LiveStrategy =
  | 'triggers'
  | 'bare majorities'
  | 'interrupted recoveries'
  | 'interrupted takeovers'
  | 'moving cuts'
  | 'scattered broadcasts'
  | 'power cuts'
  | 'late power cuts'
  | 'lost leaders'
  | 'restarts';

/** The strategies that add faults while a run is in progress. */
export const LIVE_STRATEGIES: Readonly<Record<LiveStrategy, Strategy>> = {
  triggers: (injector) => new Triggers(injector),
  'bare majorities': bareMajorities,
  'interrupted recoveries': interruptedRecoveries,
  'interrupted takeovers': interruptedTakeovers,
  'moving cuts': movingCuts,
  'scattered broadcasts': scatteredBroadcasts,
  'power cuts': powerCuts,
  'late power cuts': latePowerCuts,
  'lost leaders': lostLeaders,
  restarts: restartsInOutages,
};

export type MixedStrategy = LiveStrategy | 'lasting conditions';

type Mix = readonly (readonly [runs: number, ...strategies: MixedStrategy[]])[];

/**
 * The number of runs in a round that use each combination of strategies.
 * `npm run bench -- gallery --without NAME` shows what a strategy contributes.
 */
const MIX: Mix = [
  [8, 'triggers'],
  [4, 'lasting conditions'],
  [5, 'bare majorities'],
  [7, 'interrupted recoveries'],
  [5, 'interrupted takeovers'],
  [4, 'triggers', 'lasting conditions'],
  [2, 'triggers', 'bare majorities'],
  [1, 'bare majorities', 'lasting conditions'],
  [1, 'interrupted recoveries', 'lasting conditions'],
  [2, 'interrupted takeovers', 'lasting conditions'],
  [4, 'scattered broadcasts'],
  [6, 'moving cuts'],
];

/** The runs that a round adds if a crash can lose unsynced writes. */
const DISK_MIX: Mix = [[16, 'power cuts']];

/**
 * The runs in which nodes restart at the moment at which an outage starts. They have the last turns
 * of a round, because the number of a turn selects its disk and its workload.
 */
const RESTART_MIX: Mix = [
  [10, 'lost leaders'],
  [5, 'triggers', 'restarts'],
  [4, 'interrupted takeovers', 'restarts'],
  [2, 'moving cuts', 'restarts'],
];

/** Interleaves the runs of a mix, so that a search that ends early has tried each strategy. */
function runsOf(mix: Mix): { place: number; strategies: MixedStrategy[] }[] {
  return mix
    .flatMap(([runs, ...strategies]) =>
      Array.from({ length: runs }, (_, i) => ({ place: i / runs, strategies })),
    )
    .toSorted((a, b) => a.place - b.place);
}

/** The runs of a round. `variant` selects a run's random streams. */
export const ROUND: readonly { readonly strategies: MixedStrategy[]; readonly variant: number }[] =
  [
    ...runsOf(MIX),
    ...runsOf(DISK_MIX),
    ...runsOf(RESTART_MIX).map((one) => ({ ...one, place: 1 + one.place })),
  ]
    .map((one, variant) => ({ ...one, variant }))
    .toSorted((a, b) => a.place - b.place);

/** The number of runs in {@link ROUND} that precede those of {@link RESTART_MIX}. */
export const BEFORE_RESTARTS: number = ROUND.length - runsOf(RESTART_MIX).length;

/** After the plan itself, the odd parts are single faults and the even ones are variants. */
export const ROUND_PARTS: number = 1 + 2 * (1 + ROUND.length);

/**
 * The parts of a round in the order in which they run. Those of {@link RESTART_MIX} are spread
 * evenly between the others, because a budget may end a search within its first round.
 */
export const PART_ORDER: readonly number[] = spreadParts();

function spreadParts(): number[] {
  const firstRestart = 1 + 2 * (1 + BEFORE_RESTARTS);
  const placeOf = (part: number): number =>
    part < firstRestart
      ? part / firstRestart
      : (part - firstRestart + 1) / (ROUND_PARTS - firstRestart);
  return Array.from({ length: ROUND_PARTS }, (_, i) => i).sort((a, b) => placeOf(a) - placeOf(b));
}

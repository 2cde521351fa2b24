import type { Figure } from '../../framework/pack/figure.ts';
import type { JsonObject } from '../../framework/definitions/define/plan.ts';
import { clusterSort } from './cluster-sort.ts';

/** Scenario parameters that reproduce the paper's cluster (§5.1) and its sort job (§5.3). */
export const PAPER: JsonObject = {
  ...{ workers: 1700, rackSize: 40, maps: 15_000, reduces: 4000, killAtMs: 120_000 },
  // The paper does not give the CPU time of its tasks. These values were chosen so that a run
  // without killed workers takes the 891 s that the paper reports.
  ...{ mapMsPerMB: 350, reduceMsPerMB: 715 },
  // The paper does not give the speed of its slow machines or its task timeout. These values were
  // chosen so that backup tasks save as much time as the paper reports.
  ...{ slow: 17, slowFactor: 40, expiryMs: 600_000 },
};

/**
 * Reproduces Figure 3 of the MapReduce paper. The parameters were fitted to the two runs without
 * killed workers. The duration of the third run, in which workers are killed, is a prediction.
 */
export const figure3: Figure = {
  name: '3',
  title: 'Time to sort one terabyte, by number of killed workers',
  takeaway:
    'Backup tasks matter more than failures: without them a few slow machines hold up the whole ' +
    'job, while losing 200 workers costs only a few percent.',
  source: "Dean and Ghemawat, OSDI 2004, Figure 3 (values quoted in the paper's text)",
  kind: 'calibrated',
  calibratedOn:
    'the two runs without killed workers, from which the CPU time of tasks and the speed of ' +
    'stragglers were fitted',
  brokenBy: 'MR9',
  scenario: clusterSort.name,
  measure: 'job seconds',
  axes: { x: 'workers killed', y: 'time to finish the job (s)' },
  vary: 'killed',
  runs: 1,
  curves: [
    {
      name: 'with backup tasks',
      set: PAPER,
      tolerance: [0.05, 0.09],
      points: [
        [0, 891],
        [200, 933],
      ],
      recorded: [
        [0, 892],
        [200, 935],
      ],
    },
    {
      name: 'without',
      set: { ...PAPER, backups: false },
      tolerance: [0.17, 0.11],
      points: [[0, 1283]],
    },
  ],
};

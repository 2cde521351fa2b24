import type { Figure } from '../../harness/define/figure.ts';
import type { JsonObject } from '../../harness/define/plan.ts';
import { clusterSort } from './cluster-sort.ts';

/** The cluster and the job of the paper, §5.1 and §5.3. */
export const PAPER: JsonObject = {
  ...{ workers: 1700, rackSize: 40, maps: 15_000, reduces: 4000, killAtMs: 120_000 },
  // The paper does not give the CPU time of its tasks. These values are fitted to the first data
  // point.
  ...{ mapMsPerMB: 350, reduceMsPerMB: 715 },
  // The paper also omits the speed of the slow machines and the task timeout. These values are
  // fitted to the time that backup tasks save.
  ...{ slow: 17, slowFactor: 40, expiryMs: 600_000 },
};

/**
 * Figure 3 of the paper. Two of its three points are fitted, and the cost of crashes is predicted.
 */
export const figure3: Figure = {
  name: '3',
  title: 'Time to sort one terabyte, by number of killed workers',
  source: "Dean and Ghemawat, OSDI 2004, Figure 3 (values quoted in the paper's text)",
  kind: 'calibrated',
  calibratedOn: 'the two runs without killed workers, which fix CPU costs and straggler speeds',
  brokenBy: 'MR9',
  scenario: clusterSort.name,
  measure: 'job seconds',
  axes: { x: 'workers killed', y: 's' },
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
    },
    {
      name: 'without',
      set: { ...PAPER, backups: false },
      tolerance: [0.17, 0.11],
      points: [[0, 1283]],
    },
  ],
};

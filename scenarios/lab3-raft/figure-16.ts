import type { Figure, FigureCurve } from '../../framework/pack/figure.ts';
import { leaderless } from './leaderless.ts';

/**
 * The allowed relative deviation from the paper for the narrowest election timeout ranges. It is
 * larger than the default, because these curves depend more on the paper's hardware.
 */
const TOLERANCE: Readonly<Record<string, FigureCurve['tolerance']>> = {
  '150-151': [0.5, 1],
  '150-155': 0.25,
};

const NOISE =
  'with almost no randomness in the timeout, timing noise ends a series of split votes, and the ' +
  "noise of the paper's machines is unknown";

/**
 * The percentiles that are plotted for each curve. For each election timeout range, `PAPER` lists
 * the paper's time without a leader at these percentiles, in ms.
 */
const SHARES = [1, 5, 10, 20, 30, 40, 50, 60, 70, 80, 90, 95, 99];
const PAPER: Readonly<Record<string, readonly number[]>> = {
  '150-151': [
    113.9, 287.1, 434.4, 689.2, 849.1, 1020.6, 1198.6, 1475.2, 1779.0, 2237.8, 3132.3, 4006.9,
    6012.6,
  ],
  '150-155': [
    93.1, 106.4, 119.2, 143.1, 243.8, 266.9, 287.3, 308.1, 419.5, 453.0, 609.4, 763.7, 1242.2,
  ],
  '150-175': [
    89.5, 101.9, 106.8, 116.0, 124.4, 133.1, 141.1, 150.2, 159.7, 172.6, 291.2, 313.5, 466.8,
  ],
  '150-200': [
    94.1, 104.3, 110.5, 119.7, 129.1, 138.1, 146.5, 153.9, 162.2, 172.4, 193.5, 296.2, 352.0,
  ],
  '150-300': [
    103.3, 114.8, 124.7, 138.2, 148.5, 159.7, 171.3, 184.8, 199.6, 216.8, 244.3, 265.2, 414.6,
  ],
  '12-24': [16.7, 18.5, 19.7, 22.9, 25.8, 27.9, 30.0, 32.8, 39.1, 44.6, 53.0, 66.8, 86.9],
  '25-50': [25.3, 28.9, 30.6, 33.8, 36.8, 39.7, 43.0, 46.3, 50.4, 55.2, 73.7, 83.2, 118.9],
  '50-100': [39.1, 44.1, 47.5, 54.0, 58.5, 62.1, 66.7, 70.9, 76.6, 83.9, 95.8, 119.8, 168.9],
  '100-200': [
    68.9, 77.7, 85.2, 95.5, 104.7, 110.9, 120.2, 128.9, 139.7, 152.3, 165.5, 182.5, 277.1,
  ],
};

/** The simulator's own times at the same percentiles, where a flat line meets the tolerance. */
const RECORDED: Readonly<Record<string, readonly number[]>> = {
  '150-151': [96, 120, 155, 409, 714, 998, 1451, 2096, 2947, 4015, 5840, 7961, 13_217],
};

/**
 * Reproduces Figure 16 of the Raft paper. The network latency and the disk write time were fitted
 * to that figure; see `ONE_WAY_US` in leaderless.ts.
 */
export const figure16: Figure = {
  name: '16',
  title: 'Time without a leader after a crash, by election timeout range',
  takeaway:
    'A few milliseconds of randomness in the election timeout are enough to avoid repeated ' +
    'split votes, and a shorter timeout then replaces a leader sooner.',
  source: 'Ongaro and Ousterhout 2014, Figure 16 (values extracted from the vector graphics)',
  kind: 'calibrated',
  calibratedOn: 'all curves: the network latency and the disk write time were fitted to them',
  brokenBy: 'R11',
  scenario: leaderless.name,
  measure: 'ms',
  axes: { x: '% of the trials', y: 'time without a leader (ms)' },
  runs: 1000,
  panels: [
    {
      title: 'More randomness',
      curves: [150, 151, 155, 175, 200, 300].map((to) => `150-${to} ms`),
    },
    {
      title: 'Shorter timeouts',
      curves: [12, 25, 50, 100, 150].map((from) => `${from}-${2 * from} ms`),
    },
  ],
  curves: [
    // With a fixed timeout, only timing noise ends a series of split votes, and the noise of the
    // paper's machines is unknown. This curve therefore has a wide tolerance, whose lower end is a
    // median of 10 s.
    {
      name: '150-150 ms',
      set: { from: 150, to: 150, limitMs: 60_000 },
      tolerance: [0.757, 0.5],
      mismatch: NOISE,
      judged: [50],
      runs: 100,
      points: [
        [10, 19_968.9],
        [30, 31_993],
        [50, 41_103.9],
      ],
      recorded: [
        [10, 303],
        [30, 1773],
        [50, 11_789],
      ],
    },
    ...Object.entries(PAPER).map(([name, times]): FigureCurve => {
      const [from, to] = name.split('-').map(Number) as [number, number];
      return {
        name: `${name} ms`,
        set: { from, to },
        tolerance: TOLERANCE[name] ?? 0.1,
        mismatch: name === '150-151' ? NOISE : undefined,
        judged: [50, 90],
        recorded: RECORDED[name]?.map((ms, i) => [SHARES[i]!, ms]),
        points: SHARES.map((share, i) => [share, times[i]!]),
      };
    }),
  ],
};

/**
 * Benchmarks Faultlab against comparable tools, measuring them alternately. Run it with `npm run
 * bench:peers`. It needs cargo, go and c++, and reports the rows that it has to skip.
 */
import { median } from '../measure.ts';
import { formatTable } from '../table.ts';
import { allRows, type Row } from './rows.ts';

const ROUNDS = 5;
/** Number of initial rounds that are discarded while the JIT compiler warms up. */
const WARM_UP_ROUNDS = 2;

interface Times {
  readonly ours: number;
  readonly theirs: number;
}

function shownTime(ns: number): string {
  return ns < 1e5 ? `${Math.round(ns).toLocaleString('en-US')} ns` : `${(ns / 1e6).toFixed(1)} ms`;
}

function cellsOf({ work, peer }: Row, times: readonly Times[]): string[] {
  const ratios = times.map(({ ours, theirs }) => theirs / ours);
  return [
    work,
    peer,
    shownTime(median(times.map(({ ours }) => ours))),
    shownTime(median(times.map(({ theirs }) => theirs))),
    median(ratios).toFixed(2),
    `${Math.min(...ratios).toFixed(2)} .. ${Math.max(...ratios).toFixed(2)}`,
  ];
}

process.stderr.write('Building the peers, which takes some minutes the first time\n');
const all = allRows();
const rows = all.filter((row) => 'work' in row);
const times = rows.map((): Times[] => []);
for (let round = 0; round < WARM_UP_ROUNDS + ROUNDS; round++) {
  for (const [index, { ours, theirs }] of rows.entries()) {
    const both = { ours: await ours(), theirs: theirs() };
    if (round >= WARM_UP_ROUNDS) times[index]!.push(both);
  }
}
const cells = rows.map((row, index) => cellsOf(row, times[index]!));
const missing = all.flatMap((row) => ('reason' in row ? [`${row.peer}: ${row.reason}`] : []));
process.stdout.write(
  [
    `Node ${process.version.slice(1)}, processor time, medians of ${ROUNDS} rounds`,
    '',
    formatTable([['', 'peer', 'ours', "the peer's", 'times as fast', 'from .. to'], ...cells]),
    ...missing,
    '',
  ].join('\n'),
);

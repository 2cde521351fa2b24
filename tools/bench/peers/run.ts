/**
 * Compares Faultlab's speed with that of similar tools, running the two alternately. It needs
 * cargo, go and c++, and reports each tool that it has to skip.
 */
import { median, medianBy, repeat } from '../measure.ts';
import type { Table } from '../table.ts';
import { allRows } from './rows.ts';

const ROUNDS = 15;
const WARM_UP_ROUNDS = 2;

function formatTime(ns: number): string {
  return ns < 1e5 ? `${Math.round(ns).toLocaleString('en-US')} ns` : `${(ns / 1e6).toFixed(1)} ms`;
}

export async function run(): Promise<Table[]> {
  console.error('Building the tools to compare with. The first build takes a few minutes.');
  const all = allRows();
  const cases = all.filter((row) => 'work' in row);
  const measureRound = async () => {
    const times = [];
    for (const { timeFaultlab, timePeer } of cases) {
      times.push({ faultlabNs: await timeFaultlab(), peerNs: timePeer() });
    }
    return times;
  };
  const rounds = await repeat(ROUNDS, measureRound, WARM_UP_ROUNDS);
  const rows = cases.map(({ work, peer }, i) => {
    const times = rounds.map((round) => round[i]!);
    const speedups = times.map(({ faultlabNs, peerNs }) => peerNs / faultlabNs);
    return [
      work,
      peer,
      formatTime(medianBy(times, ({ faultlabNs }) => faultlabNs)),
      formatTime(medianBy(times, ({ peerNs }) => peerNs)),
      median(speedups),
      `${Math.min(...speedups).toFixed(2)} to ${Math.max(...speedups).toFixed(2)}`,
    ];
  });
  return [
    {
      title: `Faultlab vs. similar tools, same workloads (CPU time, median of ${ROUNDS} rounds)`,
      columns: ['workload', 'peer', 'Faultlab time', 'peer time', ['speedup', 2], 'speedup range'],
      rows,
      notes: all.flatMap((row) => ('reason' in row ? [`Skipped ${row.peer}: ${row.reason}`] : [])),
    },
  ];
}

/** Measures how much faster than real time an experiment on each lab runs. */
import { measureCommand } from './command.ts';
import { withTempFolder } from './measure.ts';
import type { Table } from './table.ts';

export const LABS: readonly string[] = ['mapreduce', 'kv', 'raft', 'kvraft', 'shardkv'];

/** The faults of the measured experiments. */
export const FAULTS = '--loss 5% --crash random';

const TIME_S = 120;

export function run(): Promise<Table[]> {
  const options = `--time ${TIME_S}s ${FAULTS}`;
  return withTempFolder((folder) => {
    const rows = LABS.map((lab) => {
      const { cpuS, peakMb } = measureCommand(`run ${lab} ${options}`.split(' '), folder);
      return [lab, TIME_S / cpuS, peakMb];
    });
    const title = `"faultlab run LAB ${options}", as a whole process`;
    return [{ title, columns: ['lab', 'simulated s per CPU s', 'peak MB'], rows }];
  });
}

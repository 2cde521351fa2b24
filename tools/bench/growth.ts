/** Measures how the cost of an experiment grows with its size. */
import { measureCommand, type CommandCost } from './command.ts';
import { FAULTS } from './labs.ts';
import { withTempFolder } from './measure.ts';
import type { Table } from './table.ts';

const BASE = `run kvraft --servers 3 --clients 10 --time 60s --rate 50 ${FAULTS}`;

/** Each option replaces that of {@link BASE}. */
const CHANGES = ['--time 600s', '--rate 500', '--clients 100', '--servers 15', '--trace full'];

export function run(): Promise<Table[]> {
  return withTempFolder((folder) => {
    const measure = (line: string): CommandCost => measureCommand(line.split(' '), folder);
    const base = measure(BASE);
    const rows = CHANGES.map((change) => {
      const { cpuS, peakMb } = measure(`${BASE} ${change}`);
      return [change, cpuS / base.cpuS, peakMb / base.peakMb];
    });
    const cost = `${base.cpuS.toFixed(1)} CPU s and ${Math.round(base.peakMb)} MB`;
    const title = `Relative to "faultlab ${BASE}", which takes ${cost}`;
    return [{ title, columns: ['change', ['CPU time', 1], ['peak memory', 1]], rows }];
  });
}

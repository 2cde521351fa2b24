/** Measures the cost of grading the example solution of each lab. */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { measureCommand } from './command.ts';
import { LABS } from './labs.ts';
import { withTempFolder } from './measure.ts';
import type { Table } from './table.ts';

export function run(): Promise<Table[]> {
  return withTempFolder((folder) => {
    for (const lab of LABS)
      copyFileSync(packageFile(`examples/${lab}-async.ts`), join(folder, `${lab}.ts`));
    const rows = LABS.map((lab) => {
      const { cpuS, peakMb } = measureCommand(
        ['grade', '.', '--lab', lab, '--jobs', '1'],
        folder,
        1,
      );
      return [lab, cpuS, peakMb];
    });
    const title = '"faultlab grade --lab LAB --jobs 1" on the solutions in examples/';
    return [{ title, columns: ['lab', 'CPU s', 'peak MB'], rows }];
  });
}

import { expect, test } from 'vitest';
import type { Peer } from '../sim/index.ts';
import type { ChangesArgs, Job } from './contract.ts';
import { HeldOutputs } from './held-outputs.ts';
import { JobTable } from './job-table.ts';
import { coordinatorRules } from './rules.ts';

test('a worker forgets the outputs that a coordinator accepted before its restart', async () => {
  const job = { splits: [{ file: 'a' }], reduces: 1 } as unknown as Job;
  let table: JobTable;
  const call = async (_: string, args: ChangesArgs): Promise<unknown> => table.changes(args);
  const held = new HeldOutputs({ call } as unknown as Peer, 'w');

  for (const since of [0, 100]) {
    table = new JobTable(job, coordinatorRules, since);
    table.complete({ ...table.assign('w', 0)!, worker: 'w', holder: 'w' }, 1);
    expect(await held.asOf(table.sources.asOf)).toEqual([
      { map: 0, attempt: since + 1, worker: 'w' },
    ]);
  }
});

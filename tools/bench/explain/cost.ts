/** Measures what the explanation of a failure adds to a run of the user's code. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Registry } from '../../../framework/pack/registry.ts';
import { explain } from '../../../framework/explain/code/explain.ts';
import { packageFile } from '../../../framework/common/node-package-file.ts';
import { Fixture } from '../../../framework/loader/load/node-fixture.ts';
import { catalogueFor } from '../../../scenarios/node-on-demand.ts';
import { Trace } from '../../../sim/index.ts';
import { callInChild, medianBy, time, withTempFolder } from '../measure.ts';
import type { Table } from '../table.ts';

/** Bugs in the example Raft, each with a seed of `raft/chaos-5` that fails. */
const BUGS = [
  ['compares logs by length', /lastLogTerm > ownTerm .*/, 'lastLogIndex >= log.lastIndex;', '5'],
  ['keeps its vote in a new term', /^ {4}this\.votedFor = undefined;$/m, '', '1'],
] as const;

const ROUNDS = 3;

/** Returns the number of events, and the CPU ms of the run, its recording and the explanation. */
export async function measureOne(impl: string, seed: string): Promise<number[]> {
  const spec = { scenario: 'raft/chaos-5', overrides: {}, impl };
  const { packs, userModules } = await catalogueFor(spec);
  const fixture = await Fixture.open(new Registry(packs), spec, userModules);
  const job = { from: { seed }, isTraced: true };
  const plain = await time(() => fixture.run(job));
  if (plain.value.result.verdict === 'pass') throw new Error(`seed ${seed} no longer fails`);
  const recorded = await time(() => fixture.run({ ...job, isRecorded: true }));
  const told = await time(() =>
    explain({ ...recorded.value, trace: Trace.from(recorded.value.trace) }),
  );
  return [plain.value.result.events, plain.cpuMs, recorded.cpuMs, told.cpuMs];
}

export function run(): Promise<Table[]> {
  return withTempFolder((folder): Table[] => {
    const source = readFileSync(packageFile('examples/raft-async.ts'), 'utf8');
    const impl = join(folder, 'raft.ts');
    const rows = BUGS.map(([name, find, replacement, seed]) => {
      writeFileSync(impl, source.replace(find, replacement));
      const samples = Array.from({ length: ROUNDS }, () =>
        callInChild(import.meta.url, measureOne, impl, seed),
      );
      const [events = 0, plain = 0, recorded = 0, told = 0] = [0, 1, 2, 3].map((i) =>
        medianBy(samples, (sample) => sample[i]!),
      );
      return [name, events, plain, recorded, told, (recorded + told) / plain];
    });
    const columns: Table['columns'] = [
      'bug',
      ['events', 0],
      ['run, CPU ms', 0],
      ['recording', 0],
      ['explanation', 0],
      ['added / run', 1],
    ];
    return [{ title: 'Explaining a failure of Raft, in a new process', columns, rows }];
  });
}

/** Tries the law of fair verdicts on random experiments, and prints each failure as a command. */
import { Streams } from '../../../sim/index.ts';
import type { Table } from '../table.ts';
import { drawCrowdedTrial } from './crowd.ts';
import { drawTrial } from './draw.ts';
import { commandOf, outcomes, runTrial, subjects, type TrialResult } from './law.ts';

export async function run(
  groups: readonly (keyof typeof subjects)[],
  { seed, count }: { readonly seed: string; readonly count: number },
): Promise<Table[]> {
  const rows = [];
  for (const group of groups) {
    const results: TrialResult[] = [];
    for (let i = 0; i < count; i++) {
      const name = subjects[group][i % subjects[group].length]!;
      const streams = new Streams(seed);
      const crowd = streams.stream(`${group}/${i}/crowd`);
      const crowded = crowd.chance(1, 6) ? await drawCrowdedTrial(name, crowd) : undefined;
      const trial = crowded ?? (await drawTrial(name, streams.stream(`${group}/${i}`)));
      const result = await runTrial(trial);
      results.push(result);
      if (result.outcome !== 'broke the law') continue;
      console.error(`# ${result.text}\n${commandOf(trial)}`);
      process.exitCode = 1;
    }
    const counts = outcomes.map((is) => results.filter((one) => one.outcome === is).length);
    rows.push([group, ...counts, results.filter((one) => one.hasCheckedProgress).length]);
  }
  const columns = ['on', ...outcomes, 'passed with progress checked'];
  return [{ title: `Random experiments of seed ${seed}`, columns, rows }];
}

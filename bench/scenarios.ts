/** Measures the speed of complete runs, including their checks, with and without tracing. */
import { Trace } from '../sim/index.ts';
import { compare } from './measure.ts';
import { runPassing } from './run-passing.ts';
import type { Cell, Table } from './table.ts';

const ROUNDS = 15;

/** Measures a scenario on the seeds 1 to `seeds`, and returns its table row. */
async function measureScenario(name: string, seeds: number): Promise<Cell[]> {
  const runSeeds = async (isTraced: boolean): Promise<number> => {
    let events = 0;
    for (let seed = 1; seed <= seeds; seed++) {
      const trace = isTraced ? new Trace() : undefined;
      events += (await runPassing(name, seed, {}, { trace })).result.events;
    }
    return events;
  };
  const eventsPerRun = (await runSeeds(false)) / seeds;
  const comparison = { name, subject: () => runSeeds(false), baseline: () => runSeeds(true) };
  const { subjectNs, relativeSpeed } = await compare(comparison, ROUNDS);
  const eventsPerSecond = 1e9 / subjectNs;
  return [name, eventsPerSecond, eventsPerSecond / eventsPerRun, relativeSpeed];
}

export async function run(): Promise<Table[]> {
  return [
    {
      title: `Complete runs with checks (wall time, median of ${ROUNDS} rounds)`,
      columns: ['scenario', 'events/s', ['runs/s', 1], ['slowdown with tracing', 2]],
      rows: [
        await measureScenario('kv/chaos', 20),
        await measureScenario('kv/put-concurrent-reliable', 1),
      ],
    },
  ];
}

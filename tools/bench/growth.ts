/** Measures how the cost of an experiment grows with its size. */
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { runPlan } from '../../framework/harness/run/run-plan.ts';
import { measureCommand, type CommandCost } from './command.ts';
import { isRefusal, planOf, registry, subjects, type Trial } from './fairness/law.ts';
import { FAULTS } from './labs.ts';
import { cpuNs, withTempFolder } from './measure.ts';
import type { Table } from './table.ts';

const BASE = `run kvraft --servers 3 --clients 10 --time 60s --rate 50 ${FAULTS}`;

/** Each option replaces that of {@link BASE}. */
const CHANGES = ['--time 600s', '--rate 500', '--clients 100', '--servers 15', '--trace full'];

/** The shorter of the two runs of each lab and system, in seconds. */
const SHORT_S = 10;

/** A job has no rate, and not every system has a server to crash. */
const OPTIONS: readonly Partial<Trial>[] = [{ rate: 20 }, { crash: 'random' }];

/** @param names labs and systems. Default: all of them, and also the options of {@link CHANGES} */
export async function run(names: readonly string[]): Promise<Table[]> {
  if (names.length > 0) return [await growthWithTime(names)];
  return [await growthWithOptions(), await growthWithTime(Object.values(subjects).flat())];
}

function growthWithOptions(): Promise<Table> {
  return withTempFolder((folder) => {
    const measure = (line: string): CommandCost => measureCommand(line.split(' '), folder);
    const base = measure(BASE);
    const rows = CHANGES.map((change) => {
      const { cpuS, peakMb } = measure(`${BASE} ${change}`);
      return [change, cpuS / base.cpuS, peakMb / base.peakMb];
    });
    const cost = `${base.cpuS.toFixed(1)} CPU s and ${Math.round(base.peakMb)} MB`;
    const title = `Relative to "faultlab ${BASE}", which takes ${cost}`;
    return { title, columns: ['change', ['CPU time', 1], ['peak memory', 1]], rows };
  });
}

async function growthWithTime(names: readonly string[]): Promise<Table> {
  const rows: Table['rows'][number][] = [];
  for (const name of names) {
    // The long run comes first, so that the short one does not pay for the warm-up.
    const long = await measureRun(name, 10 * SHORT_S);
    const short = await measureRun(name, SHORT_S);
    const ratios = (['operations', 'bytes', 'cpuS'] as const).map((key) => long[key] / short[key]);
    rows.push([name, ...ratios, long.cpuS, long.checksS]);
  }
  return {
    title: `A run of ${10 * SHORT_S} s with random crashes, relative to one of ${SHORT_S} s`,
    columns: [
      'target',
      ['operations', 1],
      ['bytes sent', 1],
      ['CPU time', 1],
      ['CPU s of the long run', 1],
      ['of which final checks', 2],
    ],
    rows,
  };
}

type RunCost = Readonly<Record<'operations' | 'bytes' | 'cpuS' | 'checksS', number>>;

/** @throws Error if the run does not pass */
async function measureRun(name: string, seconds: number): Promise<RunCost> {
  const trial = { name, seed: 1, time: `${seconds}s` };
  const options = OPTIONS.filter((option) => accepts({ ...trial, ...option }));
  const plan = planOf(Object.assign(trial, ...options) as Trial);
  const startNs = cpuNs();
  let checksNs: number | undefined;
  const judging = (): void => void (checksNs ??= cpuNs());
  const { result } = await runPlan(registry.scenario(name), plan, { host: nodeHost(), judging });
  const endNs = cpuNs();
  if (result.verdict !== 'pass') throw new Error(`${name} for ${seconds} s: ${result.reason}`);
  const { operations, bytes } = result;
  return { operations, bytes, cpuS: (endNs - startNs) / 1e9, checksS: (endNs - checksNs!) / 1e9 };
}

function accepts(trial: Trial): boolean {
  try {
    planOf(trial);
    return true;
  } catch (error) {
    if (isRefusal(error)) return false;
    throw error;
  }
}

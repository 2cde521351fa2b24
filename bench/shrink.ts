/**
 * Measures how small the fault plans of failing runs become when they are minimized (shrunk), and
 * how long that takes. Each known bug is run in the first scenario that is listed as catching it.
 * The runs use a worker thread, as the CLI does.
 */
import { packs } from '../scenarios/catalogue.ts';
import { Registry } from '../harness/define/registry.ts';
import { Workers } from '../harness/workers/node-workers.ts';
import type { Job, JobReport } from '../harness/run/job.ts';
import type { PlanSize } from '../harness/shrink/plan-size.ts';
import type { Shrunk } from '../harness/shrink/shrink-plan.ts';
import { shrinkRun } from '../harness/shrink/shrink-run.ts';
import { median } from './measure.ts';
import type { Table } from './table.ts';

/** Maximum number of seeds to try when looking for failures. */
const MAX_SEEDS = 60;

interface Sample {
  readonly shrunk: Shrunk;
  readonly wallMs: number;
}

const COUNTS: readonly (keyof PlanSize)[] = ['faults', 'clients', 'intents', 'overrides', 'events'];

async function shrinkFailures(bug: string, scenario: string, wanted: number): Promise<Sample[]> {
  const workers = new Workers({
    catalogue: new URL('../scenarios/node-on-demand.js', import.meta.url),
    signal: new AbortController().signal,
  });
  const info = await workers.open({ scenario, bug, overrides: {} });
  const run = async (job: Job): Promise<JobReport> => (await workers.run(job))!;
  const samples: Sample[] = [];
  for (let seed = 1; seed <= MAX_SEEDS && samples.length < wanted; seed++) {
    const { plan, ...report } = await run({ from: { seed: String(seed) }, isTraced: false });
    if (report.result.signature === undefined || plan === undefined) continue;
    const startedAt = performance.now();
    const shrunk = await shrinkRun({ info, run }, { ...report, plan }, {});
    samples.push({ shrunk, wallMs: performance.now() - startedAt });
  }
  await workers.close();
  return samples;
}

/** Formats a plan size as `median before -> median after (maximum after)`, such as `6 -> 0 (3)`. */
function change(samples: readonly Sample[], count: keyof PlanSize): string {
  const before = median(samples.map(({ shrunk }) => shrunk.before[count] ?? 0));
  const after = samples.map(({ shrunk }) => shrunk.after[count] ?? 0);
  return `${before} -> ${median(after)} (${Math.max(...after)})`;
}

/** Formats the median and the maximum, such as `93 (800)`. */
function spread(values: readonly number[]): string {
  return `${Math.round(median(values))} (${Math.round(Math.max(...values))})`;
}

function row(name: string, samples: readonly Sample[]): string[] {
  return [
    name,
    String(samples.length),
    ...COUNTS.map((count) => change(samples, count)),
    spread(samples.map(({ shrunk }) => shrunk.runs)),
    spread(samples.map(({ wallMs }) => wallMs)),
  ];
}

/** Returns true if a failure was shrunk to at most 3 faults and 20 operations within 20 s. */
function meetsGoal({ shrunk: { after }, wallMs }: Sample): boolean {
  return after.faults <= 3 && after.intents <= 20 && wallMs <= 20_000;
}

interface Options {
  readonly every: number;
  /** If set, only the bugs that this scenario catches are shrunk, and in this scenario. */
  readonly scenario?: string | undefined;
}

/** Shrinks up to `count` failing seeds of each known bug, or of every nth one. */
export async function run(count: number, options: Options): Promise<Table[]> {
  const { every, scenario: only } = options;
  const rows = [];
  const all: Sample[] = [];
  const bugs = new Registry(packs).bugs
    .filter(({ scenarios }) => only === undefined || scenarios.includes(only))
    .filter((_, index) => index % every === 0);
  for (const { id, scenarios } of bugs) {
    const scenario = only ?? scenarios[0]!;
    const samples = await shrinkFailures(id, scenario, count);
    rows.push(row(`${id} ${scenario}`, samples));
    console.error(rows.at(-1)!.join('  '));
    all.push(...samples);
  }
  const sizes = ['faults', 'clients', 'operations', 'message overrides', 'events'];
  return [
    {
      title: 'Plan sizes as "median before -> median after (maximum after)", and cost of shrinking',
      columns: ['bug and scenario', 'seeds', ...sizes, 'runs', 'wall ms'],
      rows: [...rows, row('all', all)],
      notes: [
        `${all.filter(meetsGoal).length} of ${all.length} failures were shrunk to at most ` +
          '3 faults and 20 operations within 20 s.',
      ],
    },
  ];
}

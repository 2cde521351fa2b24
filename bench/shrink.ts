/**
 * Measures how far and how fast failing runs are shrunk. Each known bug runs in its first scenario,
 * in a worker as in the CLI. Run `npm run bench:shrink`, and add `-- 25` to shrink 25 failing seeds
 * per bug.
 */
import { packs } from '../scenarios/catalogue.ts';
import { Registry } from '../harness/define/registry.ts';
import { Workers } from '../harness/workers/node-workers.ts';
import type { Job, JobReport } from '../harness/run/job.ts';
import type { PlanSize } from '../harness/shrink/plan-size.ts';
import { shrinkPlan, type Shrunk } from '../harness/shrink/shrink-plan.ts';
import type { RunPlan } from '../harness/shrink/trials.ts';
import { median } from './measure.ts';

/** Maximum number of seeds to try when looking for failures. */
const MOST_SEEDS = 60;

interface Sample {
  readonly shrunk: Shrunk;
  readonly wallMs: number;
}

const COUNTS: readonly (keyof PlanSize)[] = ['faults', 'clients', 'intents', 'overrides', 'events'];

async function samplesOf(specimen: string, scenario: string, wanted: number): Promise<Sample[]> {
  const workers = new Workers({
    catalogue: new URL('../scenarios/node-on-demand.js', import.meta.url),
    signal: new AbortController().signal,
  });
  const { sizes } = await workers.open({ scenario, specimen, overrides: {} });
  const report = async (job: Job): Promise<JobReport> => (await workers.run(job))!;
  const run: RunPlan = async (plan, how) => {
    const { result, fates } = await report({ from: { plan }, isTraced: false, ...how });
    return { ...result, fates };
  };
  const samples: Sample[] = [];
  for (let seed = 1; seed <= MOST_SEEDS && samples.length < wanted; seed++) {
    const { plan, result } = await report({ from: { seed: String(seed) }, isTraced: false });
    const { signature, ...failed } = result;
    if (signature === undefined || plan === undefined) continue;
    const startedAt = performance.now();
    const failure = { plan, failed: { ...failed, signature }, run, sizes };
    const shrunk = await shrinkPlan(failure);
    samples.push({ shrunk, wallMs: performance.now() - startedAt });
  }
  await workers.close();
  return samples;
}

/** Formats the medians before and after shrinking, and the maximum after, such as `6 -> 0 (3)`. */
function change(samples: readonly Sample[], count: keyof PlanSize): string {
  const before = median(samples.map(({ shrunk }) => shrunk.before[count]));
  const after = samples.map(({ shrunk }) => shrunk.after[count]);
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

const seeds = Number(process.argv[2] ?? 1);
const rows = [
  ['', 'seeds', 'fault actions', 'clients', 'intents', 'overrides', 'events', 'runs', 'ms'],
];
const all: Sample[] = [];
for (const { id, scenarios } of new Registry(packs).specimens) {
  const scenario = scenarios[0]!;
  const samples = await samplesOf(id, scenario, seeds);
  rows.push(row(`${id} ${scenario}`, samples));
  process.stderr.write(`${rows.at(-1)!.join('  ')}\n`);
  all.push(...samples);
}
rows.push(row('all', all));
const widths = rows[0]?.map((_, i) => Math.max(...rows.map((cells) => cells[i]?.length ?? 0)));
for (const cells of rows) {
  const padded = cells.map((cell, i) =>
    i === 0 ? cell.padEnd(widths?.[i] ?? 0) : cell.padStart(widths?.[i] ?? 0),
  );
  process.stdout.write(`${padded.join('  ').trimEnd()}\n`);
}
const isOnTarget = ({ shrunk: { after }, wallMs }: Sample): boolean =>
  after.faults <= 3 && after.intents <= 20 && wallMs <= 20_000;
process.stdout.write(
  `\n${all.filter(isOnTarget).length} of ${all.length} within 20 s to at most 3 fault actions ` +
    `and 20 intents; in brackets: the most\n`,
);

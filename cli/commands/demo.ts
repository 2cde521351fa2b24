import { availableParallelism } from 'node:os';
import pc from 'picocolors';
import { packs } from '../../scenarios/catalogue.ts';
import type { Pack } from '../../framework/pack/pack.ts';
import { suiteOf } from '../../scenarios/suite.ts';
import { VERSION } from '../../framework/common/version.ts';
import { inOrder } from '../../framework/loader/workers/in-order.ts';
import { OUTPUT, runFolder, writeRun } from '../../framework/report/store/node-output-folder.ts';
import { ExitCode, worstExitCode } from '../../framework/definitions/judge/exit-code.ts';
import { failureHead, seconds, verdictText, wrap } from '../../framework/report/text/run.ts';
import type { SweepSummary } from '../../framework/harness/sweep/summary.ts';
import { Digest, hashString } from '../../sim/index.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import type { FixtureOptions } from '../options/fixture-options.ts';
import { onInterrupt } from '../terminal/interrupt.ts';
import { print } from '../terminal/output.ts';
import { ProgressLine } from '../terminal/progress.ts';
import { textWidth } from '../../framework/report/text/node-width.ts';
import { Runs } from '../runs.ts';
import { sweep, sweepEach, wholeRange, type SweepJob } from '../running/sweep-runs.ts';
import type { Reporter } from '../reporters/reporter.ts';
import { sum } from '../../framework/common/sum.ts';
import { sweepBlock } from '../../framework/report/text/sweep.ts';

export interface DemoOptions {
  /** Also runs the official tests, more seeds, and every system. */
  readonly all?: boolean;
}

/**
 * Number of seeds per chaos scenario of a lab, without and with `--all`. It is a count rather than
 * a time limit, so that the digest is the same on every machine.
 */
const LAB_SEEDS = { short: 2, all: 10 };

/** Matches the scenarios that run without `--all`. The others are variants of them. */
const MAIN_CHAOS = /\/chaos(-3)?$/;

/** Number of seeds per system. The demo runs one chaos scenario of each system. */
const SYSTEM_SEEDS = 3;

/**
 * The number of workers for each lab or system. The demo's sweeps are so short that they would end
 * before a second worker had warmed up.
 */
const JOBS = 1;

/**
 * The number of labs or systems that run in parallel. A larger number would not shorten the demo,
 * because the slowest lab determines its duration.
 */
const PACKS_AT_ONCE = 2;

/** The experiment in which the demo finds a stale read. A known bug's report shows no solution. */
const STALE_READ: FixtureOptions = {
  bug: 'K11',
  partition: ['leader@1s..3s'],
  time: '3s',
  servers: '3',
  clients: '2',
  rate: '10',
};
const STALE_READ_SEEDS = 3;

const CHECKED =
  " Every history was linearizable, Raft's invariants held, each job's output equalled that\n" +
  ' of a sequential run, and every cluster recovered after its faults.\n';

const NEXT_STEPS = `
Next steps:
  1. See the timeline of this failure   npx faultlab replay --more
  2. Run your own experiment            npx faultlab run kvraft --loss 10% --crash leader@2s..4s
  3. Run a fast-check property          npx vitest run examples/kvraft-property`;

/** `demo` (`npm start`): tests the labs, and then finds and replays a stale read. */
export async function demoCommand({ all = false }: DemoOptions): Promise<number> {
  const interrupted = onInterrupt();
  const labsText = all
    ? `each official test once (${courseMinutes()} minutes in the course), ` +
      `and ${LAB_SEEDS.all} seeds per scenario with random faults`
    : `${LAB_SEEDS.short} seeds per main scenario with faults (--all adds tests and systems)`;
  print(
    `${pc.bold(`faultlab ${VERSION}`)}   node ${process.versions.node}   ` +
      `${pc.dim('Press Ctrl-C to stop early')}\nLabs: ${labsText}\n`,
  );
  const labs = packs.filter(({ lab = 0 }) => lab > 0);
  const summaries = await printTable('lab', labs, (lab) => labSeeds(lab, all), interrupted);
  printTotals(summaries, all, interrupted.aborted);
  if (all && !interrupted.aborted) {
    print(`Systems from the course's reading list: ${SYSTEM_SEEDS} seeds of random faults each\n`);
    const systems = packs.filter((pack) => !labs.includes(pack) && systemSeeds(pack).size > 0);
    summaries.push(...(await printTable('system', systems, systemSeeds, interrupted)));
    print('');
  }
  const exitCodes = summaries.map(({ exitCode }) => exitCode);
  if (!interrupted.aborted) exitCodes.push(await demonstrateBug(interrupted));
  if (interrupted.aborted) exitCodes.push(ExitCode.interrupted);
  return worstExitCode(exitCodes);
}

/** Returns the total time of the official tests, according to the course's published timings. */
function courseMinutes(): number {
  const times = suiteOf(packs).map(({ course }) => course?.seconds ?? 0);
  return Math.round(sum(times, (time) => time) / 60);
}

/** The number of seeds to run, by the name of the scenario. */
type SeedCounts = ReadonlyMap<string, number>;

function labSeeds({ scenarios }: Pack, isAll: boolean): SeedCounts {
  const chaosSeeds = isAll ? LAB_SEEDS.all : LAB_SEEDS.short;
  const shown = scenarios.filter(({ name, test, isChaos }) =>
    isAll ? test !== undefined || isChaos : MAIN_CHAOS.test(name),
  );
  return new Map(shown.map(({ name, test }) => [name, test === undefined ? chaosSeeds : 1]));
}

/** Chooses the scenario that stands for a system. Without a chaos scenario, there is none. */
function systemSeeds({ scenarios }: Pack): SeedCounts {
  const chaos = scenarios.filter(({ isChaos }) => isChaos === true);
  const chosen = chaos.find(({ name }) => name.endsWith('/chaos')) ?? chaos[0];
  return new Map(chosen === undefined ? [] : [[chosen.name, SYSTEM_SEEDS]]);
}

function firstSeeds(count: number): SweepJob {
  return wholeRange({ prefix: '', first: 1, last: count });
}

/** Runs the packs and prints one row for each, followed by any failures. */
async function printTable(
  heading: string,
  members: readonly Pack[],
  seedsOf: (pack: Pack) => SeedCounts,
  interrupted: AbortSignal,
): Promise<SweepSummary[]> {
  print(pc.dim(`${row([heading, 'runs', 'simulated', 'took'])}   verdict`));
  const all: SweepSummary[] = [];
  const lanes = Array.from(
    { length: Math.min(PACKS_AT_ONCE, availableParallelism()) },
    (_, i) => i,
  );
  const status = new ProgressLine();
  const run = async (_lane: number, pack: Pack): Promise<readonly [Pack, SweepSummary[]]> => [
    pack,
    await runPack(seedsOf(pack), status, interrupted),
  ];
  for await (const [pack, summaries] of inOrder(lanes, members, run)) {
    status.stop();
    all.push(...summaries);
    print(packRow(pack, summaries, interrupted.aborted));
    for (const failed of summaries.filter(({ failures }) => failures > 0)) {
      print(sweepBlock(failed, undefined, textWidth()));
    }
  }
  return all;
}

async function runPack(
  counts: SeedCounts,
  status: ProgressLine,
  interrupted: AbortSignal,
): Promise<SweepSummary[]> {
  const reporter: Reporter = {
    onRun({ scenario }, { done }) {
      status.show(`${scenario}  ${done} of ${counts.get(scenario)}`);
    },
  };
  const summaries: SweepSummary[] = [];
  const sweeps = {
    jobs: JOBS,
    scenarios: [...counts.keys()],
    job: (scenario: string) => firstSeeds(counts.get(scenario)!),
    options: {},
  };
  for await (const { summary } of sweepEach(sweeps, interrupted, reporter)) {
    summaries.push(summary);
  }
  return summaries;
}

const WIDTHS = [40, 7, 11, 9];

function row(cells: readonly string[]): string {
  const [first = '', ...rest] = cells;
  const padded = rest.map((cell, i) => cell.padStart(WIDTHS[i + 1] ?? 0));
  return ` ${first.padEnd(WIDTHS[0] ?? 0)}${padded.join('')}`;
}

function packRow(pack: Pack, summaries: readonly SweepSummary[], isInterrupted: boolean): string {
  const total = (of: (summary: SweepSummary) => number): number => sum(summaries, of);
  const bad = summaries.find((summary) => summary.verdict !== 'pass');
  const verdict = verdictText(bad?.verdict ?? 'pass');
  return `${row([
    pack.lab === undefined ? pack.title : `${pack.lab} ${pack.title}`,
    String(total(({ seeds }) => seeds)),
    seconds(total((summary) => summary.simMs)),
    seconds(total((summary) => summary.wallMs)),
  ])}   ${isInterrupted ? pc.yellow('interrupted') : verdict}`;
}

function printTotals(
  summaries: readonly SweepSummary[],
  isAll: boolean,
  isInterrupted: boolean,
): void {
  const digest = new Digest();
  for (const summary of summaries) digest.mix(hashString(summary.digest));
  const count = (name: string): number =>
    summaries
      .flatMap((summary) => summary.activity)
      .filter((activity) => activity.name === name)
      .reduce((sum, activity) => sum + activity.total, 0);
  const probes = summaries.flatMap((summary) => summary.probes);
  const reached = probes.filter(({ status }) => status === 'hit').length;
  const inconclusive = summaries.filter(({ verdict }) => verdict === 'unknown').length;
  const hasPassed = !isInterrupted && summaries.every(({ verdict }) => verdict === 'pass');
  const coverage =
    ` ${reached} of ${probes.length} coverage probes reached; ` +
    `${inconclusive} scenarios inconclusive\n`;
  print(
    `\n ${count('operations')} operations ran under ${count('crashes')} crashes and ` +
      `${count('lost')} lost messages.\n` +
      (hasPassed ? CHECKED : '') +
      (isAll ? coverage : '') +
      (isInterrupted
        ? ` Interrupted. The results so far are in ${OUTPUT}/*/*/sweep.jsonl\n`
        : ` digest ${digest.hex()}   ` +
          `${pc.dim('(a hash of these runs, identical on every machine)')}\n`),
  );
}

/** Runs a failing seed again, and saves and prints it. Returns the exit code of the demo. */
async function replayFailure(runs: Runs, found: RunResult): Promise<number> {
  const report = await runs.run({ from: { seed: found.seed }, isTraced: true });
  if (report === undefined) return ExitCode.interrupted;
  const { result } = report;
  writeRun(runFolder(runs.info.name, found.seed), report);
  print(failureHead(result, textWidth()).join('\n'));
  if (result.digest !== found.digest) {
    print(pc.red(`\nA replay of seed ${found.seed} gave another run. This is a bug in Faultlab.`));
    return ExitCode.nondeterminism;
  }
  print(`\nA replay of seed ${found.seed} has repeated the same ${result.events} events.`);
  print(NEXT_STEPS);
  return ExitCode.asExpected;
}

/** Sweeps lab 4 with a known bug, to show a history that is not linearizable. */
async function demonstrateBug(interrupted: AbortSignal): Promise<number> {
  const intro =
    'Now Faultlab plants a bug in lab 4: the leader answers reads from its own copy of the data. ' +
    'It then cuts that leader off from the other servers, which elect a new one.';
  print(wrap(intro, '', textWidth()).join('\n'));
  const runs = await Runs.open('kvraft', STALE_READ, interrupted, JOBS);
  try {
    const { summary } = await sweep(runs, firstSeeds(STALE_READ_SEEDS), interrupted, {});
    if (interrupted.aborted) return ExitCode.interrupted;
    const [group] = summary.groups;
    if (group === undefined) {
      print(pc.red('No seed has found the stale read. This is a bug in Faultlab.'));
      return ExitCode.violation;
    }
    print(`${summary.failures} of ${summary.seeds} seeds fail. This is the shortest run:\n`);
    return await replayFailure(runs, group.smallest);
  } finally {
    await runs.close();
  }
}

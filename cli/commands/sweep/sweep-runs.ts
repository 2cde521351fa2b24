import { identityOf } from '../../../harness/judge/result.ts';
import { seedCount, seedsIn, type SeedRange } from '../../../harness/define/seed-range.ts';
import type { SweepHeader } from '../../../harness/files/sweep-file.ts';
import type { EndedSweep } from '../../../report/sweep/ended-sweep.ts';
import { runFolder, writeRun } from '../../../report/store/node-output-folder.ts';
import { Lock } from '../../../report/store/node-lock.ts';
import {
  sideBySide,
  sweepPath,
  SweepWriter,
  type StoredSweep,
} from '../../../report/store/node-sweep-file.ts';
import { drifted, type SweepSummary } from '../../../report/sweep/summary.ts';
import { WorkersClosed } from '../../../harness/workers/node-workers.ts';
import type { Reporter } from '../../reporters/reporter.ts';
import { failedSeeds } from './failed.ts';
import { earlierSweep } from './resume.ts';
import { Runs } from '../../runs.ts';
import { sweepHeader, type SweepPart } from './header.ts';
import { Telling } from '../../reporters/telling.ts';
import { takeWhile } from '../../take-while.ts';
import type { TargetOptions } from '../../options/target-options.ts';

/** What to sweep of an opened scenario. */
export interface SweepJob extends SweepPart {
  /** No seed is begun later than that, by `performance.now()`. Default: never. */
  readonly untilMs?: number | undefined;
  /** The sweep ends with so many failures. Default: never. */
  readonly bail?: number | undefined;
  /** Some seeds of the range, of which nothing is kept. Default: all. */
  readonly seeds?: readonly string[] | undefined;
  /** Go on with what an earlier sweep of the same has left. Default: begin anew. */
  readonly isResumed?: boolean | undefined;
}

/** A sweep of these seeds, and no others. */
export function wholeRange(range: SeedRange): SweepPart {
  return { range, whole: range };
}

/** Where the results of a sweep go, what is said of it there, and what is there already. */
export interface SweepPlace {
  readonly part: SweepPart;
  readonly path: string;
  readonly header: SweepHeader;
  /** What it goes on with. */
  readonly before: StoredSweep | undefined;
}

/** @throws FileError if it is to go on with what is not of the same sweep */
export function placeOf(runs: Runs, job: SweepJob): SweepPlace {
  const { info } = runs;
  const part = info.once ? wholeRange({ ...job.range, last: job.range.first }) : job;
  const header = sweepHeader(runs, part);
  const paths = sideBySide(sweepPath(info.name, job.shard));
  const before = job.isResumed === true ? earlierSweep(paths, header) : undefined;
  const path = before?.path ?? paths.find((one) => !Lock.isTaken(one)) ?? paths[0]!;
  return { part, path, header, before };
}

/**
 * Run seeds, until they or the time are used up. Each result is kept in a file as it comes, in the
 * order of the seeds.
 */
export async function sweep(
  runs: Runs,
  job: SweepJob,
  interrupted: AbortSignal,
  reporter: Reporter,
): Promise<EndedSweep> {
  const { part, path, header, before } = placeOf(runs, job);
  const { untilMs = Infinity, bail = Infinity } = job;
  const { seeds } = job;
  const count = seeds?.length ?? seedCount(part.range);
  // What must happen in a sweep need not happen in a few of its seeds.
  const told = seeds === undefined ? header : { ...header, probes: [], atLeast: {} };
  const telling = new Telling(told, reporter, count);
  const startedMs = performance.now();
  const isBailed = (): boolean => telling.failures >= bail;
  // All of it, even beyond a failure: what was done is not thrown away.
  for (const result of before?.results() ?? []) telling.add(result);
  telling.goOn();
  const file = seeds === undefined ? openFile(path, header, before) : undefined;
  const isToGoOn = (): boolean =>
    !isBailed() && !interrupted.aborted && performance.now() <= untilMs;
  const left = { ...part.range, first: part.range.first + telling.done };
  for await (const result of runs.results(takeWhile(seeds ?? seedsIn(left), isToGoOn))) {
    // Undefined means interrupted, and nothing else: no seed may get lost in silence.
    if (result === undefined) break;
    file?.add(result);
    telling.add(result);
    // What others have begun beyond it is dropped: so many workers, one answer.
    if (isBailed()) break;
  }
  const sum: SweepSummary = {
    ...telling.summary(interrupted.aborted),
    wallMs: Math.round(performance.now() - startedMs),
    ...(isBailed() && telling.done < count && { isBailed: true }),
  };
  const { summary, folders } = interrupted.aborted
    ? { summary: sum, folders: new Map<string, string>() }
    : await recordFailures(runs, sum);
  file?.end(summary);
  return telling.end(summary, folders);
}

function openFile(path: string, header: SweepHeader, before: StoredSweep | undefined): SweepWriter {
  return before === undefined ? SweepWriter.create(path, header) : SweepWriter.goOn(before);
}

/** Several scenarios to sweep. */
export interface Sweeps {
  /** How many workers share the seeds. */
  readonly jobs: number;
  readonly scenarios: readonly string[];
  /** Asked when its turn comes. */
  job(scenario: string): SweepJob;
  readonly options: TargetOptions;
  /** Only the seeds that failed in the last sweep of each. Default: all. */
  readonly isOnlyFailed?: boolean | undefined;
  /** Told of each scenario once it is opened. */
  opened?(runs: Runs): Promise<void> | void;
}

/**
 * Sweep scenarios one after the other, in the same workers. An interruption ends it; nothing is
 * told of a scenario of which no seed was done.
 */
export async function* sweepEach(
  sweeps: Sweeps,
  interrupted: AbortSignal,
  reporter: Reporter,
): AsyncGenerator<EndedSweep, void, void> {
  const { jobs, scenarios, options } = sweeps;
  let runs: Runs | undefined;
  try {
    for (const scenario of scenarios) {
      runs = await Runs.next(runs, scenario, options, interrupted, jobs);
      await sweeps.opened?.(runs);
      const job = sweeps.job(scenario);
      // What runs only once, one of several machines runs.
      if (runs.info.once && (job.shard?.index ?? 1) > 1) {
        process.stderr.write(`${runs.info.name} runs only once, which the first shard does\n`);
        continue;
      }
      const seeds =
        sweeps.isOnlyFailed === true ? failedSeeds(placeOf(runs, job).header) : undefined;
      if (seeds?.length === 0) {
        process.stderr.write(`${runs.info.name}: no seed failed in the last sweep\n`);
        continue;
      }
      const ended = await sweep(runs, { ...job, seeds }, interrupted, reporter);
      if (ended.summary.seeds > 0) yield ended;
    }
  } catch (error) {
    if (!(error instanceof WorkersClosed)) throw error;
  } finally {
    await runs?.close();
  }
}

/**
 * Run the smallest failure of each kind again, with its trace, and keep it. Equal digests are a
 * proof of determinism for free; a failure that does not repeat is a finding of its own.
 */
async function recordFailures(
  runs: Runs,
  summary: SweepSummary,
): Promise<Pick<EndedSweep, 'summary' | 'folders'>> {
  const folders = new Map<string, string>();
  if (runs.info.once) return { summary, folders };
  for (const { smallest } of summary.groups) {
    const { seed, digest } = smallest;
    if (digest === '') continue;
    const again = await runs.run({ from: { seed }, isTraced: true });
    if (again === undefined) break;
    const folder = runFolder(runs.info.name, seed);
    writeRun(folder, again);
    folders.set(seed, folder);
    const isSame = identityOf(again.result) === identityOf(smallest);
    const drift = `seed ${seed}, digest ${digest}, came to something else when it was run again`;
    if (!isSame) return { summary: drifted(summary, drift), folders };
  }
  return { summary, folders };
}

import { resolve } from 'node:path';
import pc from 'picocolors';
import { isGoCode } from '../../../go/node-loader.ts';
import { ownPacks, packs } from '../../packs.ts';
import { layersOf } from '../../../harness/grade/grading.ts';
import { labsAndParts, suiteOf } from '../../../harness/grade/suite.ts';
import { seedCount } from '../../../harness/define/seed-range.ts';
import { gradesCsv } from '../../../report/grade/grade-csv.ts';
import { exitCodeOfGrades, unjudged, type Grade } from '../../../report/grade/grade-rows.ts';
import { ExitCode, worstExitCode } from '../../../report/exit-code.ts';
import { prepareExport, writeExport } from '../../../report/store/node-export-file.ts';
import { limitPrinting } from '../../../harness/workers/node-thread.ts';
import { UsageError } from '../../terminal/errors.ts';
import { gradeClass } from './class/grade-class.ts';
import { codeIn, handedIn } from './class/handed-in.ts';
import { keptFolder } from './class/kept.ts';
import { FirstLook } from './first-look.ts';
import { ClassTeller, FileTeller, JsonTeller } from './tellers.ts';
import { onInterrupt } from '../../terminal/interrupt.ts';
import { jobsFor, type JobsOption } from '../../options/jobs.ts';
import { print } from '../../terminal/output.ts';
import { seedRange } from '../../options/seeds.ts';
import type { PackOptions } from '../../options/target-options.ts';

export interface GradeOptions extends JobsOption, PackOptions {
  readonly impl?: readonly string[];
  readonly lab?: readonly string[];
  readonly seeds?: string;
  readonly count?: string;
  readonly csv?: string;
  readonly json?: boolean;
  readonly onlyFailed?: boolean;
  readonly resume?: boolean;
}

/** Seeds of an official test, if nobody says how many. */
const SEEDS = '10';

/** About so many runs are a grade: enough for every core. */
const RUNS_A_SEED = 40;

/** Of what graded code prints, in bytes: nobody reads more, and there are many runs. */
const MOST_PRINTED = 100_000;

/** Kinds of failures that are shrunk, of one file and of each of a class. */
const SHRUNK = { one: 5, class: 2 } as const;

/** `grade <file...>`: somebody's own implementations against the official tests, and beyond. */
export async function gradeCommand(
  files: readonly string[],
  options: GradeOptions,
): Promise<number> {
  const { seeds, count = seeds === undefined ? SEEDS : undefined, csv, json = false } = options;
  const patterns = [...files, ...(options.impl ?? [])];
  const { pack } = options;
  const labs = labsNamed(options.lab ?? ownPacks().map(({ name }) => name));
  if (patterns.length === 0) {
    const which = pack === undefined ? '' : `, with one of ${layersOf(packs, labs).join(', ')}`;
    throw new UsageError(`grade: name a file${which}: faultlab grade my-raft.ts`);
  }
  const names = handedIn(patterns, csv);
  const isFirstLook = seeds === undefined && options.count === undefined && csv === undefined;
  const { onlyFailed = false } = options;
  const layers = layersOf(packs, labs);
  if (names.length === 1 && isFirstLook && !json) {
    const code = await codeIn(names[0]!, layers);
    if (isGoCode(code)) {
      return await new FirstLook(code, onInterrupt()).run({ labs, onlyFailed });
    }
  }
  if (onlyFailed) {
    throw new UsageError('--only-failed: only for one module in Go, without --count and the like');
  }
  const range = seedRange({ seeds, count });
  const jobs = Math.min(jobsFor(options, seedCount(range) * RUNS_A_SEED), seedCount(range));
  if (csv !== undefined) prepareCsv(csv, names);
  limitPrinting(MOST_PRINTED);
  const isClass = names.length > 1;
  const shrunk = isClass ? SHRUNK.class : SHRUNK.one;
  const teller = json ? new JsonTeller() : isClass ? new ClassTeller(names) : new FileTeller();
  const job = { pack, labs, range, jobs, shrunk };
  const { resume: isResumed = false } = options;
  const interrupted = onInterrupt();
  const grades = gradeClass({ names, layers, job, isResumed }, interrupted, teller);
  const exitCode = await tableOf(grades, names, csv);
  if (isClass && !json) {
    print(pc.dim(`a report on each: ${keptFolder('NAME')}/report.txt`));
    if (interrupted.aborted)
      print(pc.yellow('interrupted: the same command with --resume goes on'));
  }
  return interrupted.aborted ? worstExitCode([exitCode, ExitCode.interrupted]) : exitCode;
}

/** Grade them all, and keep the table up to date: whatever ends this, everybody is in it. */
async function tableOf(
  grades: AsyncIterable<Grade>,
  names: readonly string[],
  csv: string | undefined,
): Promise<number> {
  const done: Grade[] = [];
  for await (const grade of grades) {
    done.push(grade);
    if (csv === undefined) continue;
    const rest = names.slice(done.length).map((name) => unjudged(name, 'not begun'));
    // Without this mark spreadsheets take the text for one of an older encoding.
    writeExport(csv, ['\uFEFF', gradesCsv([...done, ...rest])]);
  }
  return exitCodeOfGrades(done);
}

/** @throws UsageError if there are no tests of one of them */
function labsNamed(labs: readonly string[]): readonly string[] {
  const systems = packs.filter(({ lab }) => lab === undefined).map(({ name }) => name);
  const there = [...labsAndParts(suiteOf(packs)), ...systems];
  return labs
    .flatMap((text) => text.split(','))
    .map((named) => {
      const lab = there.find((one) => one.toLowerCase() === named.toLowerCase());
      if (lab !== undefined) return lab;
      const isOlder = /^2[a-d]$/i.test(named);
      const hint = isOlder ? ' (Raft was lab 2 until 2023: here it is lab 3)' : '';
      throw new UsageError(`--lab: there is no lab ${named}${hint}; there are ${there.join(', ')}`);
    });
}

/** Before the grading, which takes its time. @throws UsageError, FileError if it cannot be there */
function prepareCsv(csv: string, files: readonly string[]): void {
  if (files.some((file) => resolve(file) === resolve(csv))) {
    throw new UsageError(`--csv: ${csv} is what is to be graded`);
  }
  prepareExport(csv);
}

import { join } from 'node:path';
import pc from 'picocolors';
import { Registry } from '../../../harness/define/registry.ts';
import type { Job, JobReport } from '../../../harness/run/job.ts';
import { makePlan } from '../../../harness/run/make-plan.ts';
import { TESTER } from '../../../harness/run/scenario-tester.ts';
import { Trace } from '../../../sim/index.ts';
import { isAsExpected, type RunResult } from '../../../harness/judge/result.ts';
import { gradedTests, hintOn, labsOf, type GradedTest } from '../../../harness/grade/grading.ts';
import { exitCodeOf, ExitCode } from '../../../report/exit-code.ts';
import { placeIn } from '../../../report/grade/grade-rows.ts';
import { OUTPUT, runFolder, writeRun } from '../../../report/store/node-output-folder.ts';
import { clean } from '../../../report/text/fold.ts';
import { wrap } from '../../../report/text/run.ts';
import { packs } from '../../../scenarios/catalogue.ts';
import { targetSpec } from '../../options/target-spec.ts';
import { UsageError } from '../../terminal/errors.ts';
import { pageWidth, print, StatusLine } from '../../terminal/output.ts';
import { inspectCode, Runs } from '../../runs.ts';
import { forgetFailures, storedFailures, storeFailure, type StoredFailure } from './failures.ts';
import { forGo } from './for-go.ts';

/** Real time after which no more seeds are begun, if nobody says how many. */
const PATIENCE_MS = 60_000;

/** Seeds of a scenario in a row. */
const SEEDS = 5;

/** Changes of state that are told with a failure. */
const CHANGES = 3;

/** After so many failures the rest of a part is not run. */
const ENOUGH_FAILURES = 3;

type Origin = Job['from'];

export interface LookOptions {
  readonly labs: readonly string[];
  /** Run what failed before, and then seeds that are new. */
  readonly onlyFailed: boolean;
}

/**
 * A first look at a module in Go: official tests once each, part by part, then chaos until a minute
 * is over. What fails is explained at once, and ends it.
 */
export class FirstLook {
  private readonly folder: string;
  private readonly interrupted: AbortSignal;
  private readonly status = new StatusLine();
  private readonly startedMs = performance.now();
  private runs: Runs | undefined;

  constructor(folder: string, interrupted: AbortSignal) {
    this.folder = folder;
    this.interrupted = interrupted;
  }

  /** @returns the exit code */
  async run({ labs, onlyFailed }: LookOptions): Promise<number> {
    const { folder, interrupted } = this;
    const { about, exported } = await inspectCode(folder, interrupted);
    if (exported.length === 0) throw new UsageError(`${folder}: ${about}: there is nothing to run`);
    const all = gradedTests(packs, labs.length > 0 ? labs : labsOf(packs, exported), exported);
    const tests = forGo(all, exported);
    if (tests.length === 0) {
      throw new UsageError(`--lab ${labs.join(' ')}: not begun. Found: ${about}`);
    }
    const stored = onlyFailed ? storedFailures(folder) : [];
    try {
      const builtAt = performance.now();
      await this.open(tests[0]!);
      const taken = inSeconds(performance.now() - builtAt);
      // Only now it is known whether anybody looks into its Raft.
      print(`${(await inspectCode(folder, interrupted)).about}; ready in ${taken}`);
      const failed =
        (await this.repeat(stored, tests)) ??
        (onlyFailed && stored.length > 0 ? undefined : await this.official(tests)) ??
        (await this.beyond(tests, onlyFailed ? nextSeed(stored) : 1));
      if (interrupted.aborted) return ExitCode.interrupted;
      if (failed !== undefined) return exitCodeOf(failed);
      print(pc.dim(`all of it, with more seeds: npx faultlab grade ${folder} --count 10`));
      return ExitCode.asExpected;
    } finally {
      this.status.clear();
      await this.runs?.close();
    }
  }

  /** What failed before, as long as it fails. */
  private async repeat(
    stored: readonly StoredFailure[],
    tests: readonly GradedTest[],
  ): Promise<RunResult | undefined> {
    for (const { name, seed, isSwitching } of stored) {
      const test = tests.find((candidate) => candidate.name === name);
      const result = test && (await this.once(test, seed, isSwitching));
      if (result !== undefined && !isAsExpected(result)) {
        await this.explain(test!, result, 'it failed before, too', isSwitching);
        return result;
      }
    }
    if (stored.length > 0) {
      print(`${stored.length} ${stored.length === 1 ? 'run' : 'runs'} that failed before: pass`);
    }
    forgetFailures(this.folder);
    return undefined;
  }

  private async official(tests: readonly GradedTest[]): Promise<RunResult | undefined> {
    const official = tests.filter(({ isOfficial }) => isOfficial);
    const parts = [...new Set(official.map(({ part }) => part))];
    const since = performance.now();
    const done: string[] = [];
    for (const [at, part] of parts.entries()) {
      const own = official.filter((test) => test.part === part);
      const { passed, first } = await this.part(own, done).catch((error: unknown) => {
        // A later lab may not compile: what was found until then stands.
        this.status.clear();
        if (done.length > 0) print(done.join('  '));
        throw error;
      });
      done.push(`${part} ${passed}/${own.length}`);
      if (this.interrupted.aborted) {
        this.status.clear();
        print(`${done.join('  ')}   interrupted`);
        return undefined;
      }
      if (first === undefined) continue;
      const rest = parts.slice(at + 1);
      print(done.join('  '));
      if (rest.length > 0) print(`not graded: ${rest.join(', ')} (--lab chooses)`);
      return first;
    }
    this.status.clear();
    print(`${done.join('  ')}   once each, ${inSeconds(performance.now() - since)}`);
    return undefined;
  }

  private async part(
    tests: readonly GradedTest[],
    done: readonly string[],
  ): Promise<{ readonly passed: number; readonly first: RunResult | undefined }> {
    let passed = 0;
    let failed = 0;
    let first: RunResult | undefined;
    for (const test of tests) {
      if (failed === ENOUGH_FAILURES || this.interrupted.aborted) break;
      this.status.show([...done, `${test.part} ${passed}/${tests.length}`, test.name].join('  '));
      const result = await this.once(test, '1');
      if (result === undefined) break;
      if (isAsExpected(result)) {
        passed++;
        continue;
      }
      failed++;
      // The invariants see more than the course's test does.
      const byCourse = await this.once({ ...test, set: [...test.set, 'rules=course'] }, '1');
      const isStricter = byCourse !== undefined && isAsExpected(byCourse);
      if (isStricter) passed++;
      const more = isStricter ? "the course's test passes" : undefined;
      if (first === undefined) await this.explain(test, result, more);
      else print(`${pc.red('BROKEN')}  ${test.name}`);
      first ??= result;
    }
    return { passed, first };
  }

  private async beyond(tests: readonly GradedTest[], from: number): Promise<RunResult | undefined> {
    if (this.interrupted.aborted) return undefined;
    const chaos = tests.filter(({ isOfficial, schedule }) => !isOfficial && schedule === undefined);
    let ran = 0;
    // Each of them once, however long that takes; then more seeds, every other round with
    // goroutines that switch at locks.
    let isSwitching = false;
    for (let first = from; chaos.length > 0; first += first === from ? 1 : SEEDS) {
      const next = first === from ? first + 1 : first + SEEDS;
      for (const test of chaos) {
        for (let seed = first; seed < next; seed++) {
          const isLate = performance.now() - this.startedMs > PATIENCE_MS && first > from;
          if (isLate || this.interrupted.aborted) {
            this.status.clear();
            print(`${ran} runs of ${chaos.length} scenarios beyond them pass`);
            return undefined;
          }
          this.status.show(`${ran} runs beyond them pass  ${test.name}`);
          const result = await this.once(test, String(seed), isSwitching);
          ran++;
          if (result === undefined || isAsExpected(result)) continue;
          const how = isSwitching ? ', goroutines switch at locks' : '';
          await this.explain(test, result, `1 run of ${ran}${how}`, isSwitching);
          return result;
        }
      }
      isSwitching = !isSwitching;
    }
    return undefined;
  }

  private async once(
    test: GradedTest,
    seed: string,
    isSwitching?: boolean,
  ): Promise<RunResult | undefined> {
    const runs = await this.open(test);
    return (await runs.run({ from: origin(runs, seed, isSwitching), isTraced: false }))?.result;
  }

  private async open(test: GradedTest): Promise<Runs> {
    const { set } = test;
    const { runs: before } = this;
    const isOpen = before?.scenario === test.scenario && before.options.set?.join() === set.join();
    if (before !== undefined && isOpen) return before;
    const options = { impl: this.folder, set };
    return (this.runs = await Runs.next(before, test.scenario, options, this.interrupted));
  }

  /** What was seen, which promise that breaks, and how to see it again. */
  private async explain(
    test: GradedTest,
    result: RunResult,
    more?: string,
    isSwitching?: boolean,
  ): Promise<void> {
    const { status, folder } = this;
    const width = pageWidth();
    status.clear();
    storeFailure(folder, { name: test.name, seed: result.seed, isSwitching });
    const where = placeIn(result.stack);
    const hint = hintOn(packs, test.lab, result.check ?? '', result);
    const title = `${test.name} seed ${result.seed}${more === undefined ? '' : ` (${more})`}`;
    print(`${pc.red('BROKEN')}  ${clean(title)}`);
    for (const line of wrap(result.reason ?? result.verdict, '  ', width)) print(line);
    if (where !== undefined) print(`  at ${clean(where)}`);
    if (hint !== undefined) {
      for (const line of wrap(`${hint.guarantee} (${hint.source})`, '  ', width)) print(line);
    }
    const runs = await this.open(test);
    const from = origin(runs, result.seed, isSwitching);
    const report = await runs.run({ from, isTraced: true });
    if (report?.plan === undefined) print(`  next: ${result.repro}`);
    else {
      writeRun(runFolder(runs.info.name, result.seed), report);
      const changes = lastChanges(report);
      for (const { text } of changes) print(`  ${clean(text)}`);
      print(`  next: npx faultlab replay ${join(OUTPUT, 'latest')}${viewOf(report, changes)}`);
    }
  }
}

function origin({ scenario, options }: Runs, seed: string, isSwitching: boolean = false): Origin {
  if (!isSwitching) return { seed };
  const { overrides } = targetSpec(scenario, { ...options, schedule: 'switches' });
  return { plan: makePlan(new Registry(packs).scenario(scenario), seed, overrides) };
}

/** A change of a server's state, as its program tells it. */
interface Change {
  readonly text: string;
  readonly atMs: number;
}

/**
 * What has changed last in the servers, up to the event at which the failure was seen; first of all
 * that one of them does not answer any more.
 */
function lastChanges({ trace, result: { event = Infinity } }: JobReport): readonly Change[] {
  const changes: Change[] = [];
  for (const { kind, node, text, timeUs, event: at } of Trace.from(trace)) {
    if (at > event) break;
    if (kind === 'log' && text?.startsWith('at ') === true) {
      changes.push({ text: `${node} ${text}`, atMs: Math.floor(timeUs / 1000) });
    }
  }
  const isStuck = ({ text }: Change): boolean => text.includes(' has not returned for ');
  const last = changes.filter((change) => !isStuck(change)).slice(-CHANGES);
  return [...changes.filter(isStuck).slice(0, 1), ...last];
}

/**
 * What to look at first: the causes of an event, or all that happened since the last changes if
 * somebody has only waited in vain, for which nothing is the cause.
 */
function viewOf({ result }: JobReport, [first]: readonly Change[]): string {
  if (result.where?.startsWith(TESTER) === true) {
    return first === undefined ? '' : ` --from ${first.atMs}`;
  }
  return result.event === undefined ? '' : ` --why ${result.event}`;
}

/** Seeds that were run before a failure are not new. */
function nextSeed(stored: readonly StoredFailure[]): number {
  const seeds = stored.map(({ seed }) => Number(seed)).filter((seed) => Number.isInteger(seed));
  return Math.max(0, ...seeds) + 1;
}

function inSeconds(ms: number): string {
  return `${ms < 9500 ? (ms / 1000).toFixed(1) : Math.round(ms / 1000)} s`;
}

import { existsSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { packWith } from '../../../scenarios/node-on-demand.ts';
import { Registry } from '../../../framework/pack/registry.ts';
import { spelled, titleOf, warningLines } from '../../../framework/report/text/run.ts';
import { ExitCode } from '../../../framework/definitions/judge/exit-code.ts';
import { checkWritableFolder, writeFile } from '../../../framework/common/node-write-file.ts';
import {
  ownFolder,
  OUTPUT,
  runFolder,
  showedShrunkRun,
  SHRUNK,
  UNSHRUNK,
} from '../../../framework/report/store/node-output-folder.ts';
import { freeFolder } from '../../../framework/report/store/node-saved-failures.ts';
import { specOfPlan } from '../../../framework/loader/live/spec-of-plan.ts';
import { htmlPage, isSimulatorOwn } from '../../../framework/report/page/node-html-page.ts';
import { failureKey } from '../../../framework/definitions/judge/failure-key.ts';
import { recordedForPage } from '../../../framework/report/page/page-recording.ts';
import { MAX_RECORDS, runPage, type PageReport } from '../../../framework/report/page/run-page.ts';
import type { JobReport } from '../../../framework/harness/job/job.ts';
import { longLoopText } from '../../../framework/report/text/smaller-run.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { recordRun, withoutRecording } from '../../../framework/harness/job/record-run.ts';
import { showsCode, withoutCode } from '../../../framework/harness/job/shown-code.ts';
import {
  codeFromHere,
  fromHere,
  withFaultsPath,
} from '../../../framework/loader/load/node-code-paths.ts';
import { onInterrupt } from '../../terminal/interrupt.ts';
import { canOpenBrowser, openInBrowser } from '../../serve/open-in-browser.ts';
import { print, printJson, warn } from '../../terminal/output.ts';
import { isRecorded, recordedRun } from '../../options/recorded-run.ts';
import { Runs } from '../../runs.ts';
import { forkable, hasUserCode } from '../../serve/forkable.ts';
import { serveCode } from '../../serve/serve-code.ts';
import { servePage } from '../../serve/serve-page.ts';
import { blaming } from '../../options/error-lines.ts';
import { subject, type SubjectOptions } from '../../options/subject.ts';
import { changeSinceTest, savedTestRun } from '../../course/saved-test.ts';
import type { Pack } from '../../../framework/pack/pack.ts';
import type { View } from '../../../framework/pack/view.ts';
import { driftOf } from '../../running/drift.ts';
import { judgedAlone } from '../../running/judged-alone.ts';
import { VERSION } from '../../../framework/common/version.ts';
import { planSize, type PlanSize } from '../../../framework/harness/shrink/plan-size.ts';
import { shrinkingText } from '../../../framework/report/text/smaller-run.ts';
import { quoted } from '../../../framework/report/shell-word.ts';
import { withoutLatest } from '../../options/last-report.ts';
import { failureFacts } from '../../../framework/report/store/node-explained-failure.ts';
import { checkCode } from './check-code.ts';
import { parseWindow, runForPage } from './window.ts';

export interface ViewCommandOptions extends SubjectOptions {
  /** Path of the page. Default: a file in `.faultlab/`. */
  readonly out?: string;
  /** The time whose events are drawn, such as `30s..40s`. Default: as much as fits. */
  readonly window?: string | undefined;
  readonly serve?: boolean;
  /** False for `--no-open`. By default the page is opened if there is a terminal and a display. */
  readonly open?: boolean;
  /** False for `--no-source`. By default the page contains the user's code, if it ran. */
  readonly source?: boolean;
  readonly json?: boolean;
}

interface ViewedRun {
  readonly html: string;
  readonly report: PageReport;
  /** True if the page has a shrunk run and its original. */
  readonly hasOriginal: boolean;
  /** True if the page has the simulator, compiled from the user's clone. */
  readonly hasCompiledCode: boolean;
  /** The page's title and data, if only this process can repeat the run. */
  readonly local?: { readonly title: string; readonly data: Uint8Array } | undefined;
}

/** Maximum number of trace records for which a page offers to rerun the simulation. */
const MAX_LIVE_RECORDS = 500_000;

const NEEDS_SERVER =
  'A file cannot run your code. Open the run with "faultlab view --serve" to inject faults.';
const COURSE_TEST =
  "The course's tests do not use the simulated network. To inject faults into your code, use " +
  '"faultlab play --impl FOLDER".';
const NO_CODE = 'The page was written with --no-source, so it lacks the code to compute a run.';
const ONLY_SHRUNK = 'To inject faults into the original run, open its plan with "faultlab view".';

const SERVE_NOTE = 'To inject faults into this run, or to repeat it after each edit, add --serve.';
const SOURCE_NOTE = 'The page contains source code. To leave it out, use --no-source.';
const COMPILED_NOTE =
  "The page contains this clone's code in compiled form. To leave it out, use --no-source.";

/** `view [plan | folder | scenario]`: repeats a run and writes a page that shows it. */
export async function viewCommand(what: string, options: ViewCommandOptions): Promise<number> {
  const window = parseWindow(options.window);
  const test = savedTestRun(what, options);
  if (test !== undefined) {
    if (window) throw new UsageError("--window cannot be used with a run of the course's tests");
    const out = options.out ?? pageOfFolder(what);
    const report = options.source === false ? withoutCode(test.report) : test.report;
    const ownViews = await test.loadViews();
    const remarks = [changeSinceTest(what) ?? [], test.remarks].flat();
    return await showPage(await pageOf(report, options, { remarks, ownViews }), () => out, options);
  }
  const found = subject(what, options);
  const { scenario, choices, isOtherCode, job, file, recorded } = found;
  if (options.out === undefined && options.serve !== true) checkWritableFolder(OUTPUT);
  const interrupted = onInterrupt();
  const runs = await Runs.open(scenario, choices, interrupted);
  let page: ViewedRun;
  try {
    if (runs.info.once) {
      throw new UsageError(`${runs.info.name} is a single measurement, so it has no trace to view`);
    }
    const report = await runForPage(runs, job, window).catch(blaming(file));
    if (report === undefined) return runs.reportInterruptedJob(job);
    if (report.result.oldPlan)
      for (const line of warningLines(report.result.warnings, '')) warn(line);
    const drift = isOtherCode ? undefined : driftOf(recorded, report);
    // The seed of a plan from another version may now produce another run.
    const hasSavedCommand = drift === undefined && !isOtherCode && recorded?.faultlab === VERSION;
    const saved = hasSavedCommand ? recorded.outcome.repro : undefined;
    const isAsSaved = drift === undefined && !isOtherCode && recorded !== undefined && !window;
    const other = async (name: string): Promise<JobReport | undefined> =>
      isAsSaved ? await otherRun(join(what, name), runs, report, options) : undefined;
    // The saved command gives only the run that has the saved digest, and not a shrunk one.
    const withSaved = (one: JobReport): JobReport =>
      saved && one.result.digest === recorded?.digest
        ? { ...one, result: { ...one.result, repro: saved } }
        : one;
    const shrunk = showedShrunkRun(what) ? await other(SHRUNK) : undefined;
    const original = shrunk === undefined ? await other(UNSHRUNK) : withSaved(report);
    // Only the run on which the page opens is recorded, because the original may be much longer.
    const withSource = await withCode(runs, withSaved(shrunk ?? report), file, options);
    if (withSource === undefined || interrupted.aborted) return ExitCode.interrupted;
    const shown = judgedAlone(found, withSource);
    if (original !== undefined) {
      const plan = withoutLatest(shrunk === undefined ? join(what, UNSHRUNK) : file!);
      const { sizes } = runs.info;
      page = await pageOf(shown, options, {
        original: originalOf(shown, original, plan, runs),
        sizes,
      });
    } else if (drift === undefined) page = await pageOf(shown, options);
    else page = await driftedPage(shown, options, file, drift.text);
  } finally {
    await runs.close();
  }
  const outOf = (): string => options.out ?? defaultOut(page, file);
  return await showPage(page, outOf, options, interrupted);
}

/** Repeats the shrunk or the original version of a saved run. Undefined if there is none. */
async function otherRun(
  file: string,
  runs: Runs,
  saved: JobReport,
  options: ViewCommandOptions,
): Promise<JobReport | undefined> {
  if (!existsSync(file)) return undefined;
  const report = await runForPage(runs, subject(file, options).job, undefined).catch(blaming(file));
  if (report === undefined) return undefined;
  if (failureKey(report.result) === failureKey(saved.result)) return report;
  process.stderr.write(`${file} no longer fails in the same way. The page leaves it out.\n`);
  return undefined;
}

/** Prepares the original of a shrunk run, which gets a command in place of its source code. */
function originalOf(shrunk: PageReport, run: JobReport, plan: string, { info }: Runs): PageReport {
  const command = `npx faultlab view ${quoted(plan)}`;
  const reason = `only the shrunk run was recorded. Run "${command}" to see it`;
  const hasSource = (shrunk.recording?.events.length ?? 0) > 0;
  const code = shrunk.checkCode && checkCode(info, run.result, plan);
  return { ...(hasSource ? withoutRecording(run, reason) : run), checkCode: code };
}

/** Adds the code that a page shows, unless `--no-source` is given. Undefined if interrupted. */
async function withCode(
  runs: Runs,
  report: JobReport,
  planFile: string | undefined,
  { source }: ViewCommandOptions,
): Promise<PageReport | undefined> {
  if (source === false) return report;
  const recorded = await withRecording(runs, report);
  return recorded && { ...recorded, checkCode: checkCode(runs.info, report.result, planFile) };
}

/**
 * Repeats a run with the user's code recorded, and adds the report of a stall. If the recording
 * fails, it returns the first run, and prints the reason. Returns undefined if interrupted.
 */
async function withRecording(runs: Runs, report: JobReport): Promise<JobReport | undefined> {
  // A run without a digest has hung or killed its worker, and would do so again.
  if (!showsCode(runs.info, report.result) || report.result.digest === '') return report;
  const isPart = report.picture?.window !== undefined;
  const recorded = isPart
    ? 'it draws only a part of the run'
    : await recordRun(runs, report, recordedForPage(report));
  // The report of a stall describes an early round of its loop, and the page must say the same.
  const { result, plan } = report;
  const { explanation, taskDump } =
    result.class === 'liveness' ? await failureFacts(runs, isPart ? { result, plan } : report) : {};
  if (typeof recorded !== 'string') return recorded && { ...recorded, explanation, taskDump };
  warn(`The page has no source code: ${recorded}.`);
  return { ...withoutRecording(report, recorded), explanation, taskDump };
}

/**
 * Serves a page, or writes it to the file that `outOf` returns. A file cannot run a user's code, so
 * a run of such code is also served if a browser is about to show it.
 */
async function showPage(
  page: ViewedRun,
  outOf: () => string,
  options: ViewCommandOptions,
  interrupted: AbortSignal = onInterrupt(),
): Promise<number> {
  if (options.serve === true) return await serveRun(page, options, interrupted);
  const out = outOf();
  writePage(page, out, options);
  if (options.open === false || options.json === true) return ExitCode.asExpected;
  if (page.local !== undefined && options.out === undefined && canOpenBrowser()) {
    try {
      return await serveRun(page, options, interrupted);
    } catch (error) {
      if (interrupted.aborted) return ExitCode.interrupted;
      process.stderr.write(`This run cannot be changed: ${(error as Error).message}\n`);
    }
  } else if (page.local !== undefined) process.stderr.write(`${SERVE_NOTE}\n`);
  openInBrowser(out);
  return ExitCode.asExpected;
}

function serveRun(
  { html, report, local }: ViewedRun,
  { source, open = true }: ViewCommandOptions,
  interrupted: AbortSignal,
): Promise<number> {
  if (local === undefined) return servePage(() => html, interrupted, open);
  const played = forkable(report.plan!, source === false);
  return serveCode({ ...local, ...played }, interrupted, open);
}

function writePage(page: ViewedRun, out: string, options: ViewCommandOptions): void {
  const { html, report, hasCompiledCode } = page;
  writeFile(out, html);
  const { scenario: name, seed, verdict } = report.result;
  const bytes = Buffer.byteLength(html);
  const hasLines = (report.recording?.events.length ?? 0) > 0 || report.checkCode !== undefined;
  const hasSource = hasLines || hasCompiledCode;
  if (options.json === true) {
    printJson({ format: 1, file: out, scenario: name, seed, verdict, bytes, hasSource });
  } else {
    print(out);
    if (hasSource) process.stderr.write(`${hasLines ? SOURCE_NOTE : COMPILED_NOTE}\n`);
  }
}

interface PageExtras {
  readonly remarks?: readonly string[];
  readonly ownViews?: readonly View[];
  readonly original?: PageReport;
  /** The scenario's parameters that count nodes. */
  readonly sizes?: readonly string[];
}

/** Loads only the pack of a plain run, because loading all packs takes half as long as a run. */
async function packsOf({ plan, result }: PageReport): Promise<readonly Pack[]> {
  const { specimen, packs } = plan?.code ?? {};
  const own = (specimen ?? packs) === undefined ? await packWith(result.scenario) : undefined;
  return own === undefined ? (await import('../../../scenarios/loaded-packs.ts')).packs : [own];
}

async function pageOf(
  report: PageReport,
  { source }: ViewCommandOptions,
  { remarks = [], ownViews, original, sizes }: PageExtras = {},
): Promise<ViewedRun> {
  const { scenario, seed, verdict } = report.result;
  const { length } = report.trace.numbers.event;
  if (length > MAX_RECORDS) {
    const limit = `a page can show at most ${MAX_RECORDS}; shorten the run with --time or --set`;
    throw new UsageError(`${scenario} seed ${seed}: the trace has ${length} records, but ${limit}`);
  }
  const registry = new Registry(await packsOf(report));
  const views = ownViews ?? registry.viewsOf(scenario);
  const title = `${spelled(verdict)} ${titleOf(report.result)} seed ${seed}`;
  const obstacle = ownViews === undefined ? obstacleToChanges(report, remarks) : COURSE_TEST;
  const repeatable = obstacle === undefined ? specOfPlan(registry, report.plan!) : undefined;
  const hasOwnSimulator = repeatable !== undefined && isSimulatorOwn();
  const isWithheld = hasOwnSimulator && source === false;
  const isLocal = obstacle === undefined && hasUserCode(report.plan!);
  const data = runPage(forDownload(report, source), views, remarks, {
    whyReadOnly: isLocal ? NEEDS_SERVER : isWithheld ? NO_CODE : obstacle,
    version: original && 'shrunk',
    shrinking: original && shrinkingOf(report, original, sizes),
    original:
      original &&
      runPage(forDownload(original, source), views, [], {
        version: 'original',
        whyReadOnly: ONLY_SHRUNK,
      }),
  });
  return {
    html: htmlPage(title, data, { again: isWithheld ? undefined : repeatable }),
    report,
    hasCompiledCode: hasOwnSimulator && !isWithheld,
    hasOriginal: original !== undefined,
    local: isLocal ? { title, data } : undefined,
  };
}

/** Removes the user's absolute paths, and on request their code, because pages are passed on. */
function forDownload(report: PageReport, source: boolean = true): PageReport {
  const { plan } = report;
  return {
    ...(source ? report : withoutCode(report)),
    plan: plan && withFaultsPath({ ...plan, code: codeFromHere(plan.code ?? {}) }, fromHere),
  };
}

/** Returns the sentence with which the terminal's report describes a shrunk run. */
function shrinkingOf(shrunk: JobReport, original: JobReport, sizes?: readonly string[]): string {
  const sizeOf = ({ plan, result, injected }: JobReport): PlanSize =>
    planSize(plan!, { events: result.events, injected });
  const counts = { before: sizeOf(original), after: sizeOf(shrunk) };
  return shrinkingText({ plan: shrunk.plan!, ...counts }, original.plan, sizes);
}

/** Returns the reason why no page can change a simulated run, or undefined if there is none. */
function obstacleToChanges(
  { plan, result, trace, picture }: JobReport,
  remarks: readonly string[],
): string | undefined {
  if (remarks.length > 0)
    return 'The current code no longer gives the saved run. Run it again first.';
  if (plan === undefined || result.digest === '')
    return 'Its code hung or crashed, so it left no trace in which to place a fault.';
  if (picture?.window) return 'The page has only a part of it. Shrink or shorten it first.';
  if (trace.numbers.event.length > MAX_LIVE_RECORDS)
    return `It has more than ${MAX_LIVE_RECORDS} trace records. Shrink or shorten it first.`;
  return undefined;
}

/**
 * Builds the page if the run differs from the saved one. It shows the saved trace if there is one,
 * although that has less detail than a new run.
 */
function driftedPage(
  report: JobReport,
  options: ViewCommandOptions,
  file: string | undefined,
  drift: string,
): Promise<ViewedRun> {
  const folder = dirname(file ?? '');
  if (!isRecorded(folder)) {
    warn(drift);
    return pageOf(report, options, {
      remarks: [`This is a new run with the current code: ${drift}.`],
    });
  }
  const { result, trace, history, lastEvent } = recordedRun(folder);
  warn(`${drift}. Showing the saved run.`);
  const remark =
    `This is the saved run, because a new run differs: ${drift}. Logs, tables, source code ` +
    'and the linearization were not saved, so they are missing.';
  // The page offers no plan, because that would give the new run.
  const saved = { result, plan: undefined, history, trace: trace.toColumns(), spans: [] };
  const shown = {
    ...report,
    ...saved,
    picture: undefined,
    recording: undefined,
    explanation: undefined,
    taskDump: undefined,
  };
  return pageOf(shown, options, {
    remarks: [remark, longLoopText({ ...saved, lastEvent }) ?? []].flat(),
  });
}

/** Returns the path of a page that the user has not named. It is always in `.faultlab/`. */
function defaultOut({ report, hasOriginal }: ViewedRun, file: string | undefined): string {
  const { result, plan } = report;
  const name = basename(file ?? 'plan.json', '.json');
  const usual = ownFolder(runFolder(result.scenario, result.seed), plan);
  const folder = file === undefined ? freeFolder(usual, result) : dirname(file);
  if (file !== undefined && !existsSync(join(folder, 'result.json'))) return pageNamed(name);
  // The page of one version of a run must not replace the page that has both.
  const hasVersions = [SHRUNK, UNSHRUNK].some((one) => existsSync(join(folder, one)));
  return pageOfFolder(folder, hasVersions && !hasOriginal ? name : undefined);
}

/**
 * Returns `page.html` in a run's folder, unless that folder is outside `.faultlab/`.
 * @param planName the name of a plan in the folder, if the page shows only that plan
 */
function pageOfFolder(folder: string, planName?: string): string {
  const path = relative(OUTPUT, folder);
  const isOutside = path.split(sep)[0] === '..' || isAbsolute(path);
  if (!isOutside) return join(folder, `${planName ?? 'page'}.html`);
  return pageNamed([basename(resolve(folder)), planName ?? []].flat().join('-'));
}

function pageNamed(name: string): string {
  return join(OUTPUT, 'pages', `${name}.html`);
}

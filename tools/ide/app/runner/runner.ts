/** The worker that runs the student's code. No other part of the page evaluates that code. */
import { Registry } from '../../../../framework/pack/registry.ts';
import type { Repeatable } from '../../../../framework/harness/job/record-run.ts';
import {
  packForExports,
  partialPlaygroundSpec,
  playgroundSpec,
} from '../../../../framework/loader/live/playground-spec.ts';
import type { Job, JobReport, FixtureInfo } from '../../../../framework/harness/job/job.ts';
import type { JobWatch } from '../../../../framework/loader/load/fixture.ts';
import { consoleText } from '../../../../framework/harness/run/traced-console.ts';
import { shrinkForReport } from '../../../../framework/harness/shrink/shrink-run.ts';
import { shrinkingText } from '../../../../framework/report/text/smaller-run.ts';
import type { Bundle } from '../../../../framework/loader/user-code/compile.ts';
import { UserCodeError } from '../../../../framework/common/user-code-error.ts';
import { describeCode } from '../../../../framework/loader/user-code/user-code.ts';
import { handleRequest } from '../../../../framework/report/live/handle-request.ts';
import { playedFixture } from '../../../../framework/loader/live/played-fixture.ts';
import type { LocalRequest, WorkerReply } from '../../../../framework/report/live/protocol.ts';
import { Trace, type Monitor } from '../../../../sim/index.ts';
import { placeInBundle } from '../bundle-place.ts';
import type { CodeFrame, Moment, RunDetails } from '../reports.ts';
import { emit, serve } from '../rpc.ts';
import { LiveOutput } from './live-output.ts';
import { loadCode, loadFixture, registry, type FixtureCode } from './load.ts';
import { ENDLESS_CODE, lastStatement, resetLoopGuard, withoutTimeLimit } from './loop-guard.ts';
import { outputOf, RecordedRun, withoutCode } from './recorded-run.ts';
import type { CodeInfo } from '../../../../framework/loader/user-code/code-info.ts';

/** The worker reports that it is alive at most this often, in ms. */
const HEARTBEAT_MS = 1000;

/** Reading the clock takes longer than a typical event, so most events skip it. */
const EVENTS_PER_CLOCK = 64;

/** The trace of a longer run could exhaust the tab's memory. */
const MAX_TRACED_EVENTS = 2_000_000;

const now = performance.now.bind(performance);
const output = new LiveOutput(emit, now);
let events = 0;
let heartbeatMs = 0;
let isCancelled = false;
let recorded: { readonly key: string; readonly run: RecordedRun | string } | undefined;

// V8 keeps only ten frames by default, which may all be Faultlab's own.
Object.assign(Error, { stackTraceLimit: 50 });
// A shown run is repeated with the student's output in its trace, but a run may never end.
const print = (...args: unknown[]): void => output.print(() => consoleText(args));
Object.assign(console, { log: print, info: print, debug: print, warn: print, error: print });

const monitor: Monitor = ({ id }, timeUs) => {
  output.enter(id, timeUs);
  resetLoopGuard();
  if (isCancelled) throw new UserCodeError('the run was cancelled');
  if (++events % EVENTS_PER_CLOCK !== 0 || now() - heartbeatMs < HEARTBEAT_MS) return;
  heartbeatMs = now();
  emit('alive');
};

const watch: JobWatch = {
  planned() {},
  judging() {
    resetLoopGuard();
    emit('alive');
  },
  monitor: Object.assign(monitor, { onLog: output.print.bind(output) }),
};

async function run(code: FixtureCode, job: Job): Promise<JobReport> {
  return await (await loadFixture(code)).run(job, watch);
}

async function record(code: FixtureCode, known: Repeatable): Promise<RecordedRun | string> {
  const key = `${known.result.digest} ${code.bundle.map}`;
  if (recorded?.key === key) return recorded.run;
  const again = await withoutTimeLimit(() => RecordedRun.record((job) => run(code, job), known));
  if (!isCancelled) recorded = { key, run: again };
  return again;
}

/** Recording a run that does not end would take minutes, and a loop's error names its line. */
function hasNoEnd({ result }: Repeatable): boolean {
  return hasReachedLimit(result) || result.reason?.includes(ENDLESS_CODE) === true;
}

/** Returns true if the simulator has ended a run in which the code kept starting new events. */
function hasReachedLimit({ verdict, check }: Repeatable['result']): boolean {
  return verdict === 'unknown' || check === 'time stands still';
}

/** Explains a smaller run that fails in the same way. Returns a note if time runs out. */
async function explainShrunk(
  code: FixtureCode,
  known: Repeatable,
): Promise<RunDetails | string | undefined> {
  const fixture = await loadFixture(code);
  const runs = { info: fixture.info, run: (job: Job) => run(code, job) };
  // A worker cannot read its CPU time, and a busy machine stretches the time that passes.
  const cpu = { usedMs: () => performance.now(), maxMs: 180_000 };
  const shrunk = await shrinkForReport(runs, known, cpu, { isStopped: () => isCancelled });
  if (typeof shrunk !== 'object')
    return shrunk && 'This is the original run, because shrinking it took too long.';
  const { plan } = shrunk;
  const { result } = await run(code, { from: { plan }, isTraced: false });
  const again = await record(code, { plan, result });
  if (typeof again === 'string') return undefined;
  const original = known.plan ?? fixture.draw(known.result.seed);
  return {
    ...again.details(),
    plan: original,
    shrunk: { plan, result },
    shrinking: shrinkingText(shrunk, original, fixture.info.sizes),
  };
}

/** The facts about the whole solution that free play needs. */
export interface PlayedSolution {
  readonly exported: readonly string[];
  readonly unwritten: readonly string[];
}

const calls = {
  run: (code: FixtureCode, job: Job): Promise<JobReport> => output.during(() => run(code, job)),

  async inspect(bundle: Bundle, name: string): Promise<CodeInfo> {
    resetLoopGuard();
    return describeCode(await loadCode(bundle, name));
  },

  async open(code: FixtureCode): Promise<FixtureInfo> {
    return (await loadFixture(code)).info;
  },

  /** @param shrinks true to explain a smaller run that fails in the same way, if there is one */
  async explain(code: FixtureCode, known: Repeatable, shrinks: boolean): Promise<RunDetails> {
    const isEndless = hasNoEnd(known);
    const smaller = shrinks && !isEndless ? await explainShrunk(code, known) : undefined;
    if (typeof smaller === 'object') return smaller;
    const again = isEndless ? undefined : await record(code, known);
    if (typeof again === 'object') return { ...again.details(), shrinking: smaller };
    const plan = known.plan ?? (await loadFixture(code)).draw(known.result.seed);
    const notes = again === undefined ? [] : [withoutCode(again)];
    const isTraced = known.result.events <= MAX_TRACED_EVENTS;
    if (!isTraced && !hasReachedLimit(known.result)) return { plan, notes };
    const { trace } = await run(code, { from: { plan }, isTraced, tracesConsole: isTraced });
    const at = hasReachedLimit(known.result) ? lastStatement() : undefined;
    return {
      plan,
      notes,
      lastPlace: at && placeInBundle(code.bundle, at),
      ...(isTraced && { output: outputOf(Trace.from(trace)) }),
    };
  },

  async frameAt(
    code: FixtureCode,
    known: Repeatable,
    moment: Moment,
  ): Promise<CodeFrame | undefined> {
    if (hasNoEnd(known)) return undefined;
    const again = await record(code, known);
    return typeof again === 'string' ? undefined : again.frameAt(moment);
  },

  /** Handles a request of the cluster view. `code` is that of the requested scenario. */
  async play(
    code: FixtureCode,
    { exported, unwritten }: PlayedSolution,
    { system, request }: LocalRequest,
  ): Promise<WorkerReply> {
    const lab = registry.packs.find(({ name }) => name === system);
    const pack = lab
      ? packForExports(lab, exported, lab.stories)
      : {
          name: system,
          title: system,
          scenarios: [(await loadFixture(code)).scenario],
          bugs: [],
        };
    // These paths are those of an exported project.
    const { impl, reference, scenario: scenarioFile } = code.spec;
    const reply = await handleRequest(new Registry([pack]), request, async () =>
      playedFixture(await loadFixture(code), () => watch, {
        isScenarioFile: lab === undefined,
        code: lab ? { impl, reference } : { scenarioFile },
      }),
    );
    if (reply.kind !== 'system') return reply;
    return {
      ...reply,
      unwritten,
      playground: partialPlaygroundSpec(pack, unwritten) ?? playgroundSpec(pack),
    };
  },
};

const methods = {
  ...calls,
  /** Makes the current run fail at its next event, or lets later runs proceed. */
  setCancelled: (value: boolean): void => void (isCancelled = value),
};

export type RunnerMethods = typeof methods;

serve(methods);

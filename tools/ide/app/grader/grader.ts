/** The worker that compiles the student's files, and decides which test runs next. */
import type { PassedVersions } from '../../../grade/course-progress.ts';
import { parseSentFailure } from '../../../../framework/definitions/files/sent-failure-file.ts';
import type { RunResult } from '../../../../framework/definitions/judge/result.ts';
import type { LocalRequest, WorkerReply } from '../../../../framework/report/live/protocol.ts';
import { packs } from '../../packs.ts';
import { EXERCISE_SCENARIO, type Assets, type Files } from '../../page-data.ts';
import type { CodeFrame, Moment, RoundRequest, RunInputs, RunReport } from '../reports.ts';
import { emit, serve } from '../rpc.ts';
import { Bundler } from './bundler.ts';
import { Rounds } from './rounds.ts';
import { errorReport, runReport } from './run-report.ts';
import { RunnerPool } from './runner-pool.ts';
import { isAboutCode, Solution } from './solution.ts';

/** The most workers for tests. Each holds its own copy of the simulator. */
const MAX_RUNNERS = 8;

let bundler: Bundler;
let testers: RunnerPool;
/** The cluster view has its own worker, so that it does not wait for tests. */
let player: RunnerPool;
let rounds: Rounds;
let singleRun = new AbortController();

/** @param unit the ID of the unit to which the news of unfinished runs belongs */
function solutionOf(
  files: Files,
  signal = new AbortController().signal,
  unit?: string,
  pool = testers,
): Solution {
  return new Solution(files, bundler, pool, signal, (unfinished) => emit({ unit, unfinished }));
}

const methods = {
  /** Loads the bundler and the workers. The URLs of the assets must be absolute. */
  async start(
    assets: Assets,
    passed: Readonly<Record<string, PassedVersions | undefined>>,
  ): Promise<void> {
    bundler = new Bundler(assets.bundler);
    testers = new RunnerPool(assets.runner, Math.min(navigator.hardwareConcurrency, MAX_RUNNERS));
    player = new RunnerPool(assets.runner, 1);
    rounds = new Rounds(solutionOf, emit, passed);
    await Promise.all([bundler.ready, testers.warmUp()]);
  },

  test(request: RoundRequest): Promise<void> {
    singleRun.abort();
    emit({ unfinished: undefined });
    return rounds.test(request);
  },

  stop(): void {
    singleRun.abort();
    rounds.stop();
  },

  /** Runs and explains one seed. Returns the message if the code cannot run. */
  async runOne(inputs: RunInputs): Promise<RunReport | string> {
    singleRun.abort();
    singleRun = new AbortController();
    emit({ unfinished: undefined });
    const solution = solutionOf(inputs.files, singleRun.signal, inputs.unit);
    try {
      const { result, plan } = await solution.runOnce(inputs);
      const details = await solution.explain({ ...inputs, plan }, result);
      return { ...runReport(inputs.test, result), details };
    } catch (error) {
      if (!isAboutCode(error)) throw error;
      return errorReport(error.message).message;
    }
  },

  frameAt(inputs: RunInputs, result: RunResult, moment: Moment): Promise<CodeFrame | undefined> {
    return solutionOf(inputs.files).frameAt(inputs, result, moment);
  },

  filesOf(inputs: RunInputs): Promise<Files> {
    return solutionOf(inputs.files).filesOf(inputs);
  },

  parseSentFailure,

  /** Handles a request of the cluster view. */
  async play(files: Files, reference: readonly string[], call: LocalRequest): Promise<WorkerReply> {
    const solution = solutionOf(files, undefined, undefined, player);
    const pack = packs.find(({ name }) => name === call.system);
    const { spec } = call.request as { spec?: { scenario: string } };
    try {
      const scenario = pack ? (spec?.scenario ?? pack.scenarios[0]!.name) : EXERCISE_SCENARIO;
      const code = await solution.codeFor(scenario, { reference });
      const exported = pack ? (await solution.inspect([String(pack.lab)])).exported : [];
      const played = { exported, unwritten: solution.stubs().map(({ part }) => part) };
      return await player.use(solution.signal, (runner) => runner.call('play', code, played, call));
    } catch (error) {
      return { kind: 'error', message: (error as Error).message, isInCode: isAboutCode(error) };
    }
  },
};

export type GraderMethods = typeof methods;

serve(methods);

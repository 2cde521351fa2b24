import type {
  CallTime,
  MessageOverride,
  MetricsData,
  TraceColumns,
  TraceLevel,
} from '../../sim/index.ts';
import type { HistoryLine } from '../define/history.ts';
import type { Plan } from '../define/plan.ts';
import type { Span } from '../define/span.ts';
import type { ProbeBound } from '../judge/check.ts';
import type { RunResult } from '../judge/result.ts';
import type { Finding, Verdict } from '../judge/verdict.ts';
import type { PlanOverrides } from './make-plan.ts';
import type { ModuleVariable } from '../user-code/module-state.ts';
import type { LayerOrigin } from '../user-code/node-user-code.ts';
import type { Picture } from './run-plan.ts';
import type { CodeRuntime } from '../define/code-runtime.ts';

/** What to run, as the user said it: plain data, so that it can be handed to a worker. */
export interface TargetSpec {
  /** Name of a scenario or of an official test, or a path to a module. */
  readonly scenario: string;
  readonly overrides: PlanOverrides;
  /** Systems of the user's, whose names are known then: files, or packages. */
  readonly packs?: readonly string[] | undefined;
  /** Path of the implementation under test. */
  readonly impl?: string | undefined;
  readonly specimen?: string | undefined;
  /** See {@link WorldOptions.isStrict}. Default: no. */
  readonly isStrict?: boolean | undefined;
}

/** What others need to know of an opened target. */
export interface TargetInfo {
  readonly name: string;
  readonly test?: string | undefined;
  readonly lab?: number | undefined;
  readonly once: boolean;
  readonly probes: readonly ProbeBound[];
  readonly atLeast: Readonly<Record<string, number>>;
  readonly expect: Verdict;
  /** Names of the params that say how many nodes there are. */
  readonly sizes: readonly string[];
  /** Identity of the user's code, that of the scenario and that under test; undefined for ours. */
  readonly codeHash?: string | undefined;
  /** Set only for code in Go. */
  readonly runtime?: CodeRuntime | undefined;
  /** What users should know of all runs: which checks are off, or a param that their code needs. */
  readonly remarks?: readonly string[];
}

/** What others need to know of code under test before they choose what to run it in. */
export interface CodeInfo {
  readonly hash: string;
  /** See {@link UserCode.about}. */
  readonly about?: string | undefined;
  /** What it exports, by name. */
  readonly exported: readonly string[];
  /** For a solution in Go: whose code runs as each layer in the scenarios of each lab. */
  readonly origins?: readonly LayerOrigin[] | undefined;
  /** Variables of its modules that it seems to change. */
  readonly variables: readonly ModuleVariable[];
}

/** One run to do. */
export interface Job {
  /** A seed to draw a plan from, or a plan. */
  readonly from: { readonly seed: string } | { readonly plan: Plan; readonly file?: string };
  /** Keep the history and the trace. */
  readonly isTraced: boolean;
  /** How much of the trace, if it is kept. Default: full. */
  readonly traceLevel?: TraceLevel;
  /** Keep figures of the run. Default: no. */
  readonly isMetered?: boolean;
  /** Keep the fate of every message. Default: no. */
  readonly recordFates?: boolean | undefined;
  /** Keep the env calls of all nodes, with the fates of messages. Default: no. */
  readonly recordCalls?: boolean | undefined;
  /**
   * Evaluate the code under test once for all nodes and lives, as no cluster would: whoever keeps
   * state in variables of a module comes to something else then. Default: no.
   */
  readonly sharesModules?: boolean;
  /** See {@link RunOptions.stopsAt}. */
  readonly stopsAt?: string | undefined;
  /** Keep what a picture of the run needs. Default: no. */
  readonly isPictured?: boolean;
  /** Look for what code under test has left on globalThis. Default: no. */
  readonly seeksGlobals?: boolean;
}

/** A place in the code of a node where it could crash. */
export interface EnvCall extends CallTime {
  readonly node: string;
  readonly life: number;
  /** The n-th env call of that life, counted from 1. */
  readonly call: number;
}

/** What came of a job. */
export interface JobReport {
  /** Undefined if the run took its worker down before it was drawn. */
  readonly plan: Plan | undefined;
  readonly result: RunResult;
  readonly unmatchedOverrides: number;
  /** Ids of the fault actions whose targets were not found. */
  readonly idleFaults: readonly string[];
  /** Only if traced. */
  readonly history: readonly HistoryLine[];
  /** Name of the model that the history was judged by; absent if there was none. */
  readonly model?: string | undefined;
  readonly trace: TraceColumns;
  /** Only if asked for. */
  readonly metrics?: MetricsData | undefined;
  /** Overrides that would repeat the fate of every message; only if asked for. */
  readonly fates: readonly MessageOverride[];
  /** Only if asked for. */
  readonly calls?: readonly EnvCall[] | undefined;
  /** Files that the scenario has made for the user, by name. */
  readonly outputs: readonly (readonly [string, string])[];
  /** The timeline of the run. */
  readonly spans: readonly Span[];
  /** Only if asked for. */
  readonly picture?: Picture | undefined;
  /** Names on globalThis that are new since code under test was loaded; only if asked for. */
  readonly newGlobals?: readonly string[] | undefined;
}

/** The code under test took its worker down: what with, and the plan it was running. */
export interface Killed {
  readonly kind: 'killed';
  readonly finding: Finding;
  readonly plan: Plan | undefined;
  /** How long it took, in ms of real time. */
  readonly wallMs: number;
}

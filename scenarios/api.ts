/** The exports of `faultlab/scenarios` that load no lab or system. */
export { z } from 'zod';
export * from '../framework/harness/index.ts';
export { type Phases } from '../framework/harness/define/phases.ts';
export { type ClientOptions } from '../framework/harness/workload/clients.ts';
export {
  keysOf,
  readBack,
  runKeyed,
  type KeyedIntent,
  type KeyedOperations,
  type KeyedWork,
} from '../framework/harness/workload/keyed.ts';
export type { FinishedRun, Probe } from '../framework/harness/judge/check.ts';
export { History } from '../framework/harness/define/history.ts';
export { ours, type Implementation } from '../framework/harness/define/implementation.ts';
export type { CourseFigure } from '../framework/harness/pack/pack.ts';
export type { Decisions, Json, JsonObject, Plan } from '../framework/harness/define/plan.ts';
export { Registry, UnknownNameError } from '../framework/harness/pack/registry.ts';
export { isAsExpected, type RunResult } from '../framework/harness/judge/result.ts';
export type { Edit } from '../framework/harness/define/known-bug.ts';
export {
  parseTrace,
  type TraceFile,
  type TraceHeader,
} from '../framework/harness/files/trace-file.ts';
export {
  signatureOf,
  type Finding,
  type Verdict,
  type ViolationClass,
} from '../framework/harness/judge/verdict.ts';
export { VERSION } from '../framework/harness/define/version.ts';
export { type LinearizableOptions } from '../framework/harness/judge/linearizable.ts';
export { makePlan, type PlanOverrides } from '../framework/harness/run/make-plan.ts';
export { nodeHost } from '../framework/harness/run/node-host.ts';
export { runPlan, type Run, type RunOptions } from '../framework/harness/run/run-plan.ts';
export type { PlanSize } from '../framework/harness/shrink/plan-size.ts';
export { shrink, type ShrinkOptions } from '../framework/harness/shrink/shrink.ts';
export {
  MAX_RUNS,
  type ShrinkProgress,
  type Shrunk,
} from '../framework/harness/shrink/shrink-plan.ts';
export type { FaultAction } from '../sim/index.ts';

/** The exports of `faultlab/scenarios` that load no lab or system. */
export { z } from 'zod';
export * from '../harness/index.ts';
export { type Phases } from '../harness/define/phases.ts';
export { type ClientOptions } from '../harness/workload/clients.ts';
export {
  keysOf,
  readBack,
  runKeyed,
  type KeyedIntent,
  type KeyedOperations,
  type KeyedWork,
} from '../harness/workload/keyed.ts';
export type { FinishedRun, Probe } from '../harness/judge/check.ts';
export { History } from '../harness/define/history.ts';
export { ours, type Implementation } from '../harness/define/implementation.ts';
export type { CourseFigure } from '../harness/define/pack.ts';
export type { Decisions, Json, JsonObject, Plan } from '../harness/define/plan.ts';
export { Registry, UnknownNameError } from '../harness/define/registry.ts';
export { isAsExpected, type RunResult } from '../harness/judge/result.ts';
export type { Edit } from '../harness/define/known-bug.ts';
export { parseTrace, type TraceFile, type TraceHeader } from '../harness/files/trace-file.ts';
export {
  signatureOf,
  type Finding,
  type Verdict,
  type ViolationClass,
} from '../harness/judge/verdict.ts';
export { VERSION } from '../harness/define/version.ts';
export { type LinearizableOptions } from '../harness/judge/linearizable.ts';
export { makePlan, type PlanOverrides } from '../harness/run/make-plan.ts';
export { nodeHost } from '../harness/run/node-host.ts';
export { runPlan, type Run, type RunOptions } from '../harness/run/run-plan.ts';
export type { PlanSize } from '../harness/shrink/plan-size.ts';
export { shrink, type ShrinkOptions } from '../harness/shrink/shrink.ts';
export { MAX_RUNS, type ShrinkProgress, type Shrunk } from '../harness/shrink/shrink-plan.ts';
export type { FaultAction } from '../sim/index.ts';

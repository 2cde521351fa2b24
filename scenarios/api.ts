/** The exports of `faultlab/scenarios` that load no lab or system. */
export { z } from 'zod';
export * from '../framework/harness/public.ts';
export type { Phases } from '../framework/harness/define/phases.ts';
export type { ClientOptions } from '../framework/harness/workload/clients.ts';
export type { FinishedRun, Probe } from '../framework/harness/judge/check.ts';
export type { History } from '../framework/harness/define/history.ts';
export type { Implementation } from '../framework/harness/define/implementation.ts';
export type { CourseFigure } from '../framework/harness/pack/pack.ts';
export type { Decisions, Json, JsonObject, Plan } from '../framework/harness/define/plan.ts';
export { Registry, UnknownNameError } from '../framework/harness/pack/registry.ts';
export type { RunResult } from '../framework/harness/judge/result.ts';
export type { Edit } from '../framework/harness/define/known-bug.ts';
export type { Finding, Verdict, ViolationClass } from '../framework/harness/judge/verdict.ts';
export type { LinearizableOptions } from '../framework/harness/judge/linearizable.ts';
export type { PlanOverrides } from '../framework/harness/run/make-plan.ts';
export { nodeHost } from '../framework/harness/run/node-host.ts';
export type { Run, RunOptions } from '../framework/harness/run/run-plan.ts';
export type { FaultAction } from '../sim/index.ts';

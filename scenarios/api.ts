/** The exports of `faultlab/scenarios` that load no lab or system. */
export { z } from 'zod';
export * from '../framework/authoring/public.ts';
export type { Phases } from '../framework/definitions/define/phases.ts';
export type { ClientOptions } from '../framework/definitions/define/clients.ts';
export type { FinishedRun, Probe } from '../framework/definitions/define/check.ts';
export type { History } from '../framework/definitions/define/history.ts';
export type { Implementation } from '../framework/definitions/define/implementation.ts';
export type { CourseFigure } from '../framework/pack/pack.ts';
export type { Decisions, Json, JsonObject, Plan } from '../framework/definitions/define/plan.ts';
export { Registry, UnknownNameError } from '../framework/pack/registry.ts';
export type { RunResult } from '../framework/definitions/judge/result.ts';
export type { Edit } from '../framework/definitions/define/known-bug.ts';
export type { Finding, Verdict, ViolationClass } from '../framework/definitions/define/verdict.ts';
export type { LinearizableOptions } from '../framework/definitions/judge/linearizable.ts';
export type { PlanOverrides } from '../framework/harness/run/make-plan.ts';
export { nodeHost } from '../framework/harness/run/node-host.ts';
export type { Run, RunOptions } from '../framework/harness/run/run-plan.ts';
export type { FaultAction } from '../sim/index.ts';

/**
 * @module Helpers for property-based and seeded tests of distributed code: fast-check arbitraries,
 *   in-process runs and matchers. Requires fast-check. `faultlab/testing/matchers` also requires
 *   Vitest.
 */
export { clientIntents, type ClientIntentsOptions } from './generators/client-intents.ts';
export {
  bearableKinds,
  faultActions,
  type FaultActionOptions,
  type FaultKindName,
} from './generators/fault-actions.ts';
export {
  faultlabMatchers,
  type FaultlabMatchers,
  type MatcherResult,
} from './run/faultlab-matchers.ts';
export { readPlan } from './run/node-kept-plan.ts';
export { loadImplementation, loadScenario, withInvariants } from './code/node-loader.ts';
export { nodeProgram } from '../../framework/nodejs/index.ts';
export { overSeeds, SeedsFailed, type OverSeedsOptions } from './run/over-seeds.ts';
export { paramsOf } from './generators/params-of.ts';
export { plans, type PlansOptions } from './generators/plans.ts';
export { runScenario } from './run/run-scenario.ts';
export type { RunScenarioOptions, ScenarioRun } from './run/scenario-run.ts';
export { aimedPlans, type AimedPlansOptions } from './generators/aimed-plans.ts';
export type { PropertyReport } from './property/coverage.ts';
export {
  PropertyFailed,
  testRegressions,
  type RegressionOptions,
  type RegressionReport,
} from './property/node-regressions.ts';
export type { CodeUnderTest } from './code/node-code-under-test.ts';
export { testProperty, type PropertyOptions } from './property/node-property.ts';

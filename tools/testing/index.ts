/**
 * @module Helpers for property-based and seeded tests of distributed code: fast-check arbitraries,
 *   in-process runs and matchers. Requires fast-check. `faultlab/testing/matchers` also requires
 *   Vitest.
 */
export { clientIntents, type ClientIntentsOptions } from './client-intents.ts';
export {
  bearableKinds,
  faultActions,
  type FaultActionOptions,
  type FaultKindName,
} from './fault-actions.ts';
export {
  faultlabMatchers,
  type FaultlabMatchers,
  type MatcherResult,
} from './faultlab-matchers.ts';
export { readPlan } from './node-kept-plan.ts';
export { loadImplementation, loadScenario, withInvariants } from './node-loader.ts';
export { nodeProgram } from '../../framework/nodejs/index.ts';
export { overSeeds, SeedsFailed, type OverSeedsOptions } from './over-seeds.ts';
export { paramsOf } from './params-of.ts';
export { plans, type PlansOptions } from './plans.ts';
export { runScenario, type RunScenarioOptions, type ScenarioRun } from './run-scenario.ts';
export { aimedPlans, type AimedPlansOptions } from './aimed-plans.ts';
export type { PropertyReport } from './coverage.ts';
export {
  PropertyFailed,
  testRegressions,
  type RegressionOptions,
  type RegressionReport,
} from './node-regressions.ts';
export type { CodeUnderTest } from './node-code-under-test.ts';
export { testProperty, type PropertyOptions } from './node-property.ts';

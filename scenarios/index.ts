/** @module The API for defining and running scenarios, with the built-in catalogue and checks. */
export * from './api.ts';
export { packs } from './catalogue.ts';
// A deprecated name keeps working. The mark makes editors and the reference list it last.
export {
  /** @deprecated Use `runScenario` from `faultlab/testing`. */
  runPlan,
  /** @deprecated Use `testProperty` from `faultlab/testing`, which shrinks its failures. */
  shrink,
  /** @deprecated Use `testProperty` from `faultlab/testing`, which shrinks its failures. */
  MAX_RUNS,
  /** @deprecated Use the `signature` of a run's result. */
  signatureOf,
  /** @deprecated Leave out the option `implementation` instead. */
  ours,
  /** @deprecated Internal to Faultlab. */
  EventDispatcher,
  /** @deprecated Internal to Faultlab. */
  LEVEL_CHECK,
  /** @deprecated Internal to Faultlab. */
  refuseLong,
} from './api.ts';

/**
 * @module The API for writing a protocol and a scenario of your own, imported as `faultlab`. It
 *   loads several times faster than `faultlab/scenarios`, which also contains all built-in systems.
 */
export { z } from 'zod';
export type { Env, FaultAction, Program, Random, Timer } from '../../sim/index.ts';
export type { AutoFaults } from '../definitions/define/auto-faults.ts';
export { fleet } from '../definitions/define/fleet.ts';
export { NO_ANSWER, NO_EFFECT } from '../definitions/define/history.ts';
export type { ClientPlan, Intent, Plan } from '../definitions/define/plan.ts';
export { sometimes } from '../../sim/machine/lab-invariant.ts';
export {
  operationInvariant,
  type ClientOperation,
  type ClientRequest,
  type OperationStep,
} from '../../sim/machine/operation-invariant.ts';
export {
  defineScenario,
  type ClusterInvariant,
  type Scenario,
} from '../definitions/define/scenario.ts';
export type {
  Description,
  HealthyNodes,
  InjectedFault,
  ScriptedFaultOptions,
  Tester,
} from '../definitions/define/tester.ts';
export { linearizable } from '../definitions/judge/linearizable.ts';
export { oneRunIn } from '../definitions/judge/probes.ts';
export { drawClients } from '../definitions/define/clients.ts';

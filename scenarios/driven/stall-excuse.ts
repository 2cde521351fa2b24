import {
  conditionOf,
  demandsOf,
  presentFaults,
} from '../../framework/harness/experiment/condition.ts';
import type { ScenarioTester } from '../../framework/harness/run/scenario-tester.ts';
import type { FaultAction } from '../../sim/index.ts';
import type { Call } from './session.ts';

/**
 * Says why a lab need not answer some calls under the present faults, as the command line would.
 * Returns undefined if it tolerates them.
 */
export function stallExcuse(t: ScenarioTester, waiting: readonly Call[]): string | undefined {
  const { tolerance } = t.topology;
  if (tolerance === undefined) return undefined;
  // A client's call has a name such as `c0.put`.
  const clients = [...new Set(waiting.flatMap(({ name }) => name.split('.').slice(0, -1)))];
  const { world, plan } = t;
  const run = { world, plan, topology: { ...t.topology, clients } };
  const chosen = (faults: readonly FaultAction[]): FaultAction[] =>
    faults.map((one) => (one.kind === 'pause' ? { ...one, isChosen: true } : one));
  const { active, lingering } = presentFaults(t);
  const faults = { active: chosen(active), lingering: chosen(lingering) };
  const noun = waiting.some(({ name }) => name === 'run') ? 'workers' : 'servers';
  const { text, unpromised } = conditionOf(run, faults, demandsOf(t, tolerance), false, noun);
  if (unpromised === undefined || text === '') return undefined;
  return `The test waited while ${text}; the service does not promise progress ${unpromised}`;
}

import type { LabInvariant } from '../../../sim/index.ts';
import { isLabInvariant } from '../../../sim/machine/lab-invariant.ts';
import { UsageError } from '../../common/usage-error.ts';
import type { Scenario } from './scenario.ts';

/**
 * Returns a scenario that also checks a user's invariants.
 * @throws UsageError if one is not an invariant, or if two have the same name
 */
export function addInvariants<S extends Pick<Scenario, 'labInvariants'>>(
  scenario: S,
  invariants: readonly LabInvariant[],
): S {
  if (typeof (scenario as Partial<Scenario> | undefined)?.setup !== 'function')
    throw new UsageError('withInvariants: expected a scenario, as from "await labScenario(name)"');
  if (!Array.isArray(invariants) || !invariants.every(isLabInvariant))
    throw new UsageError('invariants: expected a list of results of raftInvariant or the like');
  if (invariants.length === 0) return scenario;
  const labInvariants = [...new Set([...(scenario.labInvariants ?? []), ...invariants])];
  const names = labInvariants.map(({ name }) => name);
  const twice = names.find((name, i) => names.indexOf(name) < i);
  if (twice !== undefined) throw new UsageError(`two invariants are called "${twice}"`);
  return { ...scenario, labInvariants };
}

/** Returns the invariants that a module exports, alone or in nested collections or objects. */
export function invariantsIn(exported: object): LabInvariant[] {
  // The loop also visits the values that it adds, and each only once.
  const values = new Set<unknown>(Object.values(exported));
  for (const value of values) {
    if (typeof value !== 'object' || value === null || isLabInvariant(value)) continue;
    const isCollection = value instanceof Map || value instanceof Set;
    for (const part of isCollection ? value.values() : Object.values(value)) values.add(part);
  }
  return [...values].filter(isLabInvariant);
}

/** Returns a sentence that names the right option, if a file for another one exports invariants. */
export function invariantsAdvice(file: string, exported: object): string {
  if (invariantsIn(exported).length === 0) return '';
  return `. It exports invariants, so use --invariants ${file}, or a test's option "invariants"`;
}

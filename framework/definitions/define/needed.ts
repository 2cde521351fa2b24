import type { Scenario } from './scenario.ts';

/** The required fields of a definition, with their types. */
export type Needed = Readonly<Record<string, 'string' | 'boolean' | 'function' | 'object'>>;

/** Describes the first missing or mistyped field, or returns undefined if all are valid. */
export function fieldProblem(entry: object, needed: Needed): string | undefined {
  for (const [field, type] of Object.entries(needed)) {
    const value = (entry as Readonly<Record<string, unknown>>)[field];
    if (typeof value === type && value !== null && value !== '') continue;
    return `"${field}" ${value === undefined ? 'is missing' : `must be of type ${type}`}`;
  }
  return undefined;
}

/** Describes the first of `names` that is not in `known`, or returns undefined if all are known. */
export function unknownNameProblem(
  names: readonly string[],
  known: readonly string[],
  owner: string,
): string | undefined {
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined) return undefined;
  const valid = known.length === 0 ? 'none' : known.join(', ');
  return `${owner} has no "${unknown}"; valid names: ${valid}`;
}

const PARTS = {
  checks: { name: 'string', judge: 'function' },
  probes: { name: 'string' },
  invariants: { name: 'string', check: 'function' },
} as const;

/**
 * Validates the parts of a scenario, because a user's file is not type-checked. Returns a message
 * such as `invariants[0]: "check" is missing`, or undefined if all parts are valid.
 */
export function partProblem(scenario: Scenario): string | undefined {
  if (typeof scenario.params.strict !== 'function') return '"params" must be z.object({...})';
  for (const [part, needed] of Object.entries(PARTS)) {
    const entries: unknown = scenario[part as keyof typeof PARTS] ?? [];
    if (!Array.isArray(entries)) return `"${part}" must be an array`;
    for (const [i, entry] of entries.entries()) {
      if (typeof entry !== 'object' || entry === null) {
        return `${part}[${i}] must be an object with ${Object.keys(needed).join(' and ')}`;
      }
      const problem = fieldProblem(entry, needed);
      if (problem !== undefined) return `${part}[${i}]: ${problem}`;
    }
  }
  return undefined;
}

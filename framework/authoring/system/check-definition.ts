/** Validates the argument of `defineSystem`, because a user's file is not type-checked. */
import { fieldProblem, unknownNameProblem, type Needed } from '../../definitions/define/needed.ts';
import { standardScenarios } from './standard-scenarios.ts';

type Fields = Readonly<Record<string, unknown>>;

const REQUIRED: Needed = {
  name: 'string',
  layers: 'object',
  contract: 'object',
  roles: 'object',
  workload: 'object',
  client: 'function',
  timeouts: 'function',
};

/** The optional fields that describe the system. All others are passed on to `definePack`. */
const OPTIONAL: Needed = {
  prefix: 'string',
  params: 'object',
  defaults: 'object',
  formerDefaults: 'object',
  sizes: 'object',
  observer: 'function',
  recoveryMs: 'function',
  tolerates: 'function',
  clientsRestart: 'boolean',
  loadFollowsFaults: 'boolean',
  hasAdverseLoad: 'boolean',
  hasDenseFaults: 'boolean',
  adversary: 'object',
  parts: 'object',
  invariants: 'object',
  checks: 'object',
  advice: 'object',
  selectors: 'object',
  cluster: 'object',
  experiment: 'object',
  world: 'object',
  chaos: 'function',
  serverPlans: 'function',
  afterHealing: 'function',
  unrecoverable: 'function',
  count: 'function',
  scenarios: 'object',
  variants: 'object',
  without: 'object',
  measurements: 'object',
};

const ROLE: Needed = { nodes: 'function', start: 'function' };
const ROLE_FIELDS = [
  ...Object.keys(ROLE),
  'crashes',
  'crashesFor',
  'crashPoints',
  'isSynchronous',
  'restricts',
  'options',
];
const TOLERANCES = ['any', 'one-at-a-time', 'never'];
const INVARIANT: Needed = { name: 'string', needs: 'object', start: 'function' };
const WORKLOAD: Needed = {
  params: 'object',
  checks: 'object',
  drawClients: 'function',
  addClient: 'function',
  audit: 'function',
  minimumActivity: 'function',
};

/** Returns the fields of a definition that `definePack` handles, such as the title and the bugs. */
export function packFieldsOf(definition: object): Fields {
  const isOfPack = (field: string): boolean => !(field in REQUIRED || field in OPTIONAL);
  return Object.fromEntries(Object.entries(definition).filter(([field]) => isOfPack(field)));
}

/**
 * Describes the first invalid field of a definition, or returns undefined if all are valid.
 * @param packFields the names of the fields that `definePack` accepts
 */
export function definitionProblem(
  definition: object,
  packFields: readonly string[],
): string | undefined {
  const fields = definition as Fields;
  const known = new Set([...Object.keys(REQUIRED), ...Object.keys(OPTIONAL), ...packFields]);
  const given = Object.entries(OPTIONAL).filter(([field]) => fields[field] !== undefined);
  return (
    unknownNameProblem(Object.keys(fields), [...known], 'a system') ??
    fieldProblem(fields, { ...REQUIRED, ...Object.fromEntries(given) }) ??
    inField('workload', fieldProblem(fields['workload'] as object, WORKLOAD)) ??
    rolesProblem(fields['roles'] as Fields) ??
    entryProblem('invariants', fields['invariants'], (entry) => fieldProblem(entry, INVARIANT)) ??
    entryProblem('scenarios', fields['scenarios'], (entry) => {
      return fieldProblem(entry, { name: 'string' });
    }) ??
    inField('adversary', adversaryProblem(fields['adversary'] as object | undefined)) ??
    entryProblem('parts', fields['parts'], (entry) => {
      const layers = Object.keys(fields['layers'] as object);
      return unknownNameProblem(Object.keys(entry), layers, '"layers"');
    }) ??
    namesProblem(fields)
  );
}

function adversaryProblem(adversary: object | undefined): string | undefined {
  if (adversary === undefined) return undefined;
  const known = ['coalitions', 'reseal', 'types', 'onLie'];
  return (
    unknownNameProblem(Object.keys(adversary), known, 'an adversary') ??
    fieldProblem(adversary, { coalitions: 'function' })
  );
}

function rolesProblem(roles: Fields): string | undefined {
  if (Object.keys(roles).length === 0) return '"roles" is empty; add at least one role';
  return entryProblem('roles', roles, (role) => {
    const { crashes = 'any', crashesFor } = role as Fields;
    return (
      unknownNameProblem(Object.keys(role), ROLE_FIELDS, 'a role') ??
      fieldProblem(role, ROLE) ??
      (crashesFor === undefined ? undefined : fieldProblem(role, { crashesFor: 'function' })) ??
      crashesProblem('"crashes" is', crashes)
    );
  });
}

/** Describes the first role whose `crashesFor` returns no valid value for these parameters. */
export function crashesForProblem(roles: Fields, params: object): string | undefined {
  return entryProblem('roles', roles, (role) => {
    const { crashesFor } = role as { crashesFor?: (params: object) => unknown };
    return crashesFor && crashesProblem('"crashesFor" returned', crashesFor.call(role, params));
  });
}

function crashesProblem(subject: string, crashes: unknown): string | undefined {
  if (TOLERANCES.some((tolerance) => tolerance === crashes)) return undefined;
  return `${subject} ${JSON.stringify(crashes)}; choose one of ${TOLERANCES.join(', ')}`;
}

/**
 * Checks that every key of `contract` is also a key of `layers`, and that every key of `without`
 * names a standard scenario.
 */
function namesProblem({ contract, layers, without = {} }: Fields): string | undefined {
  const keysOf = (value: unknown): string[] => Object.keys(value as object);
  return (
    inField('contract', unknownNameProblem(keysOf(contract), keysOf(layers), '"layers"')) ??
    inField(
      'without',
      unknownNameProblem(
        keysOf(without),
        keysOf(standardScenarios),
        'the list of standard scenarios',
      ),
    )
  );
}

/** Returns the first problem among the entries of an array or a record. */
function entryProblem(
  field: string,
  entries: unknown,
  problemOf: (entry: object) => string | undefined,
): string | undefined {
  for (const [key, entry] of Object.entries(entries ?? {})) {
    const isObject = typeof entry === 'object' && entry !== null;
    const problem = isObject ? problemOf(entry as object) : 'must be an object';
    const path = Array.isArray(entries) ? `${field}[${key}]` : `${field}.${key}`;
    if (problem !== undefined) return inField(path, problem);
  }
  return undefined;
}

function inField(path: string, problem: string | undefined): string | undefined {
  return problem === undefined ? undefined : `${path}: ${problem}`;
}

/** Describes what is wrong with the result of a system's `timeouts`, if anything is. */
export function timeoutsProblem(timeouts: unknown): string | undefined {
  const values: unknown[] = Object.values(timeouts ?? {});
  if (values.length > 0 && values.every((ms) => typeof ms === 'number' && ms >= 1))
    return undefined;
  const example = 'at least one duration of 1 ms or more, such as { retry: 100 }';
  return `"timeouts" must return ${example}, but it returned ${JSON.stringify(timeouts)}`;
}

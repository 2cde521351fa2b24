/** A module-level variable. */
export interface ModuleVariable {
  readonly name: string;
  /** The declaration's location, as `file:line:column`. */
  readonly where: string;
}

/** The maximum number of variables that a message names. */
export const MAX_VARIABLES = 5;

/** Lists variables for a message, each with its location. */
export function listVariables(variables: readonly ModuleVariable[]): string {
  const names = variables.slice(0, MAX_VARIABLES).map(({ name, where }) => `${name} (${where})`);
  return [...names, ...(variables.length > names.length ? ['...'] : [])].join(', ');
}

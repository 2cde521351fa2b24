/** The exports that run Faultlab's Raft or an ideal replacement for it, by module. */
const RAFT_EXPORTS: Readonly<Record<string, readonly string[]>> = {
  'faultlab/raft': ['makeRaft', 'raftOf', 'perfectRsm'],
  'faultlab/systems': ['serveMachine', 'serveMembership'],
};

/**
 * Returns the functions of {@link RAFT_EXPORTS} that a CommonJS bundle uses. The bundler assigns
 * each imported module to a variable, and turns each use of an import into a property access.
 */
export function raftImportsIn(bundle: string): string[] {
  return Object.entries(RAFT_EXPORTS).flatMap(([module, names]) => {
    const assignment = new RegExp(String.raw`(\w+) = (?:__toESM\()?require\("${module}"\)`, 'g');
    const variables = [...bundle.matchAll(assignment)].map((match) => match[1]!);
    return names.filter((name) =>
      variables.some((variable) => new RegExp(String.raw`\b${variable}\.${name}\b`).test(bundle)),
    );
  });
}

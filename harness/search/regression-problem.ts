import type { Plan } from '../define/plan.ts';

/**
 * Describes a name in a regression that no longer exists. Such a regression would pass without
 * testing anything. The simulator itself rejects unknown nodes in most faults.
 * @param nodes the names of all nodes at the end of the regression's run
 */
export function missingName(
  plan: Plan,
  scenario: string,
  nodes: readonly string[],
): string | undefined {
  if (plan.scenario !== scenario) {
    return `the scenario "${plan.scenario}" no longer exists; its file defines "${scenario}"`;
  }
  const named = [
    ...plan.overrides.flatMap(({ link }) => link.split('>')),
    ...plan.faults.flatMap((fault) => (fault.kind === 'partition' ? fault.groups.flat() : [])),
  ];
  const missing = named.find((id) => !nodes.includes(id));
  if (missing === undefined) return undefined;
  return `unknown node "${missing}"; use one of: ${nodes.join(', ')}`;
}

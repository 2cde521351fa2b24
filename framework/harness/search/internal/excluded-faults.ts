import type { AutoFaultKind } from '../../../definitions/define/auto-faults.ts';
import { TESTER } from '../../run/scenario-tester.ts';
import type { ObservedPlan } from './add-faults.ts';
import { hasMoreCopies } from './late-copies.ts';
import { exposedTargets } from '../exposure.ts';

/** The kinds of fault that belong to no single step, so that only other strategies try them. */
const LASTING_FAULTS: readonly (readonly [AutoFaultKind, string])[] = [
  ['drift', 'clock drift'],
  ['slow', 'slow nodes'],
  ['corruption', 'corrupt files'],
  ['buggify', 'buggify'],
];

/** Describes the faults that could matter to a run, but that are not among its single faults. */
export function excludedFaults(observed: ObservedPlan): string[] {
  const { plan, seen, tolerance } = observed;
  const groups = [...seen.sites.groups.values()];
  const planned = new Set(tolerance.limits.nodes.map(({ id }) => id));
  const crashing = tolerance.targetsOf('crash');
  const isOn = (kind: AutoFaultKind): boolean => exposedTargets(observed, kind).length > 0;
  return [
    ...[...seen.immunePeers].map((id) => `the messages of ${id === TESTER ? 't.call' : id}`),
    seen.hasMessagesAfterHeal && 'the messages after healing',
    groups.some(({ stored }) => !planned.has(stored[0]!.node)) && 'nodes that start after setup',
    groups.some(({ stored, count }) => stored.length < count) && 'most steps late in this long run',
    isOn('duplicate') && hasMoreCopies(observed) && 'copies of a request that are very late',
    crashing.length > 0 &&
      tolerance.clients.some((id) => !crashing.includes(id)) &&
      'client crashes',
    seen.hasVolatileWrites &&
      (plan.isDiskSearched === true || plan.disk !== 'lossy') &&
      'torn writes',
    (seen.usesWriteback ||
      (plan.isDiskSearched === true && tolerance.targetsOf('writeback').length > 0)) &&
      'holes in files',
    // Each crash is tried with one random outcome, which often keeps all data.
    seen.usesWriteback && 'some losses of unsynced writes',
    ...LASTING_FAULTS.map(([kind, text]) => isOn(kind) && text),
  ].filter((text) => text !== false);
}

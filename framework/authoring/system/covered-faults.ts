/** Works out under which further faults the code of a system's run has promised progress. */
import { PlanError } from '../../../sim/index.ts';
import { faultFamilies, type FaultFamily } from '../../definitions/define/cluster.ts';
import type { Tester } from '../../definitions/define/tester.ts';
import type { ResolvedSystem } from './cluster.ts';
import { brokenDeclarations } from './declared-assumptions.ts';
import { runsReference } from '../../definitions/define/fleet.ts';

/** @throws PlanError if the system or the code under test declares an unknown family */
export function coveredFamilies(
  { cluster, layers: own }: ResolvedSystem,
  t: Tester<unknown, object>,
): FaultFamily[] {
  const { plan, hasReplacedLayers, hasKnownBug } = t;
  // A scenario that extends the system can have a solution as its own layers.
  const isOtherCode = hasReplacedLayers === true || !runsReference(t, own, Object.keys(own));
  const isSolution = hasKnownBug !== true && isOtherCode;
  const layers = Object.entries(isSolution ? t.declaredLayers() : {}) as [string, unknown][];
  const declared = [
    ...familiesOf('cluster', cluster),
    ...(isSolution ? [] : (cluster?.referenceCovers ?? [])),
    ...layers.flatMap(([name, layer]) => familiesOf(name, layer)),
  ];
  const withoutClocks = { ...plan, faults: plan.faults.filter(({ kind }) => kind !== 'clock') };
  const breaksClocks =
    brokenDeclarations(plan, cluster).length > brokenDeclarations(withoutClocks, cluster).length;
  return declared.filter((family) => family !== 'clocks' || !breaksClocks);
}

function familiesOf(name: string, owner: unknown): readonly FaultFamily[] {
  const { covers = [] } = (owner ?? {}) as { readonly covers?: unknown };
  // An object of rules may well have a method of this name.
  if (typeof covers === 'function') return [];
  if (Array.isArray(covers) && covers.every((one) => faultFamilies.includes(one as FaultFamily)))
    return covers as FaultFamily[];
  const valid = faultFamilies.map((family) => `'${family}'`).join(', ');
  throw new PlanError(
    `${name}.covers: expected a list with any of ${valid}, not ${JSON.stringify(covers)}`,
  );
}

/** Finds out what a passing run of `withCluster` did not test. */
import { describeFault, type FaultAction } from '../../../sim/index.ts';
import { idleNamedFaults } from '../../../framework/harness/experiment/named-faults.ts';
import { mayBeIgnored } from '../../../framework/definitions/judge/idle-reason.ts';
import {
  asSingleRun,
  demand,
  faultDemands,
  withoutAllowed,
  type Demand,
} from '../../../framework/definitions/judge/demands.ts';
import { demandsInTest } from '../run/node-demands.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import type { Run } from '../../../framework/harness/run/run-plan.ts';
import type { Session } from '../../../scenarios/driven/session.ts';
import {
  allowedByUser,
  generatedClusters,
  generatedFaults,
  isPaced,
  type ClusterOptions,
} from './cluster-plan.ts';
import { warnOfGaps, warnOnce } from '../test-runner/node-warning.ts';

/**
 * Warns of the checks that a passing run has skipped, and of the faults that had no effect.
 * @returns the demands of the run within its test
 */
export function reviewPass(
  lab: string,
  options: ClusterOptions,
  run: Run,
  session: Session,
): readonly Demand[] {
  const { unchecked = [], warnings = [], seed } = run.result;
  const isGenerated = generatedClusters.has(options.faults ?? []);
  const allowed = allowedByUser(options);
  warnOfGaps({ scenario: lab, unchecked, ...(allowed?.[0] !== undefined && { allowed }) });
  for (const text of warnings) warnOfGaps({ scenario: lab, warning: { text, seed, seeds: 1 } });
  const { ofOptions, ofMethods } = idleFaultsOf(options, run, session);
  for (const fault of [...ofOptions, ...ofMethods]) {
    const text = `withCluster: in a run of ${lab}, "${fault}" had no effect before the body ended`;
    warnOnce(text, `${lab} ${fault.split(' ')[0]}`);
  }
  const absent = [...session.roles].flatMap(([name, hasHadHolder]) => (hasHadHolder ? [] : name));
  const unstarted = (options.faults ?? [])
    .filter(isPaced)
    .filter((one, i) => session.pacedWithoutNodes.has(i) && !generatedFaults.has(one))
    .map(
      (one) =>
        `the fault ${JSON.stringify(one)} never started, ` +
        'because not all of its nodes were found when it was due or afterwards; correct its target',
    );
  const written = (options.faults ?? []).filter((one) => isPaced(one) && !generatedFaults.has(one));
  // A pasted list may have faults that never come due, so one with an effect is enough.
  const isIdle = session.pacedIds.every((id) => run.idleFaults.includes(id));
  const advice = 'lengthen the body, or correct or delete them';
  const idle = isIdle && `none of the faults ${JSON.stringify(written)} had an effect; ${advice}`;
  const noHolder = absent.map(
    (name) => `"${name}" never stood for a node; wait until a node has that role`,
  );
  // In a generated cluster, it depends on the neighbours whether the code of a lock runs.
  const ofRun = demandsInTest(run.result).map((one): Demand =>
    isGenerated && one.topic === 'code' && one.scope === 'run' ? { ...one, scope: 'set' } : one,
  );
  // A body may cut a link only to show that nothing needs it, so a method's fault may be idle.
  const all = [
    ...ofRun,
    ...(run.plan.faults.length > 0 ? faultDemands('set', ofOptions) : []),
    ...(written.length > 0 ? demand('fault', 'set', ...unstarted, idle) : []),
    ...(session.roles.size > 0 ? demand('role', 'set', ...noHolder) : []),
  ];
  return withoutAllowed(all, run.result);
}

/** @throws UsageError if a run has passed without its invariants or without the code under test */
export function rejectVacuous(result: RunResult, demands: readonly Demand[]): void {
  const { verdict, reason, unchecked = [] } = asSingleRun(result, demands);
  const text = [reason, ...unchecked].join('\n  not checked: ');
  if (verdict === 'vacuous') throw new UsageError(`withCluster: vacuous: ${text}`);
}

/** Describes the faults without an effect, separately for the options and for the body's calls. */
function idleFaultsOf(
  { faults: given = [] }: ClusterOptions,
  { plan, idleFaults, ineffectiveFaults }: Run,
  { t: { world }, needNoEffect }: Session,
): Record<'ofOptions' | 'ofMethods', string[]> {
  // A paced fault is not in the plan. It may be idle, because it is made for bodies of any length.
  const listed = given.filter((one) => !isPaced(one));
  // Among the many short runs of a property, a random loss is bound to spare some.
  const unchanged = plan.faults.filter(
    (one) => !('ppm' in one) && !mayBeIgnored(one) && ineffectiveFaults?.includes(one.id),
  );
  const idleIds = [...idleFaults, ...unchanged.map(({ id }) => id)];
  const describeIdle = (faults: readonly FaultAction[]): string[] =>
    faults
      .filter(({ id }) => idleIds.includes(id))
      .map((one) => describeFault(one, world.network.profile.style));
  const planned = new Set(plan.faults.map(({ id }) => id));
  return {
    ofOptions: [
      ...idleNamedFaults(plan.faults.slice(listed.length), idleIds),
      ...describeIdle(plan.faults.slice(0, listed.length)),
    ],
    ofMethods: describeIdle(
      world.faultsStarted.filter(({ id }) => !planned.has(id) && !needNoEffect.has(id)),
    ),
  };
}

import type { FailureDetails } from '../../../framework/definitions/judge/result.ts';
import { shortenedText } from '../../../framework/common/value-text.ts';
import { visible } from '../../../framework/report/fold.ts';
import {
  describeCall,
  END,
  LINGER,
  type Call,
  type Session,
} from '../../../scenarios/driven/session.ts';
import { describeNeighbours } from '../../../scenarios/driven/neighbours.ts';
import { failureText } from '../run/node-failure-text.ts';
import { printNow } from '../test-runner/node-test-runner.ts';
import type { ScenarioRun } from '../run/scenario-run.ts';
import type { VitestTask } from '../test-runner/node-vitest.ts';
import { isInFastCheck } from '../run/failure-family.ts';

/** The number of calls that a report lists. */
const MAX_CALLS = 15;

/**
 * The error of a failed `withCluster`. If the body has thrown, that error is the `cause`.
 *
 * The run is saved and explained when the message is first read. fast-check reads only the error of
 * its final counterexample, so the attempts on the way cost no time and leave no files.
 */
export class ClusterFailed extends Error {
  override readonly name: string = 'ClusterFailed';
  /** The failed check. It is `the test passes` if only the body has thrown. */
  readonly check: string;
  /** One sentence that describes the failure. Reading it saves nothing. */
  readonly reason: string;

  /** @param site an error that was created where the test called `withCluster` */
  constructor(result: FailureDetails, report: () => string, site: Error, options?: ErrorOptions) {
    super('', options);
    this.check = result.checkTitle ?? result.check!;
    this.reason = result.reason!;
    const frames = (): string[] => (site.stack ?? '').split('\n').slice(1);
    // V8 would format the original stack before it redefines it, and that reads the message.
    delete this.stack;
    Object.defineProperties(this, {
      message: lazyProperty(report),
      stack: lazyProperty(() => [`${this.name}: ${this.message}`, ...frames()].join('\n')),
    });
  }
}

function lazyProperty(compute: () => string): PropertyDescriptor {
  let value: string | undefined;
  return {
    configurable: true,
    get: () => (value ??= compute()),
    set: (given: string) => void (value = given),
  };
}

/**
 * Saves a failed run, and describes it with the last calls of its test.
 * @param session undefined if the run has failed during its setup
 */
export function clusterReport(
  run: ScenarioRun,
  session: Session | undefined,
  unawaited: readonly Call[],
  options: { readonly name: string; readonly timeline: readonly string[] },
): string {
  const listed = (session?.calls ?? []).filter(
    ({ name, atMs }) =>
      ![END, LINGER, 'client', 'history', 'inspect', 'now'].includes(name) &&
      // The body may have run on, if only a repetition of its run has found the failure.
      (run.plan.invariant === undefined || atMs <= run.result.simMs),
  );
  const lines = listed.slice(-MAX_CALLS).map((call) => {
    const { atMs, result } = call;
    const outcome =
      result === undefined ? ' is pending' : result && ` returns ${shortenedText(result, 60, 0)}`;
    const note = unawaited.includes(call) ? '  (not awaited so far)' : '';
    return `   ${(atMs / 1000).toFixed(3)}   ${describeCall(call)}${outcome}${note}`;
  });
  const which = listed.length > MAX_CALLS ? `last ${MAX_CALLS} of ${listed.length} ` : '';
  const heading = `   The test's ${which}calls:`;
  const neighbours = session && describeNeighbours(session);
  const calls = [
    ...(neighbours === undefined ? [] : [`   ${neighbours}`]),
    ...(lines.length === 0 ? [] : [heading, ...lines]),
  ];
  return failureText(run, { ...options, calls });
}

/** The properties that have announced a failure. */
const announced = new Set<VitestTask | string>();

/**
 * Prints the first failure of a property at once, because fast-check is silent while it shrinks.
 * Prints nothing unless fast-check has called the test's code.
 * @param site an error that was created where the test called `withCluster`
 * @param property the running test, or the source of its body if the runner is unknown
 */
export function announceFailure(
  { check, reason }: ClusterFailed,
  site: Error,
  property: VitestTask | string,
): void {
  if (announced.has(property) || !isInFastCheck(site)) return;
  announced.add(property);
  printNow(
    visible(`a run of the property fails the check "${check}" (before shrinking): ${reason}`),
  );
}

/** The error that each running test adds to its own if it fails. */
const deferred = new WeakMap<VitestTask, ClusterFailed>();

/**
 * Adds an error to a test's report if the test fails. Only the latest one is added, which for a
 * property is that of its smallest counterexample. Returns false if the task takes no hook.
 */
export function reportIfTestFails(task: VitestTask, error: ClusterFailed): boolean {
  if (task.context === undefined) return false;
  const report = (): Promise<void> => {
    const latest = deferred.get(task)!;
    deferred.delete(task);
    return task.result?.state === 'fail' ? Promise.reject(latest) : Promise.resolve();
  };
  try {
    if (!deferred.has(task)) task.context.onTestFinished(report, Infinity);
  } catch {
    // The caller is itself such a hook, which cannot add another.
    return false;
  }
  deferred.set(task, error);
  return true;
}

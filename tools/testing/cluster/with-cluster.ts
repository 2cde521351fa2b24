import { isGuarded } from '../../../sim/guard/guard.ts';
import { isDiskFailure } from '../../../sim/disk/disk-error.ts';
import type { LabInvariant, World } from '../../../sim/index.ts';
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import { rejectUndeclared } from '../../../scenarios/lab2-kv/undeclared.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { TESTER } from '../../../framework/harness/run/scenario-tester.ts';
import type { RecoveryOptions } from '../../../scenarios/driven/neighbours.ts';
import { Replay } from '../../../scenarios/driven/replay.ts';
import { drive, type DrivenScenario, type Stage } from '../../../scenarios/driven/scenario.ts';
import type { Driver } from '../../../scenarios/driven/session.ts';
import type { MapReduceCluster } from '../../../scenarios/lab1-mapreduce/driven.ts';
import type { KvCluster } from '../../../scenarios/lab2-kv/driven.ts';
import type { RaftCluster } from '../../../scenarios/lab3-raft/driven.ts';
import type { KvRaftCluster } from '../../../scenarios/lab4-kvraft/driven.ts';
import type { ShardKvCluster } from '../../../scenarios/lab5-shardkv/driven.ts';
import { addDemands, demandsInTest } from '../run/node-demands.ts';
import { rejectVacuous, reviewPass } from './node-cluster-pass.ts';
import { ClusterBody, RETURNED_FALSE } from './node-cluster-body.ts';
import { allowedInRun, clusterPlan, type ClusterOptions } from './cluster-plan.ts';
import {
  announceFailure,
  ClusterFailed,
  clusterReport,
  reportIfTestFails,
} from './node-cluster-failure.ts';
import { keepPlan, testName } from '../run/node-kept-plan.ts';
import { loadCode } from '../code/node-loader.ts';
import { withProjectCode, type CodeUnderTest } from '../code/node-code-under-test.ts';
import { runInTest } from '../run/node-run-plan.ts';
import { awaitedInTest, Stopped, type InCall } from '../test-runner/node-test-runner.ts';
import { callingTask, type VitestTask } from '../test-runner/node-vitest.ts';
import { warnOnce } from '../test-runner/node-warning.ts';
import { withCommand } from '../run/run-scenario.ts';
import type { ScenarioRun } from '../run/scenario-run.ts';
import { addInvariants } from '../../../framework/definitions/define/add-invariants.ts';
import { withoutAlias } from '../../../framework/definitions/define/lab-alias.ts';
import { WatchedPromise } from '../run/watched-promise.ts';
import type { RaftSettings } from '../../../scenarios/lab3-raft/settings.ts';

/** The cluster of each lab, by the name that {@link withCluster} takes. */
export interface LabClusters {
  mapreduce: MapReduceCluster;
  kv: KvCluster;
  /** Another name for `kv`. */
  kvsrv: KvCluster;
  raft: RaftCluster;
  kvraft: KvRaftCluster;
  shardkv: ShardKvCluster;
}

/** The options that each lab has in addition to {@link ClusterOptions}. */
export interface LabOptions {
  mapreduce: {
    /** The number of reduce tasks. Default: 3. */
    readonly reduces?: number | undefined;
    /**
     * Where map tasks write: one disk per worker, or one for all. No fault with `afterCalls` wipes
     * the shared disk, because no solution could survive that. Default: `local`.
     */
    readonly intermediate?: 'local' | 'shared' | undefined;
    /** The longest CPU time of a map task, in ms. By default, each takes exactly 100 ms. */
    readonly mapMs?: number | undefined;
    /** The longest CPU time to reduce one key, in ms. Default: 0. */
    readonly reduceMs?: number | undefined;
    /** The timeout after which a task is reassigned, in ms. Default: 2000. */
    readonly expiryMs?: number | undefined;
    /** Whether stragglers get backup tasks. Default: true. */
    readonly backups?: boolean | undefined;
  };
  kv: RecoveryOptions & {
    /** The number of clients in `cluster.clients`. Default: 0. */
    readonly clients?: number | undefined;
  };
  kvsrv: LabOptions['kv'];
  raft: RaftSettings &
    RecoveryOptions & {
      /** The longest time that the service takes to apply an entry, in ms. Default: 0. */
      readonly applyMs?: number | undefined;
      /** Whether Raft saves with the lab's persister, or to its own files. Default: `persister`. */
      readonly storage?: 'persister' | 'disk' | undefined;
      /** The number of log entries between two snapshots. Default: no snapshots. */
      readonly snapshotEvery?: number | undefined;
    };
  kvraft: LabOptions['kv'] &
    RaftSettings &
    Pick<LabOptions['raft'], 'storage'> & {
      /** The time for which the reference clerk waits for one server, in ms. Default: 1000. */
      readonly clerkTimeoutMs?: number | undefined;
      /** The size of Raft's state in bytes at which a server takes a snapshot. Default: never. */
      readonly maxRaftState?: number | undefined;
    };
  shardkv: LabOptions['kvraft'] & {
    /**
     * The number of the lab's own controllers, which move shards from the start of the run. At the
     * body's first `join`, `leave` or `config`, they stop, and group 1 becomes the only member
     * again. Default: 0.
     */
    readonly controllers?: number | undefined;
    /** The number of groups that can join. Default: 3. */
    readonly groups?: number | undefined;
    /** The number of shards. Default: 12. */
    readonly shards?: number | undefined;
    /** Whether the service of lab 2 or of lab 4 stores the configurations. Default: `single`. */
    readonly store?: 'single' | 'replicated' | undefined;
  };
}

export type LabName = Exclude<keyof LabClusters, 'kvsrv'>;

/** Loads each lab's scenario without the rest of its pack, which would use up a test's time. */
const LABS: Readonly<Record<LabName, () => Promise<DrivenScenario>>> = {
  mapreduce: async () =>
    (await import('../../../scenarios/lab1-mapreduce/driven.ts')).drivenMapReduce,
  kv: async () => (await import('../../../scenarios/lab2-kv/driven.ts')).drivenKv,
  raft: async () => (await import('../../../scenarios/lab3-raft/driven.ts')).drivenRaft,
  kvraft: async () => (await import('../../../scenarios/lab4-kvraft/driven.ts')).drivenKvRaft,
  shardkv: async () => (await import('../../../scenarios/lab5-shardkv/driven.ts')).drivenShardKv,
};

/**
 * Starts a lab's cluster, runs `body` once in virtual time, and resolves with the body's value. The
 * lab's invariants are checked throughout, and its history at the end. The same options and body
 * always give the same run, so fast-check can generate and shrink their values.
 *
 * The body may use `expect`, `fc.pre` and `Promise.all`. It must await every asynchronous call of
 * the cluster, and must not wait for anything else, such as a real timer.
 * @throws ClusterFailed if the body throws, a check fails or a call never returns
 * @example
 * await withCluster('kvraft', { seed, servers: 3, loss: 0.1 }, async (cluster) => {
 *   const client = cluster.client();
 *   await client.put('k', value, 0);
 *   cluster.crash(await cluster.leader());
 *   expect((await client.get('k')).value).toBe(value);
 * });
 */
export function withCluster<Lab extends keyof LabClusters, T>(
  lab: Lab,
  options: ClusterOptions & LabOptions[Lab],
  body: (cluster: LabClusters[Lab]) => T | Promise<T>,
): Promise<T> {
  const site = new Error('the call of withCluster');
  Error.captureStackTrace(site, withCluster);
  const running = runInCall(
    withoutAlias(String(lab as unknown)) as LabName,
    options,
    body as (cluster: unknown) => T,
    site,
    () => promise.isAwaited,
  );
  const promise: WatchedPromise<T> = new WatchedPromise((resolve) => resolve(running));
  return promise;
}

async function runInCall<T>(
  lab: LabName,
  options: ClusterOptions,
  body: (cluster: unknown) => T,
  site: Error,
  isAwaited: () => boolean,
): Promise<T> {
  if (!Object.hasOwn(LABS, lab)) {
    const labs = Object.keys(LABS).join(', ');
    throw new UsageError(`withCluster: unknown lab "${lab}"; use one of: ${labs}`);
  }
  if (typeof options !== 'object' || options === null || typeof body !== 'function')
    throw new UsageError('withCluster: expected a lab, an object of options and a function');
  if (isGuarded())
    throw new UsageError('withCluster cannot be nested; run one cluster after the other');
  const task = callingTask();
  const started = (task && startedBodies.get(task)) ?? new Set<string>();
  if (task !== undefined) startedBodies.set(task, started);
  const work = (cluster: unknown): T => {
    started.add(String(body));
    return body(cluster);
  };
  return await awaitedInTest('withCluster', options, async ({ call }) => {
    call.isSingleRun = true;
    // fast-check leaves a run behind at its time limit, and so does `Promise.race`. A test may end
    // then, but not if it has ignored the promise, or if it would pass without running this body.
    call.isAbandoned = () => isAwaited() && started.has(String(body));
    try {
      return await runBody(lab, options, work, { call, task, site });
    } catch (error) {
      if (error instanceof ClusterFailed) announceFailure(error, site, task ?? String(body));
      if (task !== undefined && error instanceof ClusterFailed) lastFailures.set(task, error);
      throw (error instanceof Stopped && task && lastFailures.get(task)) || error;
    }
  });
}

/** The latest failure of each test, which is reported if the test times out while it shrinks. */
const lastFailures = new WeakMap<VitestTask, ClusterFailed>();

/** The source of each body that a test has started. A property makes a new function per run. */
const startedBodies = new WeakMap<VitestTask, Set<string>>();

/** Creates the driver of each running world. */
const drivers = new WeakMap<World, (stage: Stage) => Driver>();

/** The scenarios and the known bugs. The runner caches its work by their identity. */
const scenarios = new Map<string, DrivenScenario>();
const bugs = new Map<string, CodeUnderTest>();

async function scenarioOf(lab: LabName): Promise<DrivenScenario> {
  if (!scenarios.has(lab)) {
    scenarios.set(lab, {
      ...(await LABS[lab]()),
      run: (t, stage) => drive(stage, drivers.get(t.world)!(stage)),
    });
  }
  return scenarios.get(lab)!;
}

/** The last scenario with invariants. The runs of a property pass them in a new list each time. */
let lastChecked: DrivenScenario | undefined;

function withOwnInvariants(plain: DrivenScenario, list: readonly LabInvariant[]): DrivenScenario {
  const checked = addInvariants(plain, list);
  if (checked === plain) return plain;
  const known = lastChecked?.name === plain.name ? lastChecked.labInvariants! : [];
  const isSame = known.length === list.length && known.every((one, i) => one === list[i]);
  return isSame ? lastChecked! : (lastChecked = checked);
}

async function codeOf(lab: Scenario, options: ClusterOptions): Promise<CodeUnderTest> {
  const { name } = lab;
  const { bug, implementation, layers } = options;
  if (bug === undefined) return await withProjectCode(lab, { implementation, layers });
  const key = `${name} ${bug}`;
  if (!bugs.has(key)) {
    const { scenario, implementation: buggy } = await loadCode({ scenario: name, bug });
    if (!Object.keys(buggy!.evaluate()).some((layer) => layer in scenario.layers))
      throw new UsageError(`withCluster: the bug ${bug} is in code that this lab does not run`);
    bugs.set(key, { implementation: buggy, code: { specimen: bug } });
  }
  return bugs.get(key)!;
}

async function runBody<T>(
  lab: LabName,
  options: ClusterOptions,
  work: (cluster: unknown) => T,
  { call, task, site }: InCall & { readonly task: VitestTask | undefined; readonly site: Error },
): Promise<T> {
  const plain = await scenarioOf(lab);
  const plan = clusterPlan(plain, options);
  const scenario = withOwnInvariants(plain, options.invariants ?? []);
  const code = {
    ...(await codeOf(scenario, options)),
    call,
    repeat: options.repeat,
    allow: allowedInRun(options),
  };
  let body = undefined as ClusterBody<T> | undefined;
  let repetitions = 0;
  // The runner repeats some runs. The body may have side effects, so those replay its calls.
  const driverOf = ({ session, cluster }: Stage): Driver =>
    body === undefined || (++repetitions === 1 && needsRestart(body))
      ? (body = new ClusterBody(session, () => work(cluster)))
      : new Replay(session, body.session);
  let lastWorld = undefined as World | undefined;
  const run = await runInTest(scenario, plan, code, {
    attach(world) {
      lastWorld = world;
      drivers.set(world, driverOf);
    },
  });
  if (body !== undefined) rejectMisuse(body, lastWorld!);
  warnOfQueue(body?.session.queuedClient, task);
  const { ending, unawaited = [] } = body ?? {};
  if (run.result.verdict === 'pass') {
    const demands = reviewPass(lab, options, run, body!.session);
    const hasThrown = 'error' in ending!;
    if (!hasThrown) rejectVacuous(run.result, demands);
    addDemands(demands, task);
    if (hasThrown) throw ending.error;
    if (body!.cutOff !== undefined) throw new UsageError(body!.cutOff);
    return ending!.value;
  }
  addDemands(demandsInTest(run.result), task);
  const { calls = [], callbacks = [] } = body?.session ?? {};
  const recorded = { ...run.plan, params: { ...run.plan.params, calls, callbacks } };
  const ended = { ...run, plan: recorded };
  const failed = await withCommand(scenario, ended, { ...code, isDriven: true });
  // The command computes the timeline of the report, unless it cannot load the code or the checks.
  const isWanted = failed.plan.invariant !== undefined || failed.result.class === 'liveness';
  const needsTimeline = !failed.isKnownToCommand && isWanted;
  const timeline = needsTimeline ? await timelineOfReplay(scenario, failed, code, driverOf) : [];
  const report = (): string =>
    clusterReport(failed, body?.session, unawaited, { name: testName(task, failed), timeline });
  // After the violation of an invariant, the body's error only says that its cluster has ended.
  const isCause = ending !== undefined && 'error' in ending && run.plan.invariant === undefined;
  const error = new ClusterFailed(run.result, report, site, isCause ? { cause: ending.error } : {});
  if (run.result.reason !== RETURNED_FALSE) throw error;
  // Only the caller knows whether false means a failure. Without a test to ask, save the run now.
  if (task === undefined || !reportIfTestFails(task, error))
    keepPlan(failed.plan, failed.result, testName(task, failed));
  return false as T;
}

/**
 * Returns true if a body's run may have failed only because of a disk error that a node did not
 * await. Such an error ends the node's process, but only in a repetition that finds the node.
 */
function needsRestart({ session }: ClusterBody<unknown>): boolean {
  const { failure, kernel, hasStrayRejection } = session.t.world;
  if (!hasStrayRejection || failure === undefined) return false;
  return failure.rule !== 'stray rejection' || isDiskFailure(kernel.failureCause);
}

/** Says once per test that calls which look concurrent were not. */
function warnOfQueue(client: string | undefined, task: VitestTask | undefined): void {
  if (client === undefined) return;
  warnOnce(
    `withCluster: a call of ${client} waited for an earlier one, so the two did not overlap. Use ` +
      'cluster.client({ concurrent: true }) if your clerk can run several calls at once, or ' +
      '{ concurrent: false } to queue them without this warning',
    `queued calls in ${task?.id}`,
  );
}

/** Repeats a failed run in this process, and returns its timeline. */
async function timelineOfReplay(
  scenario: Scenario,
  failed: ScenarioRun,
  code: CodeUnderTest,
  driverOf: (stage: Stage) => Driver,
): Promise<string[]> {
  const { timelineOf, tracedRunOf } = await import('../run/node-timeline.ts');
  return timelineOf(await tracedRunOf(scenario, failed, code, (w) => drivers.set(w, driverOf)));
}

/** Throws if the run has ended because of the body itself, in a way that no replay would show. */
function rejectMisuse({ misuse, session, ending }: ClusterBody<unknown>, lastWorld: World): void {
  const { failure, kernel, hasStrayRejection } = session.t.world;
  const global = failure?.node === TESTER ? failure.subject?.['global'] : undefined;
  if (global !== undefined) {
    const error = new UsageError(
      `withCluster: the body used ${String(global)}, which differs from run to run. Use ` +
        'cluster.sleep(ms), cluster.now() and values from fast-check',
    );
    const frames = (failure!.stack ?? '').split('\n').slice(1);
    throw Object.assign(error, { stack: [String(error), ...frames].join('\n') });
  }
  if (misuse !== undefined) throw misuse;
  if (ending !== undefined && 'error' in ending && ending.error instanceof TypeError) {
    const [, method = ''] = /\.(\w+) is not a function/.exec(ending.error.message) ?? [];
    if (session.undeclared.has(method)) rejectUndeclared(method);
    const valid = session.unknownMembers.get(method);
    if (valid !== undefined) {
      const text = `withCluster: the cluster has no method "${method}"; use one of: ${valid()}`;
      throw Object.assign(new UsageError(text), { cause: ending.error });
    }
  }
  if (hasStrayRejection && failure?.rule === 'stray rejection' && lastWorld.failure === undefined) {
    const problem = 'a promise of the body was rejected while nothing waited for it; add an await';
    throw new Error(`withCluster: ${problem}`, { cause: kernel.failureCause });
  }
}

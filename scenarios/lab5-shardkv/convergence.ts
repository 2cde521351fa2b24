import type { ShardConfig } from '../../shardkv/index.ts';
import { keysOf, readBack } from '../../framework/authoring/workload/keyed.ts';
import type { ShardCluster } from './cluster.ts';
import type { Changes } from './random-ctrler.ts';
import { isCtrler } from './chaos-plan.ts';

/** Interval between two checks of whether the cluster has converged, in ms. */
const POLL_MS = 50;
/** Number of failed checks after which all keys are read again, which makes the leaders commit. */
const POLLS_PER_READ = 20;

/**
 * Waits for the cluster to converge. All clients and controllers must finish, no configuration
 * change may be pending, each shard must be held only by its owner, and the servers of each group
 * must agree. It also reads every key once more.
 * @param progress its `lacks` field is set to the condition that is not met yet, so that the caller
 *   can report it after a timeout
 */
export async function waitForConvergence(
  cluster: ShardCluster,
  changes: Changes,
  progress: { lacks: string },
): Promise<void> {
  const { t } = cluster;
  progress.lacks = 'clients are not done';
  await t.clientsDone();
  progress.lacks = 'controllers are not done';
  const isStarting = (): boolean =>
    t.plan.clients.filter(isCtrler).some(({ id }) => changes.isStarting(t.world.machine(id)));
  while (!changes.isQuiet || isStarting()) await t.sleep(POLL_MS);
  progress.lacks = 'a change is half-done';
  const config = await settled(cluster);
  changes.judge(config);
  for (let round = 0; ; round++) {
    progress.lacks = 'not all keys are read';
    t.addClient(`asker${round}`, (env) => cluster.askAll(env));
    await readBack(t, keysOf(t.history.lines), (env) => cluster.clerk(env), `reader${round}`);
    for (let poll = 0; poll < POLLS_PER_READ; poll++) {
      const problem =
        misplaced(cluster, config)?.message ??
        leftOver(cluster)?.message ??
        (await differences(cluster));
      if (problem === undefined) return;
      progress.lacks = problem;
      await t.sleep(POLL_MS);
    }
  }
}

/** Lets a new controller finish any pending change, and returns the resulting configuration. */
async function settled(cluster: ShardCluster): Promise<ShardConfig> {
  const configs: ShardConfig[] = [];
  cluster.t.addClient('settler', async (env) => {
    const ctrler = cluster.ctrler(env);
    await ctrler.initController();
    configs.push(await ctrler.query());
  });
  await cluster.t.clientsDone();
  return configs[0]!;
}

/**
 * Describes a shard that its owner does not serve. Returns undefined if there is none, or if no
 * group exposes its shards.
 */
function misplaced({ ownership }: ShardCluster, { shards }: ShardConfig): Misplaced | undefined {
  if (ownership.isBlind) return undefined;
  for (const [shard, gid] of shards.entries()) {
    const owner = ownership.servedBy(shard);
    if (owner === gid) continue;
    const server = owner === undefined ? 'no group' : `group ${owner}`;
    return {
      kind: `shard ${shard} is served by ${owner ?? 'nobody'}, not by ${gid}`,
      subject: { shard },
      message:
        `the current configuration gives shard ${shard} to group ${gid}, ` +
        `but ${server} serves it`,
    };
  }
  return undefined;
}

interface Misplaced {
  readonly kind: string;
  readonly subject: { readonly shard: number };
  readonly message: string;
}

/** Asserts that every shard is served by its owner. Does nothing if no group exposes its shards. */
export function expectServed(cluster: ShardCluster, config: ShardConfig): void {
  const problem = misplaced(cluster, config);
  cluster.t.expect('the group that owns a shard serves it', problem === undefined, () => problem!);
}

/**
 * Describes a shard that has moved but is still stored by its old group. Returns undefined if there
 * is none among the groups that expose their shards.
 */
function leftOver({ ownership, shards }: ShardCluster): LeftOver | undefined {
  for (let shard = 0; shard < shards; shard++) {
    const gid = ownership.frozenAt(shard);
    if (gid === undefined) continue;
    return { shard, message: `shard ${shard} has moved, and group ${gid} keeps it, frozen` };
  }
  return undefined;
}

interface LeftOver {
  readonly shard: number;
  readonly message: string;
}

/** Fails the run if a group still has a frozen copy of a shard. */
export function expectNoLeftOver(cluster: ShardCluster): void {
  const rest = leftOver(cluster);
  cluster.t.expectWithin('moved shards are deleted', rest === undefined, () => ({
    subject: { shard: rest!.shard },
    message: rest!.message,
  }));
}

async function differences({ groups }: ShardCluster): Promise<string | undefined> {
  for (const group of groups.values()) {
    const difference = await group.difference();
    if (difference !== undefined) return difference;
  }
  return undefined;
}

/** The faults, neighbours and controllers that `clustersFor` draws for lab 5. */
import { MAX_VALUE, shardOf } from '../../shardkv/index.ts';
import { withoutGivingUp } from '../../framework/definitions/define/clients.ts';
import type { ClientPlan } from '../../framework/definitions/define/plan.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import {
  asNeighbours,
  isOver,
  NEIGHBOUR_PREFIX,
  orLostLeaders,
  PHASES,
  RECIPE_MS,
  type ClusterRecipe,
  type ClusterSize,
  type RecoveryOptions,
} from '../driven/neighbours.ts';
import { neighbourKeys, PLAIN_NEIGHBOURS } from '../lab2-kv/neighbours.ts';
import type { StorageParams } from '../lab3-raft/chaos/chaos-plan.ts';
import { MAX_RAFT_STATE } from '../lab4-kvraft/chaos/chaos-plan.ts';
import { WORK } from '../lab4-kvraft/neighbours.ts';
import { drawShardChaos, groupNames, isCtrler, STORE_LEADER } from './chaos-plan.ts';
import { STORE_SERVER, type ShardCluster } from './cluster.ts';
import { changeIntent, Changes, runCtrler } from './random-ctrler.ts';
import type { ScriptedCtrler } from './scripted.ts';

const MAX_CTRLERS = 3;
const WITH_LARGE_VALUES = PLAIN_NEIGHBOURS + 1;
const POLL_MS = 50;

/** The number of values of the maximum length from which a shard moves in several pieces. */
const LARGE_VALUES = 2;

type Params = ClusterSize & StorageParams & Record<'servers' | 'groups' | 'shards', number>;

export const shardRecipe: ClusterRecipe<Params> = {
  choices: {
    // Every snapshot copies the large values, so only one run in eight has them.
    neighbours: [...Array.from({ length: 7 }, () => PLAIN_NEIGHBOURS), WITH_LARGE_VALUES],
    recoverAtMs: [RECIPE_MS],
    controllers: [1, 2, MAX_CTRLERS],
    maxRaftState: MAX_RAFT_STATE,
  },
  draw(stream, { servers, groups, shards, storage, neighbours = 0, controllers = 0 }) {
    const chaos = drawShardChaos(stream, {
      ...PHASES,
      ...WORK,
      ...{ servers, groups, storage, keys: neighbourKeys(30) },
      clients: Math.max(neighbours, WITH_LARGE_VALUES),
      ctrlers: Math.max(controllers, MAX_CTRLERS),
    });
    // The neighbours stay busy while shards move, which is when this lab's bugs show.
    const cluster = { groups: groupNames({ groups, servers }), isClerk: () => false };
    const { faults, clients } = asNeighbours(orLostLeaders(stream, chaos, cluster), (selector) =>
      selector === STORE_LEADER ? STORE_SERVER : selector.replace(/.* group (\d+)$/, 'g$1.leader'),
    );
    return {
      faults,
      clients: clients.with(PLAIN_NEIGHBOURS, withLargeValues(clients[PLAIN_NEIGHBOURS]!, shards)),
    };
  },
};

/** Lets a client start by making one shard so large that it moves in several pieces. */
function withLargeValues(client: ClientPlan, shards: number): ClientPlan {
  const keys = Array.from(
    { length: LARGE_VALUES * shards },
    (_, i) => `${NEIGHBOUR_PREFIX}large${i}`,
  );
  const fullest = [...Map.groupBy(keys, (key) => shardOf(key, shards)).values()].find(
    ({ length }) => length >= LARGE_VALUES,
  )!;
  const puts = fullest
    .slice(0, LARGE_VALUES)
    .map((key) => ({ op: 'put', key, value: key.padEnd(MAX_VALUE, '.') }));
  return { ...withoutGivingUp(client), intents: [...puts, ...client.intents] };
}

/** The chaos scenario's controllers, which move shards until a test needs the configuration. */
export class NeighbourCtrlers {
  readonly changes: Changes;
  private readonly cluster: ShardCluster;
  private readonly successor: ScriptedCtrler;
  private handing: Promise<void> | undefined = undefined;
  private haveRetired = false;

  /** @param successor the test's own controller */
  constructor(
    t: Tester<RecoveryOptions, unknown>,
    cluster: ShardCluster,
    successor: ScriptedCtrler,
  ) {
    const changes = (this.changes = new Changes(t));
    this.cluster = cluster;
    this.successor = successor;
    const mustStop = (): boolean => this.handing !== undefined || isOver(t)();
    for (const client of t.plan.clients.filter(isCtrler)) {
      const intents = t.intentsOf(client, changeIntent);
      t.addNode(client.id, async (env) => {
        if (!this.haveRetired) return await runCtrler(env, cluster, intents, changes, mustStop);
        // The recovery of a restarted controller could supersede a change of the test.
        changes.began(env);
        changes.ended(env.id);
      });
    }
  }

  /** Stops the controllers, and gives all shards back to the first group. */
  handOver(): Promise<void> {
    if (!this.cluster.t.plan.clients.some(isCtrler)) return Promise.resolve();
    return (this.handing ??= this.restoreFirstConfig());
  }

  private async restoreFirstConfig(): Promise<void> {
    const { cluster, successor } = this;
    while (!this.changes.isQuiet) await cluster.t.sleep(POLL_MS);
    this.haveRetired = true;
    const first = cluster.firstConfig();
    // A delayed request of a controller that has stopped can still start a competing change.
    for (;;) {
      await successor.recover();
      const { result } = await successor.tryTo(({ num }) => ({ ...first, num: num + 1 }));
      if (result.err === 'OK') return;
      await cluster.t.sleep(POLL_MS);
    }
  }
}

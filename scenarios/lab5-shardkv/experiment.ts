/** The load and the reconfigurations of an experiment on lab 5. */
import type {
  ExperimentSupport,
  NamedChange,
} from '../../framework/definitions/define/experiment-support.ts';
import type { ClientPlan, Intent } from '../../framework/definitions/define/plan.ts';
import { spreadOver } from '../../framework/harness/experiment/load.ts';
import { fleet } from '../../framework/definitions/define/fleet.ts';
import { isReader } from '../../framework/authoring/workload/versioned-kv.ts';
import { shardOf } from '../../shardkv/index.ts';
import type { Random } from '../../sim/index.ts';
import {
  replicatedExperiment,
  serverSettings,
  type StoreParams,
} from '../lab4-kvraft/chaos/chaos-run.ts';
import { clerkTimingOf } from '../lab4-kvraft/clerk-settings.ts';
import { isCtrler, type ChaosParams } from './chaos-plan.ts';
import { FIRST_GID } from './cluster.ts';

type Params = ChaosParams & StoreParams & { readonly shards: number };

/** The mean time between two random changes of a controller, in ms. */
const CHANGE_EVERY_MS = 2000;

/** The time for which a group that has left at random stays away, in ms. */
const AWAY_MS = 100;

/** The controller that lets the groups join at the start, and makes the changes that are named. */
const FIRST_CTRLER = 'ctrl0';

/** Consecutive clients keep to shards that are this far apart, so that their groups differ. */
const SHARD_STRIDE = 5;

/** Starts with all groups, and keeps shards moving, with the same nodes for every seed. */
export const shardExperiment: ExperimentSupport<Params> = {
  ...replicatedExperiment,
  paramsFor: (timeMs, params) => ({
    ...replicatedExperiment.paramsFor!(timeMs, params),
    keys: params.keys,
    ctrlers: 2,
    store: 'single',
  }),
  settings: (t) => ({
    groups: t.params.groups,
    ...serverSettings(t),
    ...clerkTimingOf(t),
  }),
  counters: ['reconfigurations'],
  adaptClient(client, timeMs, params, random) {
    if (!isCtrler(client)) {
      const adapted = replicatedExperiment.adaptClient!(client, timeMs, params, random);
      return withOwnShard(adapted, params, random);
    }
    const count = Math.ceil(timeMs / CHANGE_EVERY_MS);
    const changes = Array.from({ length: count }, () => drawChange(random, params));
    const first = client.id === FIRST_CTRLER ? setUp(gidsOf(params)) : [];
    return {
      ...client,
      intents: [...first, ...spreadOver(timeMs, changes, random).flatMap(withReturn)],
    };
  },
  reconfigure(clients, changes, params, reject) {
    const intents = namedChanges(changes, gidsOf(params), reject);
    return [
      ...clients.filter((one) => !isCtrler(one)),
      { id: FIRST_CTRLER, settings: {}, intents },
    ];
  },
};

function gidsOf({ groups }: Params): number[] {
  return Array.from({ length: groups }, (_, i) => FIRST_GID + i);
}

/** Returns the changes that turn the first configuration into one with these groups. */
function setUp(members: readonly number[]): Intent[] {
  const joins = members.filter((gid) => gid !== FIRST_GID).map((gid) => ({ op: 'join', gid }));
  const leaves = members.includes(FIRST_GID) ? [] : [{ op: 'leave', gid: FIRST_GID }];
  return [...joins, ...leaves].map((change) => ({ ...change, isSetUp: true }));
}

/** Draws the departure of a group, or the move of one shard. */
function drawChange(random: Random, { groups }: Params): Intent {
  const [gid, shard] = [random.between(1, groups), random.below(1000)];
  return random.chance(1, 2) ? { op: 'move', gid, shard } : { op: 'toggle', gid, thinkMs: AWAY_MS };
}

/** Lets a group join again soon after it has left, so that a fault rarely finds it unused. */
function withReturn(change: Intent): Intent[] {
  return change.op === 'toggle' ? [change, { op: 'join', gid: change['gid']! }] : [change];
}

/** A group is a member from the start, unless its first change is a later join. */
function namedChanges(
  all: readonly NamedChange[],
  gids: readonly number[],
  reject: (change: NamedChange, problem: string) => never,
): Intent[] {
  const isAtStart = ({ kind, group, atMs }: NamedChange): boolean =>
    kind === 'join' && atMs === 0 && gids.some((gid) => group === `g${gid}`);
  const changes = all.filter((change) => !isAtStart(change));
  const joinsLater = (gid: number): boolean =>
    changes.find(({ group }) => group === `g${gid}`)?.kind === 'join';
  const initial = gids.filter((gid) => !joinsLater(gid));
  const members = new Set(initial);
  const intents = changes.map((change) => {
    const { kind, group, atMs } = change;
    const gid =
      gids.find((one) => group === `g${one}`) ??
      reject(change, `unknown group; choose from g1 to g${gids.length}, or use --set groups=N`);
    if (members.size === 0) reject(change, 'one group must be a member from the start');
    if (members.has(gid) === (kind === 'join'))
      reject(change, `${group} has already ${kind === 'join' ? 'joined' : 'left'} by then`);
    if (!members.delete(gid)) members.add(gid);
    if (members.size === 0) reject(change, 'the last group cannot leave');
    return { op: kind, gid, atMs };
  });
  return [...setUp(initial), ...intents];
}

/**
 * Confines every second client to the keys of one shard, so that not all clients block on a group
 * that is down. The client that only reads follows `c0`, so that it can miss that client's writes.
 */
function withOwnShard(client: ClientPlan, params: Params, random: Random): ClientPlan {
  const index = isReader(client, params) ? 0 : Number(client.id.slice(1));
  if (index % 2 !== 0 || params.clients <= 2) return client;
  const byShard = Map.groupBy(fleet('k', params.keys), (key) => shardOf(key, params.shards));
  const shards = [...byShard.keys()].toSorted((a, b) => a - b);
  const wanted = ((index / 2) * SHARD_STRIDE) % params.shards;
  const keys = byShard.get(shards.find((shard) => shard >= wanted) ?? shards[0]!)!;
  return { ...client, intents: client.intents.map((one) => ({ ...one, key: random.pick(keys) })) };
}

/**
 * Draws runs in which servers restart at the moment at which their leader is lost. A restart alone
 * is mostly harmless, because the leader's next heartbeat repeats what the server has forgotten,
 * and faults that are drawn independently rarely coincide so closely.
 */
import { withOnlyGets } from '../framework/authoring/workload/versioned-kv.ts';
import { chaosWindow } from '../framework/definitions/define/chaos.ts';
import { LEAD_MS } from '../framework/definitions/define/follow-faults.ts';
import type { Phases } from '../framework/definitions/define/phases.ts';
import type { ClientPlan, Decisions, Intent } from '../framework/definitions/define/plan.ts';
import type { DrawStream } from '../framework/definitions/define/scenario.ts';
import { markDrawn } from '../sim/faults/draw/drawn.ts';
import type { FaultAction, NodeTarget, Random } from '../sim/index.ts';

/** Describes a cluster that runs Raft. */
export interface LedCluster {
  /** The names of the Raft groups, such as `g1`. Default: all servers form one group. */
  readonly groups?: readonly string[] | undefined;
  /** Returns true for a client that gets and puts over the network. */
  isClerk(client: ClientPlan): boolean;
}

/** The loss of one leader. */
interface Outage {
  readonly id: string;
  readonly group: string | undefined;
  readonly atMs: number;
  readonly untilMs: number;
  /**
   * If set, one follower is cut off and paused from this time until the outage starts. Its election
   * timer then fires while the other servers have only just restarted.
   */
  readonly sleepsFromMs: number | undefined;
}

/** The shortest time for which a server is down. */
const QUICK_MS = 1;

/** The time after the start of an outage for which the clerks are busy, and their operations. */
const BURST_MS = 400;
const BURST_OPERATIONS = 10;

/** Replaces the faults of a plan with a series of lost leaders, and makes its clerks busy then. */
export function withLostLeaders(
  stream: DrawStream,
  phases: Phases,
  { clients = [] }: Partial<Decisions>,
  cluster: LedCluster,
): Pick<Decisions, 'faults' | 'clients'> {
  const outages = drawOutages(stream('lost leaders'), phases, cluster);
  // A clerk that writes blocks at a deposed leader, so only one that reads can get a stale value.
  const [reader, ...writers] = clients.filter((client) => cluster.isClerk(client));
  const faults = outages.flatMap((outage) => [
    ...drawServerFaults(stream(`faults/${outage.id}`), outage),
    ...writers.flatMap(({ id }) => drawDetour(stream(`faults/${outage.id}/${id}`), outage, id)),
  ]);
  const keys = (reader?.intents ?? []).map((intent) => intent['key']!);
  const timed = clients.map((client) => {
    if (!cluster.isClerk(client)) return client;
    const busy = busyAt(stream(`lost leaders/${client.id}`), phases, outages, client, keys);
    return client === reader && writers.length > 0 ? withOnlyGets(busy) : busy;
  });
  return { faults: markDrawn(faults), clients: timed };
}

/** Draws outages in quick succession, so that they often hit a leader that is still new. */
function drawOutages(random: Random, phases: Phases, { groups }: LedCluster): Outage[] {
  const { fromMs, untilMs: endMs } = chaosWindow(phases);
  const outages: Outage[] = [];
  for (let lastMs = fromMs; ;) {
    const nextMs = lastMs + random.between(100, 700);
    // A follower must be away for longer than an election timeout.
    const awayMs = random.chance(1, 2) ? random.between(600, 1200) : 0;
    const atMs = nextMs + awayMs;
    if (atMs >= endMs) return outages;
    outages.push({
      id: `lost leader ${outages.length}`,
      group: groups && random.pick(groups),
      atMs,
      untilMs: atMs + random.between(200, 1500),
      sleepsFromMs: awayMs > 0 ? nextMs : undefined,
    });
    lastMs = atMs;
  }
}

function roleIn({ group }: Outage, role: string): NodeTarget {
  return { select: group === undefined ? role : `${group}.${role}` };
}

/** Draws the restarts of an outage, and whether its leader is cut off or down. */
function drawServerFaults(random: Random, outage: Outage): FaultAction[] {
  const { id, group = 'all', atMs, untilMs, sleepsFromMs } = outage;
  const leader = roleIn(outage, 'leader');
  const cut: FaultAction = { id, kind: 'cut', between: [leader, { select: group }], atMs, untilMs };
  const restart = (role: string, downMs: number): FaultAction => {
    const node = roleIn(outage, role);
    return { id: `${id} restart`, kind: 'crash', node, atMs, untilMs: atMs + downMs };
  };
  // A minority consists of healthy followers, and so forms a majority with the one that wakes.
  if (sleepsFromMs !== undefined)
    return [...sleepOf(outage, sleepsFromMs), restart('minority', QUICK_MS), cut];
  const downMs = random.chance(3, 4) ? QUICK_MS : random.between(QUICK_MS, 1000);
  return [
    restart(random.pick(['followers', 'followers', 'minority']), downMs),
    random.chance(1, 2) ? cut : { id, kind: 'crash', node: leader, atMs, untilMs },
  ];
}

/** Returns the faults that keep a follower away until the quickest restart is over. */
function sleepOf(outage: Outage, atMs: number): FaultAction[] {
  const { id } = outage;
  const node = roleIn(outage, 'follower');
  const wakesMs = outage.atMs + 2 * QUICK_MS;
  // The cut starts last, because the role then moves to a follower that is not cut off.
  return [
    { id: `${id} pause`, kind: 'pause', node, atMs, untilMs: wakesMs },
    { id: `${id} cut`, kind: 'cut', between: [node], atMs: atMs + 1, untilMs: wakesMs - 1 },
  ];
}

/** Mostly makes a clerk's requests to the lost leader fail, so that it soon tries the successor. */
function drawDetour(random: Random, outage: Outage, from: string): FaultAction[] {
  const { id, atMs, untilMs } = outage;
  const to = roleIn(outage, 'leader');
  if (random.chance(1, 4)) return [];
  return [{ id: `${id} for ${from}`, kind: 'loss', from, to, ppm: 1_000_000, atMs, untilMs }];
}

/**
 * Moves a clerk's operations to the warm-up and the outages, and drops the rest. Nothing is written
 * while a follower is away, because its log would otherwise be too old to win an election.
 * @param keys the key for which all clerks contend in each outage
 */
function busyAt(
  random: Random,
  { warmUpMs }: Phases,
  outages: readonly Outage[],
  client: ClientPlan,
  keys: readonly Intent[string][],
): ClientPlan {
  const bursts = outages.flatMap(({ atMs, sleepsFromMs }, i) =>
    [
      // This operation is often in flight, or has just been acknowledged, when the outage starts.
      ...(sleepsFromMs === undefined ? [atMs - random.between(0, LEAD_MS)] : []),
      ...Array.from({ length: BURST_OPERATIONS }, () => atMs + random.below(BURST_MS)),
    ].map((startMs) => ({ atMs: startMs, key: keys[i % keys.length]! })),
  );
  const moves = [{ atMs: random.between(0, warmUpMs) }, ...bursts].toSorted(
    (a, b) => a.atMs - b.atMs,
  );
  const intents = client.intents.slice(0, moves.length);
  return { ...client, intents: intents.map((intent, i) => ({ ...intent, ...moves[i] })) };
}

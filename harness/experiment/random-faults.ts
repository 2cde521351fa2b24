/** Draws crashes and partitions that repeat throughout a window, at a constant density. */
import type { FaultAction, Random } from '../../sim/index.ts';
import { partitionOf, type Timed, type Topology } from './topology.ts';

/** The longest fault and the longest pause between two faults. Raft can elect a leader in each. */
const PACE_MS = 2000;

/** A quick restart takes at most this long, so that other nodes rarely notice the crash. */
const QUICK_RESTART_MS = 20;

/** Faults in a run of unknown length start at this pace, and continue until this time. */
const OPEN_ENDED = { firstPaceMs: 20, untilMs: 600_000 };

/** Draws crashes of one or several servers. Returns none if no server may crash. */
export function drawCrashes(random: Random, topology: Topology, window: Timed): FaultAction[] {
  const { recoveryMs, neverCrash } = topology;
  const servers = topology.servers.filter((id) => !neverCrash.includes(id));
  if (servers.length === 0) return [];
  return drawEpisodes(random, window, recoveryMs).map(({ id, atMs, untilMs }) => {
    const isSingle = random.chance(1, 2) || recoveryMs !== undefined;
    const node = drawSubset(random, servers, isSingle ? 1 : servers.length);
    const quickMs = Math.min(untilMs, atMs + random.between(1, QUICK_RESTART_MS));
    return { id, kind: 'crash', node, atMs, untilMs: random.chance(1, 3) ? quickMs : untilMs };
  });
}

/** Draws partitions of up to half of the servers. Returns none if there is nothing to separate. */
export function drawPartitions(random: Random, topology: Topology, window: Timed): FaultAction[] {
  const { servers, recoveryMs } = topology;
  if (servers.length === 0) return [];
  return drawEpisodes(random, window, recoveryMs).flatMap((episode) => {
    const inside = drawSubset(random, servers, Math.ceil(servers.length / 2));
    return partitionOf(inside, topology, episode) ?? [];
  });
}

function drawSubset(random: Random, nodes: readonly string[], maxSize: number): string[] {
  const chosen = random.shuffle(nodes).slice(0, random.between(1, maxSize));
  return nodes.filter((id) => chosen.includes(id));
}

/** Draws at least one interval within a window. The intervals are at least `gapMs` apart. */
function drawEpisodes(
  random: Random,
  { id, atMs: fromMs, untilMs }: Timed,
  gapMs: number = 0,
): (Timed & { readonly untilMs: number })[] {
  const endMs = untilMs ?? fromMs + OPEN_ENDED.untilMs;
  const episodes = [];
  for (let nowMs = fromMs; ;) {
    // A short run needs a faster pace to get several faults.
    const fittingMs =
      untilMs === undefined ? OPEN_ENDED.firstPaceMs + nowMs - fromMs : (untilMs - fromMs) / 4;
    const paceMs = Math.min(PACE_MS, Math.ceil(fittingMs));
    const atMs = nowMs + random.below(paceMs);
    if (atMs >= endMs) return episodes;
    nowMs = Math.min(endMs, atMs + random.between(1, paceMs));
    episodes.push({ id, atMs, untilMs: nowMs });
    nowMs += gapMs;
  }
}

/** Draws crashes, partitions and pauses that repeat throughout a window, at a constant density. */
import type { FaultAction, Random } from '../../../../sim/index.ts';
import {
  faultOnNodes,
  faultOnSelected,
  spareSelector,
  type NodeFaultKind,
  type Timed,
} from './selectors.ts';
import { otherSide, type Topology } from '../topology.ts';

/** The longest fault and the longest gap between two faults. Raft can elect a leader in each. */
const PACE_MS = 2000;

/** A quick restart takes at most this long, so that other nodes rarely notice the crash. */
const QUICK_RESTART_MS = 20;

/** Faults in a run of unknown length start at this pace, and continue until this time. */
const OPEN_ENDED = { firstPaceMs: 20, untilMs: 600_000 };

type Episode = Timed & { readonly untilMs: number };

/** The time in which random faults occur. */
export interface RandomWindow extends Timed {
  /** The times at which other faults take nodes away, whatever random ones have already taken. */
  readonly otherStartsMs: readonly number[];
  /** True if the last fault lasts until `untilMs`, so that the service has to work during it. */
  readonly endsInFault: boolean;
}

/**
 * Draws faults of one or several servers. If the cluster declares what it tolerates, each fault
 * takes only those of its drawn servers that the service can spare when it starts.
 * @returns undefined if no server can have this kind of fault
 */
export function drawRandomFaults(
  kind: NodeFaultKind,
  random: Random,
  topology: Topology,
  window: RandomWindow,
): FaultAction[] | undefined {
  const { neverCrash, cannotRestart, tolerance, recoveryMs = tolerance?.recoveryMs } = topology;
  const servers = topology.servers.filter((id) =>
    kind === 'crash'
      ? !neverCrash.includes(id) && !cannotRestart.includes(id)
      : kind === 'pause' || otherSide([id], topology).length > 0,
  );
  if (servers.length === 0) return undefined;
  const isDurable = recoveryMs === undefined;
  const maxSize = kind === 'crash' ? servers.length : Math.ceil(servers.length / 2);
  return drawEpisodes(random, window, recoveryMs).map((episode) => {
    const size = random.chance(1, 2) || !isDurable ? 1 : random.between(1, maxSize);
    const drawn = random.shuffle(servers).slice(0, size);
    const nodes = servers.filter((id) => drawn.includes(id));
    const quickMs = Math.min(episode.untilMs, episode.atMs + random.between(1, QUICK_RESTART_MS));
    const isFinal = window.endsInFault && episode.untilMs === window.untilMs;
    const isQuick = random.chance(1, 3) && kind === 'crash' && !isFinal;
    const timed = isQuick ? { ...episode, untilMs: quickMs } : episode;
    const { nodes: brief = [], maxMs = 0 } = topology.briefLosses ?? {};
    if (!isFinal && drawn.some((id) => brief.includes(id))) {
      const untilMs = Math.min(timed.untilMs, timed.atMs + maxMs);
      return faultOnNodes(kind, nodes, topology, { ...timed, untilMs });
    }
    // Servers that keep their state on disk survive a restart, even if all restart at once.
    if (tolerance !== undefined && !(isQuick && isDurable))
      return faultOnSelected(kind, spareSelector(kind, drawn), timed);
    return faultOnNodes(kind, nodes, topology, timed);
  });
}

/** Draws intervals that end `gapMs` or more before the next one, or another fault, starts. */
function drawEpisodes(random: Random, window: RandomWindow, gapMs: number = 0): Episode[] {
  const { id, atMs: fromMs, untilMs, otherStartsMs, endsInFault } = window;
  const endMs = untilMs ?? fromMs + OPEN_ENDED.untilMs;
  const episodes: Episode[] = [];
  for (let nowMs = fromMs; ;) {
    // A short run needs a faster pace to get several faults.
    const fittingMs =
      untilMs === undefined ? OPEN_ENDED.firstPaceMs + nowMs - fromMs : (untilMs - fromMs) / 4;
    const paceMs = Math.min(PACE_MS, Math.ceil(fittingMs));
    const atMs = nowMs + random.below(paceMs);
    if (atMs >= endMs) break;
    nowMs = Math.min(endMs, atMs + random.between(1, paceMs));
    episodes.push({ id, atMs, untilMs: nowMs });
    nowMs += gapMs;
  }
  if (endsInFault) episodes.push({ ...episodes.pop()!, untilMs: endMs });
  return episodes.flatMap((episode) => {
    const nextMs = Math.min(...otherStartsMs.filter((ms) => ms >= episode.atMs));
    const lastMs = Math.min(episode.untilMs, nextMs - gapMs - 1);
    return lastMs > episode.atMs ? { ...episode, untilMs: lastMs } : [];
  });
}

/** Decides whether a service must work under the faults of the moment, and describes them. */
import type { FaultAction, NetworkProfile, World } from '../../../sim/index.ts';
import type { Tolerance } from '../define/cluster.ts';
import { sum } from '../sum.ts';
import { hasTargets, lingeringFaults, survivorsOf, type Survivors } from './survivors.ts';
import type { Topology } from './topology.ts';

/** The state of a cluster between two changes of its faults. */
export interface Condition {
  readonly survivors: Survivors;
  readonly isTolerated: boolean;
  /** Says what was wrong, as in `s4 was down`. It is empty if no fault is in force. */
  readonly text: string;
}

const MILLION = 1_000_000;

/** With more lost nodes than this, a description only counts them. */
const MAX_NAMED_NODES = 6;

/** Returns the present condition of a cluster. */
export function conditionOf(world: World, topology: Topology, tolerance: Tolerance): Condition {
  const active = world.activeFaults.filter(hasTargets);
  const present = survivorsOf(active, topology);
  const survivors = survivorsOf(lingeringFaults(world, topology), topology);
  const network = networkFaults(active, world.network.profile, tolerance);
  const unknown = active.find((fault) => !isUnderstood(fault, topology));
  const excuse =
    (unknown && `the fault "${unknown.id}" was in force`) ??
    network.find(({ isTolerated }) => !isTolerated)?.text ??
    lossExcuse(present, topology);
  if (excuse !== undefined) return { survivors, isTolerated: false, text: excuse };
  const text = [...lossTexts(present), ...network.map((one) => one.text)].join(' and ');
  if (survivors.excused !== undefined) return { survivors, isTolerated: true, text };
  const tooSoon = `${text}, less than ${tolerance.recoveryMs} ms after an earlier fault`;
  return { survivors, isTolerated: false, text: text === '' ? '' : tooSoon };
}

/** Returns true for the faults whose effect a declared tolerance covers. */
function isUnderstood(fault: FaultAction, { fragile }: Topology): boolean {
  switch (fault.kind) {
    case 'crash':
      return fault.wipe !== true;
    case 'crash-point':
      return fragile.length === 0;
    case 'partition':
      return fault.flapMs === undefined;
    case 'cut':
      return (fault.flapMs ?? fault.types ?? fault.from ?? fault.to) === undefined;
    case 'loss':
      return (fault.burstPpm ?? 0) === 0;
    default:
      // The other kinds that do no harm only change the order in which tasks run.
      return ['delay', 'buggify', 'late-wakes', 'priorities'].includes(fault.kind);
  }
}

function networkFaults(
  faults: readonly FaultAction[],
  profile: NetworkProfile,
  { maxLossPpm, maxRoundTripMs }: Tolerance,
): Pick<Condition, 'isTolerated' | 'text'>[] {
  const lossPpm = faults
    .flatMap((fault) => (fault.kind === 'loss' ? fault.ppm : []))
    .reduce(
      (total, ppm) => total + ppm - Math.round((total * ppm) / MILLION),
      Math.max(profile.requestLossPpm, profile.replyLossPpm),
    );
  const delayMs =
    profile.requestDelayMs[1] +
    2 * sum(faults, (fault) => (fault.kind === 'delay' ? fault.extraMs[1] : 0));
  const measure = (value: number, max: number, text: string, maxText: string) => {
    const excess = value > max && max > 0 ? ` (progress is due up to ${maxText})` : '';
    return value === 0 ? [] : [{ isTolerated: value <= max, text: text + excess }];
  };
  const [lost, maxLost] = [lossPpm, maxLossPpm].map((ppm) => `${ppm / 10_000}%`);
  const delayed = `round trips were delayed by up to ${delayMs} ms`;
  return [
    ...measure(lossPpm, maxLossPpm, `${lost} of the messages were lost`, maxLost!),
    ...measure(delayMs, maxRoundTripMs, delayed, `${maxRoundTripMs} ms`),
    ...measure(profile.longReplyPpm, 0, 'replies were seconds late', ''),
  ];
}

/** Returns why the service need not work without some nodes, or undefined if it must. */
function lossExcuse(survivors: Survivors, topology: Topology): string | undefined {
  const { excused, isClearCut, down, cutOff } = survivors;
  const { clients, groups, servers } = topology;
  if (!isClearCut) return 'the network was partially partitioned';
  if (excused !== undefined) {
    const hasClient = clients.length === 0 || clients.some((id) => !excused.includes(id));
    return hasClient ? undefined : 'no client could reach the service';
  }
  const named = Object.entries(groups).map(([name, nodes]) => [` of ${name}`, nodes] as const);
  for (const [suffix, nodes] of named.length > 1
    ? named
    : [['', named[0]?.[1] ?? servers] as const]) {
    const [crashed, away] = [down, cutOff].map((lost) => nodes.filter((id) => lost.includes(id)));
    const count = crashed!.length + away!.length;
    if (count < 2 || 2 * count < nodes.length) continue;
    const how = [crashed!.length > 0 && 'down', away!.length > 0 && 'cut off'].filter(Boolean);
    return `${count} of ${nodes.length} servers${suffix} were ${how.join(' or ')}`;
  }
  return lossTexts(survivors).join(' and ');
}

function lossTexts({ down, cutOff }: Survivors): string[] {
  return Object.entries({ down, 'cut off': cutOff }).flatMap(([state, nodes]) => {
    const who = nodes.length > MAX_NAMED_NODES ? `${nodes.length} nodes` : nodes.join(', ');
    return nodes.length === 0 ? [] : `${who} ${nodes.length === 1 ? 'was' : 'were'} ${state}`;
  });
}

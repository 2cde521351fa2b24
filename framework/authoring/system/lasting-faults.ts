/** Draws the search's lasting conditions for a system, within what the system declares. */
import { withinBudget, type FaultAction, type Kinds, type Random } from '../../../sim/index.ts';
import { replicatedKinds, type ChaosPlan } from '../../definitions/define/chaos.ts';
import {
  addConditions,
  MAX_CONDITIONS,
  type ConditionKind,
} from '../../harness/search/conditions.ts';
import { serversOf, type FaultTargets, slowerThan } from './standard-faults.ts';

/** The largest offset that `chaos` gives a clock, in ms. */
const MAX_CLOCK_MS = 500;

/** The kinds of `chaos` that each setting of the search stands for. */
const CHAOS_KINDS: Readonly<Record<ConditionKind, readonly (keyof Kinds)[]>> = {
  crash: ['crash'],
  pause: ['pause'],
  partition: ['one-way', 'halves'],
  loss: ['loss'],
  delay: ['delay'],
  duplicate: ['duplicate'],
  clock: ['clock'],
  drift: ['clock'],
  slow: ['slow', 'disk-slow'],
  disk: ['disk-error', 'disk-full'],
  corruption: ['bit-rot', 'misdirected-write', 'stale-read'],
  buggify: ['buggify'],
  halfOpen: [],
  reset: [],
  terminate: [],
  damage: [],
};

/** The kinds of fault that have another name in `chaos`. */
const CHAOS_NAMES: Partial<Record<FaultAction['kind'], keyof Kinds>> = {
  cut: 'one-way',
  partition: 'halves',
  priorities: 'delay',
};

/** Returns true if a system whose `chaos` scenario has these kinds tolerates a fault's kind. */
export function isAmongKinds({ kind }: Pick<FaultAction, 'kind'>, kinds: Kinds): boolean {
  return (kinds[CHAOS_NAMES[kind] ?? (kind as keyof Kinds)] ?? 0) > 0;
}

/**
 * Draws conditions that last from the start of the faults until `untilMs`. They have only the kinds
 * that the system's `chaos` scenario has, and stay within its budget. In half of the runs, one
 * server's messages also take longer than one of the system's timeouts.
 */
export function drawLastingFaults(
  random: Random,
  targets: FaultTargets,
  { kinds = replicatedKinds, budget }: Partial<ChaosPlan>,
  untilMs: number,
): FaultAction[] {
  const { clients, roles, fromMs } = targets;
  const servers = serversOf(targets);
  const durable = roles.flatMap(({ nodes, crashes }) => (crashes === 'any' ? nodes : []));
  const lengthMs = Math.max(1, untilMs - fromMs);
  const isDeclared = (name: string): boolean => (kinds[name as keyof Kinds] ?? 0) > 0;
  const faults: FaultAction[] = [];
  addConditions(
    {
      random,
      servers,
      clients,
      lengthMs,
      limitMs: lengthMs,
      timeoutMs: Math.min(lengthMs, random.pick(targets.timeoutsMs)),
      maxClockMs: MAX_CLOCK_MS,
      types: [],
      diskUsers: servers,
      programs: [],
      canLimp: isDeclared('limp'),
      connectionsOf: () => [],
      targetsOf(kind) {
        if (!CHAOS_KINDS[kind].some(isDeclared)) return [];
        return kind === 'crash' ? durable : [...servers, ...clients];
      },
      add(fault, ms) {
        if (!isAmongKinds(fault, kinds)) return undefined;
        const times = { atMs: fromMs, untilMs: fromMs + Math.min(ms, lengthMs) };
        faults.push({ ...fault, id: `condition${faults.length}`, ...times });
        return faults.at(-1);
      },
    },
    random.between(2, MAX_CONDITIONS),
  );
  if (isDeclared('delay') && random.chance(1, 2)) {
    const delay = slowerThan(random, random.pick(targets.timeoutsMs));
    faults.push({ id: 'slow server', ...delay, from: random.pick(servers), atMs: fromMs, untilMs });
  }
  return budget === undefined ? faults : withinBudget(faults, budget);
}

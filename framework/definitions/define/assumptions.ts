/** Describes a system's assumptions, and compares a plan's crashes with those that it tolerates. */
import { hasTrait } from '../../../sim/faults/facts.ts';
import type { FaultAction } from '../../../sim/index.ts';

/** The crashes that a system is not designed to survive. */
export interface CrashLimits {
  /** The nodes that must never crash. */
  readonly never: readonly string[];
  /** The nodes whose state is in memory, so that their crashes must be `recoveryMs` apart. */
  readonly fragile: readonly string[];
  readonly recoveryMs: number;
  readonly clientsRestart: boolean;
}

/**
 * The checks that depend on an assumption, and that correct code may therefore fail in a run that
 * breaks it. A field is true for all checks of its kind, or lists their names. Default: none.
 */
export interface AssumptionScope {
  /** The checks of liveness and performance. */
  readonly progress?: true | readonly string[] | undefined;
  /** The checks of safety. True also covers a thrown error, which a damaged state can cause. */
  readonly safety?: true | readonly string[] | undefined;
}

/** An assumption of a system that a plan breaks. */
export interface BrokenAssumption {
  /** Identifies the assumption, whichever nodes and times break it. */
  readonly id: string;
  readonly message: string;
  /** True if breaking it does no lasting damage, so that the system must still recover. */
  readonly endsWithFaults?: boolean;
  /** The checks that depend on the assumption. Default: all. */
  readonly protects?: AssumptionScope | undefined;
}

/** Returns true if a fault makes a node lose its memory. */
export function isCrash(
  fault: FaultAction,
): fault is Extract<FaultAction, { kind: 'crash' | 'crash-point' | 'terminate' }> {
  return hasTrait(fault.kind, 'crashes');
}

/**
 * Returns the assumptions that these faults break. A crash whose target is still a selector counts
 * as a crash of a `one-at-a-time` role, if the system has one.
 */
export function assumptionsBrokenBy(
  faults: readonly FaultAction[],
  { never, fragile, recoveryMs, clientsRestart }: CrashLimits,
  clients: readonly string[],
): BrokenAssumption[] {
  const crashes = faults.flatMap((fault) => {
    if (!isCrash(fault)) return [];
    const restarts = fault.kind === 'crash-point' || fault.untilMs !== undefined;
    // Of the nodes that a crash point names, only one crashes.
    const nodes = [fault.node].flat().slice(0, fault.kind === 'crash-point' ? 1 : undefined);
    return nodes.map((node) => ({ node, atMs: fault.atMs, restarts }));
  });
  const crashOf = (id: string): (typeof crashes)[number] | undefined =>
    crashes.find(({ node }) => node === id);
  const times = crashes
    .filter(({ node }) => (typeof node === 'string' ? fragile.includes(node) : fragile.length > 0))
    .map(({ atMs }) => atMs)
    .toSorted((a, b) => a - b);
  const areTooClose = times.some((atMs, i) => i > 0 && atMs - times[i - 1]! < recoveryMs);
  const restarted = clients.filter((id) => !clientsRestart && crashOf(id)?.restarts === true);
  return [
    ...never.filter(crashOf).map((id) => ({ id, message: `${id} never crashes` })),
    ...(areTooClose
      ? [{ id: 'spacing', message: `crashes of ${fragile.join(', ')} are ${recoveryMs} ms apart` }]
      : []),
    ...(restarted.length > 0 ? [{ id: 'clients', message: 'a client does not restart' }] : []),
  ];
}

/**
 * Returns the assumption that these faults break if a fragile node crashes during another fault, or
 * before the system has recovered from it. Such a fault need not harm the system, so ask this only
 * about a run that has lost its state.
 */
export function brokenBySecondFailure(
  faults: readonly FaultAction[],
  { fragile, recoveryMs }: Pick<CrashLimits, 'fragile' | 'recoveryMs'>,
): BrokenAssumption[] {
  const crashes = faults
    .filter(isCrash)
    .filter(({ node }) =>
      [node].flat().some((id) => typeof id !== 'string' || fragile.includes(id)),
    );
  const isSecond = (crash: FaultAction): boolean => {
    const latestMs = crash.kind === 'crash-point' ? (crash.untilMs ?? Infinity) : crash.atMs;
    return faults.some(
      (first) =>
        first !== crash &&
        canCauseTimeout(first) &&
        first.atMs <= latestMs &&
        crash.atMs < (first.untilMs ?? Infinity) + recoveryMs,
    );
  };
  const message =
    'no server crashes while an earlier failure has left it with the only copy of the state';
  return crashes.some(isSecond) ? [{ id: 'last copy', message }] : [];
}

function canCauseTimeout(fault: FaultAction): boolean {
  if (fault.kind === 'clock') return Boolean(fault.driftPpm) || Boolean(fault.skipMs);
  return fault.kind !== 'duplicate';
}

/**
 * Decides which plans a protocol has to survive. The search, shrinking and the plans near a
 * regression all ask here, so none of them reports a failure that the user has ruled out.
 */
import {
  withinBudget,
  type FaultAction,
  type FaultBudget,
  type MessageOverride,
  type Messages,
  type NetworkProfile,
  type NodeTarget,
} from '../../../sim/index.ts';
import { assumptionsBrokenBy, isCrash, type CrashLimits } from './assumptions.ts';
import {
  mayAffect,
  settingOf,
  settingOfDisk,
  type AutoFaultKind,
  type AutoFaults,
  type PlannedNode,
} from './auto-faults.ts';
import {
  clockErrorMs,
  clockErrors,
  combinedEffects,
  delayMs,
  endMs,
  type Effect,
} from './combined-faults.ts';
import type { Plan } from './plan.ts';
import type { Premises } from './premises.ts';
import { AIMED, settingsFor } from './searched-faults.ts';

export { AIMED };

/** All of a scenario's limits on faults, as plain data that can cross threads. */
export interface FaultLimits {
  readonly autoFaults: AutoFaults;
  readonly nodes: readonly PlannedNode[];
  readonly budget?: FaultBudget | undefined;
  readonly crashes?: CrashLimits | undefined;
  /** The sets of nodes that the scenario itself kept down at one time, before it healed. */
  readonly ownCrashes?: readonly (readonly string[])[] | undefined;
  /** The IDs of the assumptions that this run has broken and the premises that it has undone. */
  readonly broken?: readonly string[] | undefined;
  /** The faults that a derived plan must keep. Default: none. */
  readonly premises?: Premises | undefined;
}

type Disturbances = Pick<Plan, 'faults' | 'overrides' | 'isDiskSearched'> &
  Partial<Pick<Plan, 'disk'>>;

/** Returns true if a plan has faults or message overrides that a search has added. */
export function hasAimedFaults(plan: Disturbances & Pick<Plan, 'flushOnHeal'>): boolean {
  return plan.flushOnHeal === true && aimedEntries(plan).length > 0;
}

/** Returns the faults that a search has added, and the message overrides that stand for faults. */
export function aimedEntries({
  faults,
  overrides,
}: Disturbances): (FaultAction | MessageOverride)[] {
  return [
    ...faults.filter(({ id }) => id.startsWith(AIMED)),
    ...overrides.filter(({ untilHeal }) => untilHeal === true),
  ];
}

/** The name of a limit, and the amount by which a plan exceeds it. At most 0 if the limit holds. */
type Excess = readonly [limit: string, amount: number];

/**
 * Checks the plans that Faultlab derives from an original plan. The original may exceed a limit,
 * because a scenario can draw any faults. A derived plan may then exceed it too, but no further.
 */
export class PlanLimiter {
  readonly limits: FaultLimits;
  readonly servers: readonly string[];
  readonly clients: readonly string[];
  private readonly excused = new Map<string, number>();
  private readonly nodes: ReadonlyMap<string, PlannedNode>;

  constructor(limits: FaultLimits, original: Disturbances) {
    this.limits = limits;
    this.nodes = new Map(limits.nodes.map((node) => [node.id, node]));
    this.servers = limits.nodes.filter(({ isClient }) => !isClient).map(({ id }) => id);
    this.clients = limits.nodes.filter(({ isClient }) => isClient).map(({ id }) => id);
    this.excuse(original);
  }

  /**
   * Allows overrides that only spell out what the scenario's own network and faults did in a run of
   * `plan`. The effects of a search's faults stay subject to the limits.
   */
  allowFates(plan: Disturbances, fates: readonly MessageOverride[]): void {
    const isSearched = aimedEntries(plan).length > 0;
    const overrides = fates.filter(({ untilHeal }) => !isSearched || untilHeal !== true);
    const maxFaults = this.excused.get('maxFaults') ?? 0;
    this.excuse({ faults: plan.faults, overrides });
    this.excused.set('maxFaults', maxFaults);
  }

  private excuse(plan: Disturbances): void {
    for (const [limit, amount] of this.excesses(plan, plan)) {
      this.excused.set(limit, Math.max(amount, this.excused.get(limit) ?? 0));
    }
  }

  /**
   * Returns true if the protocol has to survive the plan.
   * @param added the plan's new entries, if the others have already been allowed. This saves time.
   */
  allows(plan: Disturbances, added: Disturbances = plan): boolean {
    return this.excesses(plan, added).every(
      ([limit, amount]) => amount <= (this.excused.get(limit) ?? 0),
    );
  }

  /**
   * Returns false if a derived run has broken an assumption or undone a premise that the original
   * keeps. Its plan does not show that, because an override can meet a premise at any message.
   */
  allowsRun({ limits }: { readonly limits?: FaultLimits | undefined }): boolean {
    const excused = new Set(this.limits.broken);
    return limits?.broken?.every((id) => excused.has(id)) ?? true;
  }

  /** Returns true if a steady network may be replaced by one with a profile's jitter and loss. */
  allowsJitter({ requestLossPpm, replyLossPpm }: NetworkProfile): boolean {
    const { autoFaults, premises } = this.limits;
    if (premises?.hasOwnProfile === true) return false;
    const [delay, loss] = [settingOf(autoFaults, 'delay'), settingOf(autoFaults, 'loss')];
    const isLossless = requestLossPpm + replyLossPpm === 0;
    return delay === true && autoFaults.maxMs === undefined && (loss === true || isLossless);
  }

  /** Returns the nodes that a kind of fault may affect. */
  targetsOf(kind: AutoFaultKind): string[] {
    const never = ['crash', 'halfOpen', 'terminate'].includes(kind)
      ? this.limits.crashes?.never
      : undefined;
    return [...this.nodes.keys()].filter((id) => this.covers(kind, id) && !never?.includes(id));
  }

  private excesses(plan: Disturbances, added: Disturbances): Excess[] {
    const { maxFaults, maxMs, maxClockMs = maxMs } = this.limits.autoFaults;
    const found = added.faults.length === 0 ? [] : this.crashExcesses(plan);
    for (const one of [...added.faults, ...added.overrides]) {
      const name = 'kind' in one ? one.id : `${one.link} ${one.type} ${one.untilHeal}`;
      // A node that is paused before it starts has no handlers, so the messages to it are lost.
      const delaysStart = 'kind' in one && one.kind === 'pause' && one.atMs === 0;
      for (const kind of delaysStart ? (['pause', 'loss'] as const) : settingsFor(one)) {
        if (!this.isInScope(kind, one)) found.push([`${kind} ${name}`, 1]);
      }
      const limitMs = 'kind' in one && one.kind === 'clock' ? maxClockMs : maxMs;
      if (limitMs !== undefined) found.push([`maxMs ${name}`, lengthMs(one) - limitMs]);
    }
    if (added.isDiskSearched === true) {
      const kind = settingOfDisk(added.disk);
      if (this.targetsOf(kind).length === 0) found.push([kind, 1]);
    }
    if (maxFaults !== undefined) found.push(['maxFaults', aimedEntries(plan).length - maxFaults]);
    return [...found, ...this.combinedExcesses(plan)];
  }

  private combinedExcesses(plan: Disturbances): Excess[] {
    const { maxMs, maxClockMs = maxMs } = this.limits.autoFaults;
    if (maxClockMs === undefined) return [];
    const [aimed, nodes] = [aimedEntries(plan), [...this.nodes.keys()]];
    const beyond = (limitMs: number, effects: readonly Effect[]): Excess[] =>
      effects.map(([name, ms]) => [name, Math.round(1000 * (ms - limitMs))]);
    return [
      ...beyond(maxClockMs, clockErrors(aimed, nodes)),
      ...(maxMs === undefined ? [] : beyond(maxMs, combinedEffects(aimed, nodes, maxMs))),
    ];
  }

  private crashExcesses(plan: Disturbances): Excess[] {
    const { faults } = plan;
    const { autoFaults, budget, crashes } = this.limits;
    const { maxDown } = autoFaults;
    const found = budget === undefined ? [] : this.budgetExcesses('budget', faults, budget);
    if (maxDown !== undefined) {
      const limit = { nodes: this.servers, most: maxDown, wipes: Infinity };
      found.push(...this.budgetExcesses('maxDown', faults, limit));
    }
    if (crashes === undefined) return found;
    for (const { id } of assumptionsBrokenBy(faults, crashes, this.clients)) found.push([id, 1]);
    return [...found, ...unrecoveredCrashes(plan, crashes)];
  }

  /**
   * Counts the faults beyond a budget. An added fault can change when the scenario crashes a node,
   * and which one, so the search leaves room for the scenario's crashes during the whole run.
   */
  private budgetExcesses(name: string, faults: Plan['faults'], budget: FaultBudget): Excess[] {
    const { ownCrashes = [] } = this.limits;
    const total: Excess = [name, faults.length - withinBudget(faults, budget).length];
    const counts = ownCrashes.map((down) => down.filter((id) => budget.nodes.includes(id)).length);
    const reserved = Math.max(0, ...counts);
    if (reserved === 0 || budget.most >= budget.nodes.length) return [total];
    const fitting = withinBudget(faults, { ...budget, most: budget.most - reserved });
    const beyond = faults.filter((one) => one.id.startsWith(AIMED) && !fitting.includes(one));
    return [total, [`${name} with own crashes`, beyond.length]];
  }

  /** Returns true if the entry touches only nodes or links that the setting `kind` allows. */
  private isInScope(kind: AutoFaultKind, one: FaultAction | MessageOverride): boolean {
    const covers = (target: NodeTarget | undefined): boolean => this.covers(kind, target);
    if ('link' in one) return one.link.split('>').some(covers);
    if (one.kind === 'reset' && one.peer !== undefined && covers(one.peer)) return true;
    if ('node' in one) return covers(one.node);
    if ('groups' in one) return one.groups.filter((group) => !covers(group)).length <= 1;
    const { from, to, between = [] } = one as Messages;
    return [from, to, ...between].some(covers);
  }

  /** A target that names no nodes, such as a selector, may stand for any of them. */
  private covers(kind: AutoFaultKind, target: NodeTarget | undefined): boolean {
    if (typeof target === 'string') {
      const node = this.nodes.get(target) ?? { id: target, isClient: true };
      return mayAffect(this.limits.autoFaults, kind, node);
    }
    const ids: readonly string[] = Array.isArray(target) ? target : [...this.nodes.keys()];
    return ids.every((id) => this.covers(kind, id));
  }
}

/**
 * Counts the faults shortly before each crash of a node whose state is in memory. Any of them can
 * make the system give up a healthy replica, so that the crash would destroy the last copy. A pair
 * of faults that the scenario has drawn itself does not count.
 */
function unrecoveredCrashes(plan: Disturbances, { fragile, recoveryMs }: CrashLimits): Excess[] {
  const aimed = aimedEntries(plan);
  return plan.faults.flatMap((crash): Excess[] => {
    if (!isCrash(crash)) return [];
    if (![crash.node].flat().some((node) => fragile.some((id) => id === node))) return [];
    const others = new Set([...aimed, ...(aimed.includes(crash) ? plan.faults : [])]);
    others.delete(crash);
    // The time of a single message is not known, so it always counts.
    const recent = [...others].filter(
      (one) =>
        'link' in one ||
        (one.atMs <= crash.atMs && (one.untilMs ?? Infinity) + recoveryMs > crash.atMs),
    );
    return [[`recovery ${crash.id}`, recent.length]];
  });
}

/** Returns the longest of an entry's duration and the delays that it causes, in ms. */
function lengthMs(one: FaultAction | MessageOverride): number {
  if ('link' in one) return delayMs(one);
  if (one.kind === 'crash-point') return one.downMs;
  if (one.kind === 'clock') return clockErrorMs(one);
  return Math.max(Math.round(1000 * (endMs(one) - one.atMs)) / 1000, delayMs(one));
}

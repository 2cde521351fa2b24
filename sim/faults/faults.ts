import { eventLabel } from '../kernel/event.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { isTime, MAX_MS, msToUs, usToMs } from '../kernel/time.ts';
import { PlanError } from '../plan/plan-error.ts';
import { confined } from './confine.ts';
import { formatValue, type FaultSite, type Lift } from './fault-kind.ts';
import { describeFault, faultKinds, kindOf, type FaultAction } from './kinds.ts';
import {
  isConcrete,
  namingProblem,
  nodesOf,
  targetsOf,
  withTargets,
  type NodeTarget,
} from './target.ts';

/** The parts of the world that {@link Faults} needs, including the resolution of targets. */
export interface FaultWorld extends Omit<
  FaultSite,
  'matched' | 'changesIf' | 'crashed' | 'addRule'
> {
  /** Returns the names of the scenario's selectors. */
  selections(): string[];
  /** Returns the nodes that a target refers to at the current time. */
  resolve(target: NodeTarget): readonly string[];
}

/** The period in which a fault was active, in µs. `untilUs` is Infinity while it still is. */
interface TimeInForce {
  readonly fromUs: number;
  untilUs: number;
}

/** A fault as every report describes it, with the period in which it had its effect. */
export interface DescribedFault {
  readonly text: string;
  readonly fromUs: number;
  /** Undefined if the fault has not ended. */
  readonly untilUs: number | undefined;
}

/** A fault in force, with its targets resolved to node names. */
interface ActiveFault {
  readonly action: FaultAction;
  readonly lift: Lift;
}

/** A validated action, with its start and end times in µs. */
interface Planned {
  readonly action: FaultAction;
  readonly at: number;
  readonly until: number | undefined;
}

/** Validates, schedules, starts and ends the fault actions of a plan. */
export class Faults {
  /** The actions that have started so far, with their targets resolved to node names. */
  readonly started: FaultAction[] = [];
  /** The event in which each crash point has crashed its node, by the action's id. */
  readonly crashEvents: Map<string, number> = new Map();
  private readonly kernel: Kernel;
  private readonly world: FaultWorld;
  private readonly site: FaultSite;
  private readonly ids = new Set<string>();
  private readonly active = new Map<string, ActiveFault>();
  /** Ids of the actions whose `untilMs` no longer applies. */
  private readonly frozen = new Set<string>();
  /** Ids of the frozen actions that were still active at their `untilMs`. */
  private readonly overdue = new Set<string>();
  /** The time at which the node of each crash point is due to restart, in µs. */
  private readonly restartsUs = new Map<string, number>();
  private readonly crashesUs = new Map<string, number>();
  private readonly texts = new Map<string, string>();
  private readonly times = new Map<string, TimeInForce>();
  /** Ids of the actions that have not started or have not affected anything yet. */
  private readonly idle = new Set<string>();
  /** See {@link FaultSite.changesIf}. The tests of an action that has ended are constant. */
  private readonly changeTests = new Map<string, (() => boolean)[]>();
  /**
   * Number of calls to `heal`. A scheduled fault is skipped if this number has changed by the time
   * that the fault is due to start.
   */
  private healCount = 0;

  constructor(kernel: Kernel, world: FaultWorld) {
    this.kernel = kernel;
    this.world = world;
    this.site = {
      kernel,
      network: world.network,
      streams: world.streams,
      buggify: world.buggify,
      machine: (id) => world.machine(id),
      addRule: (rule) => world.network.addRule(rule),
      targets: () => world.targets(),
      isImmune: (id) => world.isImmune(id),
      disk: (id) => world.disk(id),
      crashAndHold: (id, keepsPower) => world.crashAndHold(id, keepsPower),
      releaseHold: (id) => world.releaseHold(id),
      matched: (id) => void this.idle.delete(id),
      changesIf: (id, hasChanged) => {
        if (!this.changeTests.has(id)) this.changeTests.set(id, []);
        this.changeTests.get(id)!.push(hasChanged);
      },
      crashed: (id, restartUs, text) => {
        this.texts.set(id, text);
        this.crashEvents.set(id, kernel.event);
        this.crashesUs.set(id, kernel.now);
        this.restartsUs.set(id, restartUs);
      },
    };
  }

  /**
   * Schedules the actions of a plan. If any action is invalid, none is scheduled.
   * @throws PlanError with the index and field of the invalid action
   */
  schedule(actions: readonly FaultAction[]): void {
    const { kernel, healCount } = this;
    const known = new Set(this.ids);
    const planned = actions.map((action, i) => this.check(action, i, known));
    const atOnce: (() => void)[] = [];
    for (const { action, at, until } of planned) {
      this.ids.add(action.id);
      this.idle.add(action.id);
      const label = eventLabel(action.id);
      const start = (): void => {
        if (healCount === this.healCount) this.start(action);
      };
      // Faults with start time 0 must be active before any node starts.
      if (at === 0 && kernel.event === 0) atOnce.push(start);
      else kernel.schedule('action', undefined, at, start, label);
      if (until === undefined) continue;
      const end = (): void => {
        if (!this.frozen.has(action.id)) this.lift(action.id);
        else if (this.active.has(action.id)) this.overdue.add(action.id);
      };
      kernel.schedule('action', undefined, until, end, label);
    }
    for (const start of atOnce) start();
  }

  /**
   * Starts a fault in the current event. It lasts until {@link lift} or {@link heal} is called.
   * @throws PlanError if the action is invalid
   */
  begin(action: FaultAction): void {
    this.check(action, 0, new Set(this.ids));
    this.ids.add(action.id);
    this.start(action);
  }

  /** The faults that are currently active, with their targets resolved to node names. */
  get activeActions(): FaultAction[] {
    return [...this.active.values()].map(({ action }) => action);
  }

  get inForce(): number {
    return this.active.size;
  }

  /**
   * The actions that {@link confine} has kept past their planned end, with the time in ms at which
   * they did end. That time is undefined for an action that is still active.
   */
  get prolonged(): readonly { readonly id: string; readonly untilMs: number | undefined }[] {
    const isStillDown = (id: string): boolean =>
      (this.restartsUs.get(id) ?? Infinity) <
      Math.min(this.kernel.now, this.times.get(id)!.untilUs);
    return [...this.frozen]
      .filter((id) => this.overdue.has(id) || isStillDown(id))
      .map((id) => {
        const { untilUs } = this.times.get(id)!;
        return { id, untilMs: untilUs === Infinity ? undefined : untilUs / 1000 };
      });
  }

  /** The active periods of the actions that affected something. */
  get timesInForce(): readonly Readonly<TimeInForce>[] {
    return [...this.times].flatMap(([id, time]) => (this.idle.has(id) ? [] : [time]));
  }

  /** Describes an action that has started. A crash point lasts from its crash to the restart. */
  described(id: string): DescribedFault {
    const { fromUs, untilUs } = this.times.get(id)!;
    const endUs = Math.min(untilUs, this.restartsUs.get(id) ?? Infinity);
    return {
      text: this.texts.get(id)!,
      fromUs: this.crashesUs.get(id) ?? fromUs,
      untilUs: endUs > this.kernel.now ? undefined : endUs,
    };
  }

  /** Returns true if an action that has started has changed something. */
  hasEffect(id: string): boolean {
    return !this.idle.has(id) && this.hasChanged(id);
  }

  /** Ids of the actions that have not started or have not affected anything. */
  get idleFaults(): readonly string[] {
    return [...this.idle];
  }

  /** Ends all active faults and cancels the scheduled ones. */
  heal(): void {
    this.healCount++;
    for (const id of [...this.active.keys()]) this.lift(id);
  }

  /**
   * Cancels the scheduled faults, and confines the active ones to some nodes and their links.
   * @param endsOnTime if false, the remaining faults last until they are lifted or healed
   */
  confine(faulty: ReadonlySet<string>, endsOnTime: boolean): void {
    this.healCount++;
    const site: FaultSite = {
      ...this.site,
      addRule: (rule) =>
        this.site.addRule({
          ...rule,
          covers: (from, to) => (faulty.has(from) || faulty.has(to)) && rule.covers(from, to),
        }),
    };
    for (const [id, { action, lift }] of [...this.active]) {
      // A crash point has no planned time at which the crash that replaces it could end.
      const isOver = action.kind === 'crash-point' && (endsOnTime || this.idle.has(id));
      const rest = isOver ? undefined : confined(action, faulty, site);
      if (rest === undefined) this.lift(id);
      else if (!endsOnTime) this.frozen.add(id);
      if (rest === undefined || rest === action) continue;
      // The new fault starts first, so that a faulty node does not restart or resume in between.
      this.active.set(id, { action: rest, lift: kindOf(rest).start(site, rest) });
      lift();
    }
  }

  lift(id: string): void {
    const lift = this.active.get(id)?.lift;
    if (lift === undefined) return;
    this.active.delete(id);
    const hasChanged = this.hasChanged(id);
    this.changeTests.set(id, [() => hasChanged]);
    this.times.get(id)!.untilUs = this.kernel.now;
    this.kernel.addTraceRecord({ kind: 'heal', label: id });
    lift();
  }

  private hasChanged(id: string): boolean {
    return this.changeTests.get(id)?.some((test) => test()) ?? true;
  }

  private check(action: FaultAction, i: number, ids: Set<string>): Planned {
    const { id, atMs, untilMs } = action;
    const reject = (field: string, why: string): never => {
      throw new PlanError(`faults[${i}].${field} (${id}): ${why}`, `faults[${i}].${field}`);
    };
    if (!faultKinds.includes(action.kind)) {
      reject('kind', `unknown fault kind "${action.kind}"; use one of: ${faultKinds.join(', ')}`);
    }
    if (typeof id !== 'string' || id === '')
      reject('id', `expected a name, got ${formatValue(id)}`);
    if (ids.has(id)) reject('id', 'another action has this id; give each action a unique id');
    ids.add(id);
    const naming = namingProblem(action);
    if (naming !== undefined) reject(naming.field, naming.why);
    this.checkTargets(action, reject);
    const problem = kindOf(action).problem?.(action);
    if (problem !== undefined) reject(problem.field, problem.why);
    for (const [field, ms] of Object.entries({ atMs, untilMs })) {
      if (ms !== undefined && !isTime(ms)) {
        reject(field, `expected milliseconds from 0 to ${MAX_MS}, got ${formatValue(ms)}`);
      }
    }
    const at = msToUs(atMs, 'atMs');
    const until = untilMs === undefined ? undefined : msToUs(untilMs, 'untilMs');
    const now = usToMs(this.kernel.now);
    if (atMs < now) reject('atMs', `${atMs} ms is in the past; the current time is ${now} ms`);
    if (until !== undefined && until <= at) reject('untilMs', 'must be later than atMs');
    return { action, at, until };
  }

  private checkTargets(action: FaultAction, reject: (field: string, why: string) => never): void {
    if (action.allowsLateNodes === true) return;
    const nodes = this.world.targets();
    const selections = this.world.selections();
    for (const { field, target } of targetsOf(action)) {
      if (isConcrete(target)) {
        const unknownNode = nodesOf(target).find((node) => !nodes.includes(node));
        if (unknownNode === undefined) continue;
        reject(field, `unknown node "${unknownNode}"; use one of: ${nodes.join(', ')}`);
      } else if ('select' in target && !selections.includes(target.select)) {
        const available = selections.length === 0 ? 'none' : selections.join(', ');
        reject(
          field,
          `the scenario has no selector "${target.select}"; available selectors: ${available}`,
        );
      }
    }
  }

  private withExistingNodes(action: FaultAction): FaultAction {
    if (action.allowsLateNodes !== true || !('node' in action)) return action;
    const [named, existing] = [nodesOf(action.node), this.world.targets()];
    const node = named.filter((id) => existing.includes(id));
    return node.length === named.length ? action : { ...action, node };
  }

  private start(planned: FaultAction): void {
    const action = this.withExistingNodes(
      withTargets(planned, (target) => this.world.resolve(target)),
    );
    const kind = kindOf(action);
    const text = describeFault(action, this.world.network.profile.style);
    this.texts.set(action.id, text);
    this.kernel.addTraceRecord({ kind: 'fault', label: action.id, text, payload: action });
    this.started.push(action);
    const hasNoTarget = targetsOf(action).some(({ target }) => nodesOf(target).length === 0);
    if (hasNoTarget || kind.isAwaited?.(action) === true) this.idle.add(action.id);
    else this.idle.delete(action.id);
    this.times.set(action.id, { fromUs: this.kernel.now, untilUs: Infinity });
    this.active.set(action.id, { action, lift: kind.start(this.site, action) });
  }
}

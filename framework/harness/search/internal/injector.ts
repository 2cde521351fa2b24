import type {
  FaultAction,
  InterceptedMessage,
  MessageOverride,
  OverrideFate,
  Random,
  World,
} from '../../../../sim/index.ts';
import { type Plan, lasting } from '../../../definitions/define/plan.ts';
import type { InjectedFault } from '../../../definitions/define/tester.ts';
import type { PlanLimiter } from '../../../definitions/define/tolerance.ts';
import { asPlanned, nextFaultId, type ObservedPlan } from './add-faults.ts';
import { drawTimeoutMs, longestFaultMs } from './durations.ts';
import { connectionsOf, type Ends } from '../exposure.ts';
import type { Listener, Observer } from './observer.ts';
import type { Stage } from './stage.ts';

/** Decides on faults while a run is in progress. It must draw only from the injector's `random`. */
export type Strategy = (injector: Injector) => Listener;

/**
 * Adds faults to a run in progress, and writes each into a plan that repeats the run without the
 * search. A fault that the protocol does not tolerate is not added.
 */
export class Injector implements Stage {
  readonly world: World;
  readonly random: Random;
  readonly tolerance: PlanLimiter;
  /** The observations of a run without added faults. */
  readonly survey: Observer;
  readonly servers: readonly string[];
  readonly clients: readonly string[];
  /** The scale of this run's faults; see {@link drawTimeoutMs}. */
  readonly timeoutMs: number;
  /** The plan with the faults that were added so far. */
  readonly plan: Plan & { readonly faults: FaultAction[]; readonly overrides: MessageOverride[] };
  /** Called after each addition to the plan. */
  onChange: ((plan: Plan) => void) | undefined;
  /** The longest duration of a fault. */
  readonly limitMs: number;

  constructor(world: World, { plan, seen, tolerance }: ObservedPlan, random: Random) {
    this.world = world;
    this.random = random;
    this.tolerance = tolerance;
    this.survey = seen;
    this.servers = tolerance.servers;
    this.clients = tolerance.clients;
    this.limitMs = longestFaultMs(tolerance, seen);
    this.timeoutMs = Math.min(this.limitMs, drawTimeoutMs(seen, random));
    this.plan = { ...plan, faults: [...plan.faults], overrides: [...plan.overrides] };
  }

  /** Draws a duration between two multiples of {@link timeoutMs}. Short ones are more likely. */
  drawMs(min: number, max: number): number {
    const share = (this.random.below(1000) * this.random.between(1, 1000)) / 1e6;
    return Math.min(this.limitMs, Math.ceil(this.timeoutMs * (min + share * (max - min))) || 1);
  }

  /** Draws the time of the first fault. It often lets the nodes build up some state first. */
  drawStartMs(): number {
    const { random, survey } = this;
    return random.chance(1, 3) ? 0 : random.below(1 + Math.floor(survey.endUs / 2000));
  }

  /** Returns false for a node that the limits of the search do not know. */
  canName(node: string): boolean {
    return this.servers.includes(node) || this.clients.includes(node);
  }

  connectionsOf(node: string): Ends[] {
    return connectionsOf({ seen: this.survey, tolerance: this.tolerance }, node);
  }

  /** Starts a fault right after the current event, or sometimes after the network's latency. */
  add(fault: InjectedFault, ms: number, mayWait: boolean = false): FaultAction | undefined {
    const { world, random } = this;
    const afterUs = mayWait && random.chance(1, 4) ? world.network.profile.latencyUs[1] : 0;
    return this.addAfter(afterUs, fault, ms);
  }

  /** Starts a fault `afterUs` after the current event. A crash point is always armed at once. */
  addAfter(afterUs: number, fault: InjectedFault, ms: number): FaultAction | undefined {
    const { world, plan } = this;
    const { now } = world.kernel;
    const id = nextFaultId(plan);
    // A crash point must be armed in this event, and ends by itself.
    const isPoint = fault.kind === 'crash-point';
    // With random ties, a replay could run this event before a fault that starts at the same time.
    const armedUs = plan.ties === 'random' ? Math.max(0, now - 1) : now;
    const times = isPoint ? { atMs: armedUs / 1000 } : lasting(now + 1 + afterUs, ms);
    const action = asPlanned({ id, ...fault, ...times }, this.tolerance);
    if (!this.append(plan.faults, action, { faults: [action], overrides: [] })) return undefined;
    if (isPoint) world.begin({ ...action, atMs: world.now() });
    else world.inject([action]);
    return action;
  }

  /** Ends a fault early, if it is active at `atMs`. Default: right after the current event. */
  end(old: FaultAction, atMs: number = (this.world.kernel.now + 1) / 1000): void {
    if (atMs <= old.atMs || atMs >= old.untilMs!) return;
    const { world, plan } = this;
    plan.faults[plan.faults.indexOf(old)] = { ...old, untilMs: atMs };
    this.onChange?.(plan);
    world.kernel.schedule('action', undefined, Math.round(atMs * 1000), () => world.lift(old.id));
  }

  /** Returns the fate that loses a message, or that delays it for long, as the limits allow. */
  withhold(message: InterceptedMessage): OverrideFate | undefined {
    const drop = (): OverrideFate | undefined => this.force(message, 'drop');
    const delay = (): OverrideFate | undefined => this.delay(message, this.drawMs(1, 5));
    // With `maxMs`, a lost message rules out all other faults between its two nodes.
    const prefersDelay = this.tolerance.limits.autoFaults.maxMs !== undefined;
    return prefersDelay ? (delay() ?? drop()) : (drop() ?? delay());
  }

  /** Returns the fate that delays a message, or undefined if that is not tolerated. */
  delay(message: InterceptedMessage, ms: number): OverrideFate | undefined {
    const delayUs = Math.min(message.delayUs + ms * 1000, this.limitMs * 1000);
    return delayUs > message.delayUs ? this.force(message, { delayUs }) : undefined;
  }

  private force(
    { link, type, n }: InterceptedMessage,
    fate: OverrideFate,
  ): OverrideFate | undefined {
    const override = { link, type, n, fate, untilHeal: true };
    const added = { faults: [], overrides: [override] };
    return this.append(this.plan.overrides, override, added) ? fate : undefined;
  }

  private append<T>(list: T[], entry: T, added: Pick<Plan, 'faults' | 'overrides'>): boolean {
    list.push(entry);
    const isAllowed = this.tolerance.allows(this.plan, added);
    if (isAllowed) this.onChange?.(this.plan);
    else list.pop();
    return isAllowed;
  }
}

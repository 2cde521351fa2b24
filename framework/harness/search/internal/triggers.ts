/**
 * Triggers faults on the protocol's own steps. A run has a few rules of the form "whenever a node
 * takes this kind of step, disturb that node". One rule can therefore cut off three leaders in a
 * row at the same point of their terms, which independent faults almost never do.
 *
 * A run has few rules and few kinds of action, because unrelated faults break up such a series.
 */
import type { FaultAction, InterceptedMessage, OverrideFate } from '../../../../sim/index.ts';
import { actions, type Action } from './actions.ts';
import { exposedTargets } from '../exposure.ts';
import type { Injector } from './injector.ts';
import type { Listener, NodeEffect } from './observer.ts';

/** The maximum number of times that the rules of one run fire. */
const MAX_FIRINGS = 12;

const { isolate, split, cut, hold, linger, restart, forget, crash, pause, repeat, skew } = actions;

/** The sets of actions from which a run picks one. */
const THEMES: readonly (readonly Action[])[] = [
  [isolate],
  [isolate, split],
  [isolate, cut, restart, crash],
  [restart, crash],
  [restart, crash, forget],
  [linger, hold, pause],
  [isolate, split, cut, hold, linger, restart, forget, crash, pause, repeat, skew],
];

/** More themes for Node.js programs. A protocol on `env` does not draw them. */
const PROGRAM_THEMES: readonly (readonly [Action, ...Action[]])[] = [
  [actions.reset],
  [actions.reset],
  [actions.reset, hold, linger],
  [actions.terminate],
  [actions.halfOpen],
];

/** A rule fires at one in `odds` steps of its kind, and then takes one of its actions. */
interface Rule {
  readonly odds: number;
  readonly actions: readonly Action[];
  /** If true, the rule disturbs the step's peer, on which the node has just come to rely. */
  readonly hitsPeer: boolean;
}

export class Triggers implements Listener {
  private readonly injector: Injector;
  private readonly theme: readonly Action[];
  private readonly fromMs: number;
  /** The faults' shortest and longest duration, as multiples of the protocol's timeout. */
  private readonly lengths: readonly [number, number];
  /** The chance, in eighths, that a kind of step that occurs only after a fault gets a rule. */
  private readonly recoveryEighths: number;
  /** The rule for each known kind of step. Most kinds have none. */
  private readonly rules = new Map<string, Rule | undefined>();
  /** The latest fault of each setting, by node. A rule does not fire on a node that has one. */
  private readonly latest = new Map<string, FaultAction>();
  private partition: { readonly key: string; readonly fault: FaultAction } | undefined;
  private lastFiring: { readonly event: number; readonly action: Action } | undefined;
  private firingsLeft: number;

  constructor(injector: Injector) {
    const { random, survey, tolerance } = injector;
    const isAllowed = ({ setting }: Action): boolean =>
      exposedTargets({ seen: survey, tolerance }, setting).length > 0;
    const kinds = [...survey.stepKinds];
    this.injector = injector;
    this.theme =
      random
        .shuffle([...THEMES, ...PROGRAM_THEMES.filter(([first]) => isAllowed(first))])
        .find((theme) => theme.some(isAllowed))
        ?.filter(isAllowed) ?? [];
    this.fromMs = injector.drawStartMs();
    this.lengths = random.chance(2, 3) ? [2, 8] : [0.7, 4];
    this.recoveryEighths = random.pick([0, 0, 1, 3]);
    this.firingsLeft = this.theme.length > 0 && kinds.length > 0 ? MAX_FIRINGS : 0;
    if (this.firingsLeft === 0) return;
    for (const kind of kinds) this.rules.set(kind, undefined);
    // Steps that change state are preferred to those that send a message.
    const changes = kinds.filter((kind) => !kind.includes('>'));
    for (let left = random.pick([1, 2, 2, 3, 3]); left > 0; left--) {
      const kind = random.pick(changes.length > 0 && random.chance(1, 2) ? changes : kinds);
      this.rules.set(kind, this.drawRule());
    }
  }

  onStep(step: NodeEffect): void {
    const { injector, rules } = this;
    const { world, random } = injector;
    if (this.firingsLeft === 0 || world.now() < this.fromMs || this.firedNow() !== undefined)
      return;
    if (!rules.has(step.kind)) {
      rules.set(step.kind, random.chance(this.recoveryEighths, 8) ? this.drawRule() : undefined);
    }
    const rule = rules.get(step.kind);
    if (rule === undefined || !random.chance(1, rule.odds)) return;
    const victim = rule.hitsPeer && step.peer !== undefined ? { node: step.peer } : step;
    if (injector.canName(victim.node)) this.fire(random.pick(rule.actions), victim);
  }

  onMessage(message: InterceptedMessage): OverrideFate | undefined {
    return this.firedNow()?.onMessage?.(this.injector, message);
  }

  /** Returns the action that was taken in the current event, if any. */
  private firedNow(): Action | undefined {
    const { lastFiring, injector } = this;
    return lastFiring?.event === injector.world.events ? lastFiring.action : undefined;
  }

  private drawRule(): Rule {
    const { random } = this.injector;
    return {
      odds: random.pick([1, 1, 2, 4]),
      actions: random.chance(1, 2) ? [random.pick(this.theme)] : this.theme,
      hitsPeer: random.chance(1, 5),
    };
  }

  private fire(action: Action, victim: Pick<NodeEffect, 'node' | 'write'>): void {
    const { injector, latest } = this;
    if (action === actions.terminate && !injector.survey.programs.has(victim.node)) return;
    const key = `${action.setting} ${victim.node}`;
    if ((latest.get(key)?.untilMs ?? 0) > injector.world.now()) return;
    const fault = action.start?.(injector, victim, injector.drawMs(...this.lengths));
    if (fault === undefined && action.start !== undefined) return;
    this.firingsLeft--;
    this.lastFiring = { event: injector.world.events, action };
    if (fault?.kind === 'partition') {
      // A new partition ends the previous one, so that some majority can usually make progress.
      if (this.partition !== undefined) {
        injector.end(this.partition.fault, fault.atMs);
        latest.delete(this.partition.key);
      }
      this.partition = { key, fault };
    }
    if (fault !== undefined) latest.set(key, fault);
  }
}

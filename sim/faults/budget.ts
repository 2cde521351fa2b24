import { hasTrait } from './facts.ts';
import { PlanError } from '../plan/plan-error.ts';
import type { FaultAction } from './kinds.ts';
import { isConcrete, nodesOf } from './target.ts';

/**
 * Limits the faults of a run that must eventually make progress, so that an intact copy of the data
 * always remains. A run that only checks safety needs no budget.
 */
export interface FaultBudget {
  /** The nodes that the limits apply to. */
  readonly nodes: readonly string[];
  /** Maximum number of nodes that may be down, paused or have a faulty disk at the same time. */
  readonly most: number;
  /** Maximum number of nodes whose disk may be wiped during the run. Default: 0. */
  readonly wipes?: number | undefined;
  /**
   * Maximum number of nodes whose data may be damaged during the run. Such a node may refuse to
   * start permanently once it detects the damage. By default, only the limit in `most` applies.
   */
  readonly damaged?: number | undefined;
}

/** A time range during which one fault action impairs one node. */
interface Harm {
  /** The node's name, or a placeholder if the node is only selected when the fault starts. */
  readonly node: string;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Describes how an action exceeds a budget: the offending field and the reason. */
export type Excess = { readonly field: string; readonly why: string };

/**
 * Checks that a list of actions stays within a budget.
 * @throws PlanError with the index and field of the first action that exceeds it
 */
export function checkBudget(actions: readonly FaultAction[], budget: FaultBudget): void {
  const ledger = new Ledger(budget);
  for (const [i, action] of actions.entries()) {
    const excess = ledger.excess(action);
    if (excess !== undefined) {
      const field = `faults[${i}].${excess.field}`;
      throw new PlanError(`${field} (${action.id}): ${excess.why}`, field);
    }
    ledger.spend(action);
  }
}

/** Returns the actions in order, omitting each one that would exceed the budget. */
export function withinBudget(actions: readonly FaultAction[], budget: FaultBudget): FaultAction[] {
  const ledger = new Ledger(budget);
  return actions.filter((action) => {
    if (ledger.excess(action) !== undefined) return false;
    ledger.spend(action);
    return true;
  });
}

/** Tracks how much of a budget the actions so far have used. */
class Ledger {
  private readonly budget: FaultBudget;
  private readonly harms: Harm[] = [];
  private readonly wiped = new Set<string>();
  private readonly damaged = new Set<string>();

  constructor(budget: FaultBudget) {
    this.budget = budget;
  }

  excess(action: FaultAction): Excess | undefined {
    const { nodes, most, wipes = 0 } = this.budget;
    const hit = this.harmed(action);
    const wiped = new Set([...this.wiped, ...wipedBy(action, hit)]);
    if (wiped.size > wipes) {
      return {
        field: 'wipe',
        why:
          `wipes the disks of ${wiped.size} of the nodes ${nodes.join(' ')}, but the budget ` +
          `allows ${wipes}`,
      };
    }
    const damaged = new Set([...this.damaged, ...damagedBy(action, hit)]);
    if (damaged.size > (this.budget.damaged ?? Infinity)) {
      const why =
        `damages the disks of ${[...damaged].join(' ')}, but the budget allows ` +
        `${this.budget.damaged}`;
      return { field: 'node', why };
    }
    if (hit.length === 0 || nodes.length <= most) return undefined;
    const { fromMs, untilMs } = activePeriod(action);
    const overlapping = this.harms.filter((h) => h.fromMs < untilMs && h.untilMs > fromMs);
    // The number of impaired nodes peaks when a fault starts, so only check those times.
    for (const at of [fromMs, ...overlapping.map((harm) => harm.fromMs)]) {
      if (at < fromMs) continue;
      const others = overlapping.filter((h) => h.fromMs <= at && h.untilMs > at).map((h) => h.node);
      const down = new Set([...hit, ...others]);
      // `down` may contain placeholders for targets that are only chosen at run time. Each counts
      // as one more node.
      if (down.size <= most) continue;
      const named = nodes.filter((node) => down.has(node));
      const impairedNodes = [...named, ...[...down].filter((node) => !nodes.includes(node))].join(
        ' ',
      );
      return {
        field: 'node',
        why:
          `${impairedNodes} would be down or damaged at ${at} ms, ` +
          `but the budget allows ${most}`,
      };
    }
    return undefined;
  }

  spend(action: FaultAction): void {
    const hit = this.harmed(action);
    this.harms.push(...hit.map((node) => ({ node, ...activePeriod(action) })));
    for (const node of wipedBy(action, hit)) this.wiped.add(node);
    for (const node of damagedBy(action, hit)) this.damaged.add(node);
  }

  /** Returns the budget's nodes that the action takes down or whose disks it damages. */
  private harmed(action: FaultAction): string[] {
    if (!hasTrait(action.kind, 'impairs') || !('node' in action)) return [];
    const { nodes } = this.budget;
    const { node } = action;
    if (isConcrete(node)) {
      const hit = nodesOf(node).filter((id) => nodes.includes(id));
      // A crash point with several nodes crashes only the first one to reach it. That node is not
      // known yet, so return a placeholder.
      return action.kind === 'crash-point' && hit.length > 1 ? [`one more (${action.id})`] : hit;
    }
    // A selector, such as `leader`, only picks its node when the fault starts. Assume the worst
    // case, a node that no other fault affects, and return a placeholder for it.
    return 'select' in node ? [`the ${node.select} (${action.id})`] : [...nodes];
  }
}

/** Returns true if this kind of fault makes reads return something other than what was written. */
export function damagesDisks(kind: string): boolean {
  return hasTrait(kind, 'damages disks');
}

function damagedBy({ kind }: FaultAction, hit: readonly string[]): readonly string[] {
  return damagesDisks(kind) ? hit : [];
}

function wipedBy(action: FaultAction, hit: readonly string[]): readonly string[] {
  return action.kind === 'crash' && action.wipe === true ? hit : [];
}

/** Returns when an action is active. A crash point can fire at any time after it starts. */
function activePeriod(action: FaultAction): { fromMs: number; untilMs: number } {
  const { atMs: fromMs, untilMs = Infinity } = action;
  return { fromMs, untilMs: action.kind === 'crash-point' ? Infinity : untilMs };
}

import type { FaultAction, MessageOverride } from '../../sim/index.ts';
import type {
  ClientPlan,
  ExperimentIdentity,
  JsonObject,
  Plan,
} from '../definitions/define/plan.ts';
import type { LinkOrigin } from '../definitions/define/stored-plan.ts';
import type { WorldChoices } from '../definitions/define/world-choices.ts';
import { keyOf, type Move } from './moves.ts';

/** The inputs needed to reproduce a run. The same spec gives the same run on every machine. */
export interface RunSpec extends LinkOrigin {
  readonly scenario: string;
  readonly seed: string;
  /** The plan, if the seed alone does not produce it, as after shrinking. */
  readonly plan?: Plan | undefined;
  /** The experiment from which plans are drawn. `params` and `world` take precedence over it. */
  readonly experiment?: ExperimentIdentity | undefined;
  /** The ID of a known bug to enable. */
  readonly bug?: string | undefined;
  readonly params?: JsonObject | undefined;
  readonly world?: WorldChoices | undefined;
  readonly edits?: Edits | undefined;
  /** The user's actions, in either view. They are applied after `edits`. */
  readonly moves?: readonly Move[] | undefined;
}

/**
 * The changes with which a lesson or a playground prepares the plan of a seed. Links of versions up
 * to 0.4.0 also store a user's changes here.
 */
export interface Edits {
  /** If true, removes all faults that were drawn from the seed. */
  readonly withoutFaults?: boolean | undefined;
  /** Replaces the plan's clients and their operations. */
  readonly clients?: readonly ClientPlan[] | undefined;
  /** IDs of the faults to remove. */
  readonly gone?: readonly string[] | undefined;
  /** Faults to add. Each replaces any existing fault with the same ID. */
  readonly faults?: readonly FaultAction[] | undefined;
  /** Overrides that drop, delay or duplicate individual messages. */
  readonly messages?: readonly MessageOverride[] | undefined;
}

/** Thrown if a run spec cannot be run. The message is shown to the user. */
export class RunSpecError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'RunSpecError';
  }
}

/** Renames the field `specimen` of a stored link to `bug`. */
export function withCurrentNames<S extends Partial<RunSpec>>(spec: S): S {
  if (!('specimen' in spec)) return spec;
  const { specimen, ...others } = spec as { readonly specimen?: string };
  return { bug: specimen, ...others } as unknown as S;
}

/** Returns a copy of the plan with the edits applied. */
export function edited(plan: Plan, edits: Edits): Plan {
  const { withoutFaults, clients = plan.clients, gone = [], faults = [], messages = [] } = edits;
  const changed = new Map(faults.map((action) => [action.id, action]));
  const kept = plan.faults.filter(({ id }) => withoutFaults !== true && !gone.includes(id));
  const ids = new Set(kept.map(({ id }) => id));
  const decided = new Set(messages.map(keyOf));
  return {
    ...plan,
    clients,
    faults: [
      ...kept.map((action) => changed.get(action.id) ?? action),
      ...faults.filter(({ id }) => !ids.has(id)),
    ],
    overrides: [...plan.overrides.filter((other) => !decided.has(keyOf(other))), ...messages],
  };
}

import type { Random } from '../../random/random.ts';
import { withinBudget, type FaultBudget } from '../budget.ts';
import type { FaultAction } from '../kinds.ts';
import { markDrawn } from './drawn.ts';
import { drawAimed, type AimedFaults } from './aimed.ts';
import type { Window } from './patterns.ts';
import { drawRecipe, type Cast, type RecipeName } from './recipes.ts';

/** Maps each type of random fault to the maximum number of such faults in a run. */
export type Kinds = Readonly<Partial<Record<RecipeName, number>>>;

/** Options for {@link drawSwarm}. */
export interface SwarmOptions extends Cast, Window {
  /** The types of fault to generate, with the maximum number of each per run. */
  readonly kinds: Kinds;
  /**
   * If set, these types of fault are enabled in every run, and each other type in half of the runs.
   * By default all types are enabled in every run.
   */
  readonly always?: readonly RecipeName[] | undefined;
  /** Additional faults that target a role, such as the leader. */
  readonly aimed?: readonly AimedFaults[] | undefined;
  /**
   * Limits on the generated faults, such as how many nodes may be down at once. Without limits, the
   * system may be unable to make progress, so a run can only check safety.
   */
  readonly budget?: FaultBudget | undefined;
}

/**
 * Generates the faults of a run using swarm testing. Each run enables a random subset of the fault
 * kinds, each with its own intensity, because enabling everything at once hides bugs that a single
 * kind would expose. Each action has its own random stream, so actions are independent. An action's
 * id is its recipe name followed by a number.
 * @param stream returns the random stream with a given name, such as `faults/crash`
 */
export function drawSwarm(stream: (name: string) => Random, options: SwarmOptions): FaultAction[] {
  const { always, aimed = [], servers, clients, budget } = options;
  const kinds = always ? drawKinds(stream('swarm'), options.kinds, always) : options.kinds;
  const actions = (Object.keys(kinds) as RecipeName[]).flatMap((name) => {
    const most = kinds[name] ?? 0;
    const count = stream(`faults/${name}`).below(most + 1);
    return Array.from({ length: count }, (_, i) => {
      const id = `${name}${i}`;
      return drawRecipe(name, id, stream(`faults/${id}`), options, options);
    }).flat();
  });
  const allNodes = [...servers, ...clients];
  actions.push(...aimed.flatMap((faults) => drawAimed(stream, faults, allNodes, options)));
  return markDrawn(budget === undefined ? actions : withinBudget(actions, budget));
}

function drawKinds(random: Random, kinds: Kinds, always: readonly RecipeName[]): Kinds {
  const chosen = Object.entries(kinds).filter(([name]) => {
    // Flip the coin even for a kind that is always enabled, so that the `always` option does not
    // change the random draws for the other kinds.
    const isIn = random.chance(1, 2);
    return isIn || always.includes(name as RecipeName);
  });
  return Object.fromEntries(chosen);
}

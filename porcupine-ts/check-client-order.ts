// Finds out whether a history passes only because two operations of one client have swapped, which
// equal timestamps allow.

import { checkInTurns, type Turns } from './check-in-turns.ts';
import type { CheckOptions } from './check-options.ts';
import type { UnknownReason, Violation } from './check-result.ts';
import {
  inClientOrder,
  mayHaveSwap,
  type Tie,
  tiesOf,
  withoutSwaps,
} from './history/client-ties.ts';
import type { Operation } from './history/operation.ts';
import { withoutStaleShortcuts } from './model/built-in.ts';
import { contentKeyIfAny } from './model/content-key.ts';
import { shown } from './model/excerpt.ts';
import { type AnyModel, ILLEGAL, type Model } from './model/model.ts';
import { type Ambiguity, ambiguityAt } from './reading/doubt.ts';

type History = readonly Operation<unknown, unknown>[];

/** Why a pass does not stand. */
interface Swap {
  readonly reason: UnknownReason;
  readonly ambiguity?: Ambiguity;
}

/**
 * Limits the search for a swap that one of several clients must make. It covers all keys at once,
 * and has no fast algorithm, so it suits only short histories.
 */
const JOINT_SEARCH = { operations: 1000, maxSteps: 50_000 };

/**
 * Returns undefined unless the history needs a swap, or the limits end before that is known.
 * @param linearization - the order that was found for each partition
 */
export function* checkClientOrder(
  model: AnyModel,
  history: History,
  linearization: readonly (readonly number[])[],
  options: CheckOptions,
): Turns<Swap | undefined> {
  let { maxSteps = Infinity } = options;
  const keyOf = ({ input }: History[number]): unknown => model.partitionKey?.(input);
  let parts: Map<unknown, History> | undefined;
  for (const order of linearization.filter((one) => mayHaveSwap(history, one))) {
    const part = (parts ??= Map.groupBy(history, keyOf)).get(keyOf(history[order[0]!]!))!;
    const placeOf = new Map(order.map((index, place) => [history[index], place]));
    const ties = tiesOf(part);
    const swapped = ties.filter(([first, second]) => placeOf.get(second)! < placeOf.get(first)!);
    for (const stricter of withoutSwaps(part, ties, swapped)) {
      const { result } = yield* checkInTurns(model, stricter, { ...options, maxSteps });
      if (result.violation) return swapIn(history, swapped, involvedIn(part, result.violation));
      if (result.reason) return { reason: result.reason };
      maxSteps = Math.max(0, maxSteps - result.steps);
    }
  }
  const shared = history.length > JOINT_SEARCH.operations ? [] : sharedTies(history);
  if (shared.length === 0) return undefined;
  const numbered = history.map((one, input) => ({ ...one, input, metadata: undefined }));
  const { result } = yield* checkInTurns(keepingOrder(model, history), numbered, JOINT_SEARCH);
  return result.violation && swapIn(history, shared, involvedIn(history, result.violation));
}

/** Returns the ties at the times at which several clients have one. */
function sharedTies(history: History): Tie[] {
  return [...Map.groupBy(tiesOf(history), ([, { call }]) => call).values()]
    .filter((ties) => ties.some(([{ clientId }]) => clientId !== ties[0]![0].clientId))
    .flat();
}

/** The state of every object, and the number of each client's completed operations so far. */
type JointState = readonly [objects: readonly unknown[], done: readonly number[]];

/** Returns a model of all objects that keeps each client's order. An input is an index. */
function keepingOrder(given: AnyModel, history: History): Model<JointState, number, unknown> {
  const model = withoutStaleShortcuts(given);
  const keys = history.map(({ input }) => model.partitionKey?.(input));
  const [objects, clients] = [keys, history.map(({ clientId }) => clientId)].map((all) => [
    ...new Set<unknown>(all),
  ]) as [unknown[], unknown[]];
  const counts = clients.map(() => 0);
  const earlier = new Map<unknown, number>();
  for (const one of history.toSorted(inClientOrder)) {
    const client = clients.indexOf(one.clientId);
    earlier.set(one, one.return === undefined ? counts[client]! : counts[client]!++);
  }
  // A built-in model compares a value such as a Map by its identity.
  const identities = new Map<unknown, number>();
  const keyOfState = (state: unknown): unknown =>
    model.stateKey?.(state) ??
    contentKeyIfAny(state) ??
    identities.get(state) ??
    identities.set(state, identities.size).size - 1;
  return {
    name: model.name,
    init: () => [objects.map(() => model.init()), clients.map(() => 0)],
    step([states, done], index) {
      const operation = history[index]!;
      const [object, client] = [objects.indexOf(keys[index]), clients.indexOf(operation.clientId)];
      if (done[client]! < earlier.get(operation)!) return ILLEGAL;
      const after = model.step(states[object], operation.input, operation.output);
      if (after === ILLEGAL) return ILLEGAL;
      const count = done[client]! + (operation.return === undefined ? 0 : 1);
      return [states.with(object, after), done.with(client, count)];
    },
    stateKey: ([states, done]) => JSON.stringify([states.map(keyOfState), done]),
    describeState: () => '',
  };
}

function involvedIn(history: History, { index, operations }: Violation<unknown, unknown>): History {
  return [index, ...operations].map((one) => history[one]!);
}

/** Describes one of the ties, preferably one with an operation of the contradiction. */
function swapIn(history: History, ties: readonly Tie[], involved: History): Swap {
  const [, second] = ties.find((tie) => tie.some((one) => involved.includes(one))) ?? ties[0]!;
  return { reason: 'ambiguous', ambiguity: swapAmbiguity(history, second) };
}

/** Describes a pass that needs a swap, given the second operation of a tie. */
export function swapAmbiguity(history: History, second: History[number]): Ambiguity {
  const message =
    `${shown(second.input)} is called at the time at which its client's previous operation ` +
    'returns, and the history passes only if such operations swap. Record it with a finer clock';
  return ambiguityAt(history.indexOf(second), second, message);
}

import { expect, test } from 'vitest';
import { checkOperations } from './check.ts';
import type { Operation } from './history/operation.ts';
import { ILLEGAL, type Model } from './model/model.ts';
import { closedLoop } from './testing/closed-loop.ts';
import { workloadOf } from './testing/every-workload.ts';
import { isLinearizable } from './testing/oracle.ts';
import { randomSource } from './testing/random-source.ts';

type History = readonly Operation<unknown, unknown>[];

/** Tries every order that respects real time and the order of each client's listed operations. */
function keepsClientOrder(
  model: Model<unknown, unknown, unknown>,
  left: History,
  states: ReadonlyMap<unknown, unknown> = new Map(),
): boolean {
  if (left.every((one) => one.return === undefined)) return true;
  return left.some((next, place) => {
    const precedes = ({ clientId, return: end = Infinity }: History[number], i: number): boolean =>
      end < next.call || (i < place && clientId === next.clientId && end === next.call);
    if (left.some(precedes)) return false;
    const key = model.partitionKey?.(next.input);
    const before = states.has(key) ? states.get(key) : model.init();
    const after = model.step(before, next.input, next.output);
    if (after === ILLEGAL) return false;
    return keepsClientOrder(model, left.toSpliced(place, 1), new Map(states).set(key, after));
  });
}

test.each(['register', 'cas-register', 'queue', 'versioned-kv'])(
  'a history of %s is unknown exactly if it needs a swap',
  (name) => {
    let swaps = 0;
    for (let seed = 0; seed < 1500; seed++) {
      const random = randomSource(seed);
      const workload = workloadOf(name, { keys: 1 + random.below(2), values: 3 });
      const { model } = workload;
      const legal = closedLoop(workload, { operations: 6, clients: 1 + random.below(3) }, random);
      const history = legal
        .filter((one) => one.return !== undefined)
        .map(({ clientId, input, call, output, return: end }) => ({
          clientId,
          input,
          call: call >> 3,
          return: end! >> 3,
          output: random.chance(20) ? workload.guess(random, input) : output,
        }));
      const needsSwap = isLinearizable(model, history) && !keepsClientOrder(model, history);
      const { reason } = checkOperations(model, history);
      expect(reason, `seed ${seed}`).toBe(needsSwap ? 'ambiguous' : undefined);
      if (needsSwap) swaps++;
    }
    expect(swaps).toBeGreaterThan(20);
  },
);

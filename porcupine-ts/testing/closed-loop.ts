import { ILLEGAL, type Model } from '../model/model.ts';
import type { Operation } from '../history/operation.ts';
import type { RandomSource } from './random-source.ts';

/** Generates operations and correct results for a model. */
export interface Workload<S, I, O> {
  readonly model: Model<S, I, O>;
  /** Returns a client's next input. `stateOf` returns the current state of an input's key. */
  ask(random: RandomSource, client: number, stateOf: (input: I) => S): I;
  /** Returns a correct result for `input` in `state`, chosen at random if several are correct. */
  answer(random: RandomSource, state: S, input: I): O;
}

/** The size and concurrency of a generated history. */
export interface LoopOptions {
  readonly operations: number;
  readonly clients: number;
  /** Percentage of operations that never return. About half of them take effect. Default: 0. */
  readonly pendingPercent?: number;
}

/** A call that has not returned. */
interface OpenCall<I, O> {
  readonly input: I;
  readonly call: number;
  /** True if the call will never return. */
  readonly crashes: boolean;
  /** The result, once the call has taken effect. */
  readonly output?: O;
}

/**
 * Generates a linearizable history by randomly interleaving the clients' calls, effects and
 * returns, with one object per key. Timestamps are distinct. Calls still in progress at the end are
 * pending.
 */
export function closedLoop<S, I, O>(
  workload: Workload<S, I, O>,
  options: LoopOptions,
  random: RandomSource,
): Operation<I, O>[] {
  const { model } = workload;
  const states = new Map<string, S>();
  const keyOf = (input: I): string => model.partitionKey?.(input) ?? '';
  const stateOf = (input: I): S => states.get(keyOf(input)) ?? model.init();
  const open = new Map<number, OpenCall<I, O>>();
  const history: Operation<I, O>[] = [];
  for (let clock = 0; history.length < options.operations; clock++) {
    const client = random.below(options.clients);
    const current = open.get(client);
    if (current === undefined) {
      const input = workload.ask(random, client, stateOf);
      const crashes = random.chance(options.pendingPercent ?? 0);
      open.set(client, { input, call: clock, crashes });
      continue;
    }
    const { input, call, crashes, output } = current;
    if (output !== undefined || (crashes && random.chance(50))) {
      const end = crashes ? {} : { output, return: clock };
      history.push({ clientId: client, input, call, ...end });
      open.delete(client);
      continue;
    }
    const answer = workload.answer(random, stateOf(input), input);
    const after = model.step(stateOf(input), input, answer);
    if (after === ILLEGAL) {
      // The operation cannot take effect now, like an acquire of a lock that is held. Let its
      // client crash 20% of the time, because otherwise all clients could end up blocked forever.
      open.set(client, { input, call, crashes: random.chance(20) });
      continue;
    }
    states.set(keyOf(input), after);
    open.set(client, { ...current, output: answer });
  }
  // The run is over. Record the calls that are still in progress as pending operations.
  for (const [clientId, { input, call }] of open) history.push({ clientId, input, call });
  return history;
}

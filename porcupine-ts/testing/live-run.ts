import { ILLEGAL } from '../model/model.ts';
import type { OnlineChecker } from '../online/online-checker.ts';
import type { Workload } from './closed-loop.ts';
import type { RandomSource } from './random-source.ts';

/** The size and concurrency of a generated run that is fed to the online checker. */
export interface LiveOptions {
  readonly operations: number;
  readonly clients: number;
  /** Percentage of calls that are abandoned. About half of them take effect. Default: 0. */
  readonly abandonPercent?: number;
}

/** A call that has neither returned nor been abandoned. */
interface OpenCall<I, O> {
  readonly id: number;
  readonly input: I;
  /** The result, once the call has taken effect. */
  readonly output?: O;
}

/**
 * Feeds an online checker with randomly interleaved operations on correct, non-blocking objects. No
 * history is stored, so any memory growth comes from the checker.
 *
 * @param onSettled - called with the number of settled operations each time one settles
 */
export function liveRun<S, I, O>(
  { model, ask, answer }: Workload<S, I, O>,
  checker: OnlineChecker<S, I, O>,
  { operations, clients, abandonPercent = 0 }: LiveOptions,
  random: RandomSource,
  onSettled: (count: number) => void,
): void {
  const states = new Map<string, S>();
  const keyOf = (input: I): string => model.partitionKey?.(input) ?? '';
  const stateOf = (input: I): S => states.get(keyOf(input)) ?? model.init();
  const open = new Map<number, OpenCall<I, O>>();
  let called = 0;
  for (let settled = 0; settled < operations;) {
    const client = random.below(clients);
    const current = open.get(client);
    if (current === undefined) {
      const input = ask(random, client, stateOf);
      open.set(client, { id: called, input });
      checker.call(called++, client, input);
      continue;
    }
    const { id, input, output } = current;
    const crashes = random.chance(abandonPercent);
    if (output === undefined && !crashes) {
      const said = answer(random, stateOf(input), input);
      const after = model.step(stateOf(input), input, said);
      if (after === ILLEGAL)
        throw new Error('liveRun needs a workload whose operations never block');
      states.set(keyOf(input), after);
      open.set(client, { ...current, output: said });
      continue;
    }
    if (crashes) checker.abandon(id);
    else checker.return(id, output);
    open.delete(client);
    onSettled(++settled);
  }
}

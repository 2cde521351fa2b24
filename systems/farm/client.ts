import type { Env } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import { checkSteps, type Step } from '../parts/transaction.ts';
import type { Layout } from './manager.ts';
import { OUT } from './server.ts';

/** An application, with one transaction at a time. Its machine coordinates them. */
export class Application {
  private readonly env: Env;
  private readonly layout: Layout;
  /** In the order in which it turns to them. */
  private machines: readonly string[];
  private number = 0;

  /** @param machine the one that it runs on */
  constructor(env: Env, layout: Layout, machine: number) {
    this.env = env;
    this.layout = layout;
    this.machines = [...layout.machines.slice(machine), ...layout.machines.slice(0, machine)];
  }

  /**
   * Carry out all steps, or none, as often as it takes.
   * @param done given what the steps have found; undefined if its machine is lost, and only others
   *   will ever know how it has ended
   * @throws RangeError if that is no transaction; then no machine has heard of it
   */
  transact(steps: readonly Step[], done: (values?: readonly number[]) => void): void {
    checkSteps(steps);
    const { env, layout } = this;
    const { repeatMs, giveUpMs } = layout;
    const request = { number: this.number++, steps };
    let isOver = false;
    const end = (values?: readonly number[]): void => {
      if (isOver) return;
      isOver = true;
      giveUp.cancel();
      if (values === undefined) this.machines = [...this.machines.slice(1), this.machines[0]!];
      done(values);
    };
    const giveUp = env.setTimer(giveUpMs, () => end());
    const take = (answer: readonly number[] | typeof OUT): void =>
      end(answer === OUT ? undefined : answer);
    const options = { repeatMs, isOver: () => isOver };
    retryUntilReply(env, this.machines.slice(0, 1), 'transact', request, take, options);
  }
}

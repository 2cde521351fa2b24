import { type Env, firstRequestNumber } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import { checkSteps, type Step } from '../parts/transaction.ts';
import type { Layout } from './manager.ts';
import { REMOVED, type Session } from './server.ts';

/**
 * A client of FaRM. It runs one transaction at a time, and the machine on which it runs acts as the
 * coordinator.
 */
export class Application {
  private readonly env: Env;
  private readonly layout: Layout;
  /** The machine on which the application runs, followed by its fallback machines in order. */
  private machines: readonly string[];
  private number: number;
  /** The session at the application's machine. Undefined after a failure, until one accepts it. */
  private session: Session | undefined;

  /** @param machine the index of the machine on which the application starts */
  constructor(env: Env, layout: Layout, machine: number, session: Session = {}) {
    this.session = session;
    this.env = env;
    this.number = firstRequestNumber(env);
    this.layout = layout;
    this.machines = [...layout.machines.slice(machine), ...layout.machines.slice(0, machine)];
  }

  /**
   * Executes the steps as one transaction.
   * @param done receives the value that each step read. It receives undefined if the
   *   application's machine was removed or did not reply in time. In that case the outcome is
   *   unknown, and the application moves to another machine
   * @throws RangeError if the steps are invalid. Nothing is sent in that case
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
      if (values === undefined) this.moveTo(1, undefined);
      done(values);
    };
    const giveUp = env.setTimer(giveUpMs, () => end());
    const onReply = (reply: readonly number[] | typeof REMOVED): void =>
      end(reply === REMOVED ? undefined : reply);
    const options = { repeatMs, isOver: () => isOver };
    const send = (): void => {
      const args = { ...request, ...this.session };
      retryUntilReply(env, this.machines.slice(0, 1), 'transact', args, onReply, options);
    };
    const onAttached = (session: Session, machine: string): void => {
      this.moveTo(this.machines.indexOf(machine), session);
      send();
    };
    if (this.session === undefined)
      retryUntilReply(env, this.machines, 'attach', {}, onAttached, options);
    else send();
  }

  protected moveTo(position: number, session: Session | undefined): void {
    this.machines = [...this.machines.slice(position), ...this.machines.slice(0, position)];
    this.session = session;
  }
}

import type { Env } from '../../sim/index.ts';
import { GroupCaller } from '../parts/retry.ts';
import { checkSteps, type Step } from '../parts/transaction.ts';
import type { TransactionRequest } from './coordinator.ts';

/** A client of one coordinator, with one transaction at a time. */
export class TransactionClient {
  private readonly asker: GroupCaller;
  private readonly nodes: readonly string[];
  private number = 0;

  constructor(env: Env, nodes: readonly string[], repeatMs: number) {
    this.asker = new GroupCaller(env, repeatMs);
    this.nodes = nodes;
  }

  /**
   * Carry out all steps, or none, as often as it takes.
   * @param done given the values that the steps have found
   * @throws RangeError if that is no transaction; then no server has heard of it
   */
  transact(steps: readonly Step[], done: (values: readonly number[]) => void): void {
    checkSteps(steps);
    const request: TransactionRequest = { number: this.number++, steps };
    this.asker.ask(this.nodes, 'transact', request, done);
  }
}

import { type Env, firstRequestNumber } from '../../sim/index.ts';
import { GroupCaller } from '../parts/retry.ts';
import { checkSteps, type Step } from '../parts/transaction.ts';
import type { TransactionRequest } from './contract.ts';

/** A client of one coordinator. It runs one transaction at a time. */
export class TransactionClient {
  private readonly caller: GroupCaller;
  private readonly coordinator: readonly string[];
  private nextNumber: number;

  /**
   * Creates a client.
   * @param coordinator the nodes that replicate the coordinator
   */
  constructor(env: Env, coordinator: readonly string[], repeatMs: number) {
    this.caller = new GroupCaller(env, repeatMs);
    this.coordinator = coordinator;
    this.nextNumber = firstRequestNumber(env);
  }

  /**
   * Executes the steps atomically. The request is retransmitted until the transaction has
   * committed.
   * @param done receives the value that each step read
   * @throws RangeError if the steps are invalid. Nothing is sent in that case
   */
  transact(steps: readonly Step[], done: (values: readonly number[]) => void): void {
    checkSteps(steps);
    const request: TransactionRequest = { number: this.nextNumber++, steps };
    this.caller.ask(this.coordinator, 'transact', request, done);
  }
}

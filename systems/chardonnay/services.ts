/** The epoch service and the transaction store. Each is a small state machine. */
import type { Env } from '../../sim/index.ts';
import { JsonMachine } from '../parts/json-machine.ts';
import { serveWithCheckQuorum } from '../parts/service.ts';
import type { DecideRequest, Decision } from './contract.ts';

export interface EpochRequest {
  readonly op: 'read' | 'next';
}

class EpochCounter extends JsonMachine<number> {
  doOp({ op }: EpochRequest): number {
    if (op === 'next') this.state++;
    return this.state;
  }
}

/**
 * Runs the epoch service, which starts a new epoch every `epochMs` while it is up.
 * @param onEpoch receives the current epoch before any other node can learn of it
 */
export function serveEpochs(
  env: Env,
  nodes: readonly string[],
  epochMs: number,
  onEpoch: (epoch: number) => void = () => {},
): void {
  const replica = serveWithCheckQuorum(env, nodes, new EpochCounter(1), {
    onApplied: (_, epoch) => onEpoch(Number(epoch)),
  });
  const tick = (): void => {
    if (replica.isLeader()) replica.submit({ op: 'next' }, (epoch) => env.show({ epoch }));
    env.setTimer(epochMs, tick);
  };
  env.setTimer(epochMs, tick);
}

/** The transaction store. The first decision about a transaction is final. */
export class TransactionStore extends JsonMachine<Record<string, Decision>> {
  constructor() {
    super({});
  }

  doOp({ tx, decision }: DecideRequest): Decision {
    // The store holds only decisions. Otherwise a solution could keep its data here.
    if (decision !== 'COMMITTED' && decision !== 'ABORTED') {
      const got = JSON.stringify(decision);
      throw new TypeError(`the transaction store accepts 'COMMITTED' or 'ABORTED', not ${got}`);
    }
    return (this.state[tx] ??= decision);
  }
}

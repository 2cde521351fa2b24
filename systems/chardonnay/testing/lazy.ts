/**
 * A fake without locks, versions or epochs. One range's log executes whole transactions, and a
 * snapshot is an ordinary read that is labelled with the previous epoch.
 */
import { FIRST_BALANCE } from '../../../framework/authoring/index.ts';
import { JsonMachine } from '../../parts/json-machine.ts';
import { GroupCaller } from '../../parts/retry.ts';
import { serveMachine } from '../../parts/service.ts';
import type { Step } from '../../parts/transaction.ts';
import type { DatabaseClient } from '../contract.ts';
import type { ChardonnayLayers } from '../layers.ts';

class Bank extends JsonMachine<{
  changes: Record<string, number>;
  replies: Record<string, number[]>;
}> {
  doOp({ id, steps }: { readonly id: string; readonly steps: readonly Step[] }): number[] {
    const { changes, replies } = this.state;
    return (replies[id] ??= steps.map(({ key, add = 0 }) => {
      const before = changes[key] ?? 0;
      changes[key] = before + add;
      return FIRST_BALANCE + before;
    }));
  }
}

export const lazy: Partial<ChardonnayLayers> = {
  makeRangeServer(env, { replicas }) {
    const log = serveMachine(env, replicas, new Bank({ changes: {}, replies: {} }));
    return {
      loggedLease: () => ({ holder: log.leader() ?? '', until: 0 }),
      isRaftLeader: () => log.isLeader(),
      lockedKeys: () => [],
    };
  },
  makeChardonnayClient(env, { ranges, epochs, repeatMs }) {
    const caller = new GroupCaller(env, repeatMs);
    let requests = 0;
    const transact: DatabaseClient['transact'] = (steps, done) => {
      const id = `${env.id}.${env.incarnation}.${requests++}`;
      caller.ask(ranges['r0']!, 'ask', { id, steps }, done);
    };
    return {
      transact,
      readSnapshot: (keys, done) =>
        caller.ask(epochs, 'ask', { op: 'read' }, (epoch: number) => {
          const steps = keys.map((key) => ({ key }));
          transact(steps, (values) => done(values, epoch - 1));
        }),
    };
  },
};

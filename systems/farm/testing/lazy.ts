/** A fake that uses no region: the coordinator on machine s0 keeps all balances in a map. */
import { FIRST_BALANCE } from '../../../framework/authoring/index.ts';
import type { TransactRequest } from '../contract.ts';
import type { FarmLayers } from '../reference.ts';

export const lazy: Partial<FarmLayers> = {
  makeFarmCoordinator({ env }) {
    const balances = new Map<string, number>();
    const replies = new Map<string, number[]>();
    env.serve({
      execute({ client, number, steps }: TransactRequest & { readonly client: string }) {
        const reply =
          replies.get(`${client} ${number}`) ??
          steps.map(({ key, add = 0 }) => {
            const balance = balances.get(key) ?? FIRST_BALANCE;
            balances.set(key, balance + add);
            return balance;
          });
        replies.set(`${client} ${number}`, reply);
        return reply;
      },
    });
    return {
      transact: (request, client) =>
        env.call('s0', 'execute', { ...request, client }) as Promise<number[] | undefined>,
      onLockReply() {},
      onNewConfiguration() {},
      onConfigurationCommitted() {},
      undecided: () => [],
      onRecovered() {},
      unfinished: () => [],
    };
  },
};

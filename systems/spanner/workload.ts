import {
  accounts,
  bankWorkload,
  type ClientLoad,
  type ClientNeeds,
  type ClientPlan,
  drawBankClients,
  type DrawStream,
  type Transact,
  type Workload,
} from '../../framework/authoring/index.ts';

/**
 * Generates the transactions of the bank clients, and appends a read of a random account to half of
 * them. The extra read often involves another group, at which the transaction then holds only a
 * read lock.
 */
export function drawSpannerClients(
  stream: DrawStream,
  load: ClientLoad,
  needs?: ClientNeeds,
): ClientPlan[] {
  const keys = accounts(load.keys);
  return drawBankClients(stream, load, needs).map((client) => {
    const random = stream(`last reads/${client.id}`);
    const intents = client.intents.map((intent) => {
      const steps = [...(intent['steps'] as { key: string }[]), { key: random.pick(keys) }];
      return intent.op === 'audit' || random.chance(1, 2) ? intent : { ...intent, steps };
    });
    return { ...client, intents };
  });
}

export const spannerWorkload: Workload<ClientLoad, Transact> = {
  ...bankWorkload(),
  drawClients: drawSpannerClients,
};

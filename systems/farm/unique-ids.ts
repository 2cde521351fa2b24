import type { MakeFarmCoordinator } from './contract.ts';

/**
 * Appends a member's name to the transaction IDs of its coordinator, outside of that coordinator.
 * One that counts its attempts would otherwise reuse IDs after its machine has rejoined.
 */
export function withUniqueIds(make: MakeFarmCoordinator, member: string): MakeFarmCoordinator {
  const suffix = `@${member}`;
  const outward = <T extends { readonly tx: string }>(one: T): T => ({
    ...one,
    tx: one.tx + suffix,
  });
  const ifOwn = (tx: string, use: (own: string) => void): void => {
    if (tx.endsWith(suffix)) use(tx.slice(0, -suffix.length));
  };
  return (machine) => {
    const coordinator = make({
      ...machine,
      get configuration() {
        return machine.configuration;
      },
      report: (event) => machine.report(outward(event)),
      write: (type, contents, ...rest) => machine.write(type, contents.map(outward), ...rest),
    });
    return {
      transact: (request, client) => coordinator.transact(request, client),
      onLockReply: (reply) => ifOwn(reply.tx, (tx) => coordinator.onLockReply({ ...reply, tx })),
      onNewConfiguration: () => coordinator.onNewConfiguration(),
      onConfigurationCommitted: () => coordinator.onConfigurationCommitted(),
      undecided: () => coordinator.undecided().map(outward),
      onRecovered: (id, outcome) => ifOwn(id, (tx) => coordinator.onRecovered(tx, outcome)),
      unfinished: () => coordinator.unfinished(),
    };
  };
}

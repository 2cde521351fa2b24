/** Simplified name verification (§4.1). The consensus hashes form a skip list. */
import type { ThinClient, ThinClientConfig } from './contract.ts';
import type { BlockstackRules } from './rules.ts';

export function makeSkipListClient(
  { hash, log }: ThinClientConfig,
  rules: BlockstackRules,
): ThinClient {
  return {
    async operationsAt(target, trusted, fetchLevel) {
      let { height, consensus } = trusted;
      for (;;) {
        const { operations, operationsHash, previous } = await fetchLevel(height);
        if (hash(rules.consensusOver(operationsHash, previous)) !== consensus) {
          log(`rejected level ${height}: its hashes do not lead to the trusted consensus hash`);
          return undefined;
        }
        if (height === target) {
          if (rules.matchesOperations(hash(operations), operationsHash)) return operations;
          log(`rejected level ${height}: its operations do not match their hash`);
          return undefined;
        }
        // The trusted hash covers `previous`, so those hashes can now be trusted too.
        const jump = rules.jump(height - target);
        consensus = previous[jump]!;
        height -= 1 << jump;
      }
    },
  };
}

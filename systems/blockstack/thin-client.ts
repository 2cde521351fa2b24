/** Simplified name verification (§4.1). The consensus hashes form a skip list. */
import type { NameNodeConfig, ThinClient } from './contract.ts';
import type { BlockstackRules } from './rules.ts';

export function makeSkipListClient(
  { hash }: Pick<NameNodeConfig, 'hash'>,
  rules: BlockstackRules,
): ThinClient {
  return {
    async operationsAt(target, trusted, fetchLevel) {
      let { height, consensus } = trusted;
      for (;;) {
        const { operations, operationsHash, previous } = await fetchLevel(height);
        if (hash(rules.consensusOver(operationsHash, previous)) !== consensus) return undefined;
        if (height === target) {
          return rules.matchesOperations(hash(operations), operationsHash) ? operations : undefined;
        }
        // The trusted hash covers `previous`, so those hashes can now be trusted too.
        const jump = rules.jump(height - target);
        consensus = previous[jump]!;
        height -= 1 << jump;
      }
    },
  };
}

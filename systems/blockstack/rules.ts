import { CONFIRMATIONS, CONSENSUS_BLOCKS, type NameRecord, PREORDER_BLOCKS } from './contract.ts';

/**
 * The protocol rules of name nodes and thin clients. Tests override one of them to inject a bug.
 */
export interface BlockstackRules {
  /** Returns true if a block with this many blocks after it may be processed. */
  isSettled(blocksAfter: number): boolean;
  /** Returns the data that is hashed to form a preorder's commitment. */
  committedTo(name: string, salt: string, owner: string): readonly string[];
  /** Returns true if a preorder of this age, in blocks, allows a registration. */
  isPreordered(age: number | undefined): boolean;
  /** Returns true if a name with this record may be registered. */
  isFree(record: NameRecord | undefined): boolean;
  /** Returns true if `user` may update, transfer or revoke the name with this record. */
  mayChange(record: NameRecord, user: string): boolean;
  /**
   * Returns true if an operation's consensus hash is recent enough. `age` is in blocks, and is
   * undefined if the hash is unknown.
   */
  isRecent(age: number | undefined): boolean;
  /** Returns the data that is hashed to form a consensus hash. */
  consensusOver(operationsHash: string, previous: readonly string[]): unknown;
  /**
   * Returns the exponent i of a thin client's next jump, which goes 2^i levels back. `distance` is
   * the number of levels to its target.
   */
  jump(distance: number): number;
  /** Returns true if the hash of the fetched operations is the one that the level commits to. */
  matchesOperations(actualHash: string, operationsHash: string): boolean;
}

export const blockstackRules: BlockstackRules = {
  isSettled: (blocksAfter) => blocksAfter >= CONFIRMATIONS,
  committedTo: (name, salt, owner) => [name, salt, owner],
  isPreordered: (age) => age !== undefined && age >= 1 && age <= PREORDER_BLOCKS,
  isFree: (record) => record === undefined,
  mayChange: ({ owner, isRevoked }, user) => owner === user && !isRevoked,
  isRecent: (age) => age !== undefined && age <= CONSENSUS_BLOCKS,
  consensusOver: (operationsHash, previous) => [operationsHash, previous],
  jump: (distance) => 31 - Math.clz32(distance),
  matchesOperations: (actualHash, operationsHash) => actualHash === operationsHash,
};

/** Your Bitcoin node. README.md describes the task. */
import {
  type Block,
  DIFFICULTY,
  GENESIS,
  type MakeBitcoinNode,
  type PeerMessages,
  SUBSIDY,
  type Transaction,
} from 'faultlab/systems/bitcoin';

export const makeBitcoinNode: MakeBitcoinNode = (env, _config) => {
  // Your code here: the tree of blocks, the pool of transactions, and a timer for inventories.
  env.receive({
    block(_block: Block, _from) {},
    transaction(_transaction: Transaction) {},
    inventory(_inventory: PeerMessages['inventory'], _from) {},
    getData(_request: PeerMessages['getData'], _from) {},
  });

  return {
    // Your code here: build on the best chain, and include the pool's transactions.
    candidate: () => ({
      parent: GENESIS,
      miner: env.id,
      timeMs: env.monotonic(),
      difficulty: DIFFICULTY.initial,
      reward: SUBSIDY,
      transactions: [],
    }),
    onMined(_block) {},
    submit: (_transaction, done) => done(),
    bestChain: () => [],
    isConfirmed: (_id, _z) => false,
  };
};

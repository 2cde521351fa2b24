/** Your name node and thin client. README.md describes the task. */
import {
  FIRST_LEVEL,
  type MakeNameNode,
  type MakeThinClient,
  type Miner,
} from 'faultlab/systems/blockstack';

export const makeNameNode: MakeNameNode = (env, config) => {
  const miner = env.peer<Miner>(config.miner);
  env.spawn('follow', async () => {
    for (;;) {
      await miner.call('chain', { from: 1 });
      // Your code here: process the blocks that have enough confirmations.
      await env.sleep(config.blockMs);
    }
  });
  // Your code here: return the height that this node has processed, and the consensus data
  // (`Level`) and registered names at each height.
  return { height: () => 0, levelAt: (_height) => FIRST_LEVEL, namesAt: (_height) => new Map() };
};

export const makeThinClient: MakeThinClient = (_config) => ({
  async operationsAt(_height, _trusted, _fetchLevel) {
    // Your code here: start from the trusted consensus hash, and follow the hash links back to the
    // requested height. Verify everything that `fetchLevel` returns.
    return undefined;
  },
});

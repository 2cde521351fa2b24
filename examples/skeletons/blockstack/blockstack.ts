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
  // Your code here: return the real levels and names.
  return { height: () => 0, levelAt: (_height) => FIRST_LEVEL, namesAt: (_height) => new Map() };
};

export const makeThinClient: MakeThinClient = (_config) => ({
  async operationsAt(_height, _trusted, _fetchLevel) {
    // Your code here: follow the hashes from the trusted level back to the requested one.
    return undefined;
  },
});

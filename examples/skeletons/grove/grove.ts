/** Your replica of Grove's key/value store. README.md describes the task. */
import type { Request } from 'faultlab/systems';
import type { MakeGroveReplica, ReconfigurationRpcs } from 'faultlab/systems/grove';

/** The state that moves from one configuration to the next. It must be JSON. */
interface State {
  // Your code here: add the value of each key, and any other state that the replicas share.
  readonly next: number;
}

export const makeGroveReplica: MakeGroveReplica = (env, _config) => {
  // Your code here: load the state with env.disk.load, and renew the lease periodically.
  const rpcs: ReconfigurationRpcs<State> = {
    epoch: () => 0,
    // Your code here: seal the replica and return its state.
    getState: (_request) => undefined,
    // Your code here: enter the new epoch.
    setState: (_request) => false,
    // Your code here: start accepting writes.
    becomePrimary: (_request) => false,
  };
  env.serve({ ...rpcs });
  env.receive({
    write(_request: Request, _client) {
      // Your code here: apply the write, send it to the backups, and reply after the commit.
    },
    read(_request: Request, _client) {
      // Your code here: reply with env.send(client, 'reply', { number, value }).
    },
  });
};

/** Your implementation of a PBFT replica. README.md describes the task. */
import type { Env } from 'faultlab/sim';
import type { Signed } from 'faultlab/systems';
import type * as pbft from 'faultlab/systems/pbft';
import { Service } from 'faultlab/systems/pbft';

class Replica {
  readonly env: Env;
  readonly config: pbft.PbftConfig;
  readonly service: Service = new Service();

  constructor(env: Env, config: pbft.PbftConfig) {
    this.env = env;
    this.config = config;
    // Your code here: load the saved state from env.disk, and fill in the handlers.
    env.receive({
      request: (_message: Signed<pbft.Request>, _from) => {}, // §4.1
      'pre-prepare': (_message: Signed<pbft.PrePrepare>) => {}, // §4.2
      prepare: (_message: Signed<pbft.Vote>) => {},
      commit: (_message: Signed<pbft.Vote>) => {},
      checkpoint: (_message: Signed<pbft.Checkpoint>) => {}, // §4.3
      copy: (_message: pbft.Copy) => {},
      'view-change': (_message: Signed<pbft.ViewChange>) => {}, // §4.4
      'new-view': (_message: Signed<pbft.NewView>) => {},
      status: (_message: pbft.Status, _from) => {},
    });
  }
}

export const makePbftReplica: pbft.MakePbftReplica = (env, config) => new Replica(env, config);

/** Your implementation of Paxos. README.md describes the task. */
import type { Env } from 'faultlab/sim';
import type { MakePaxosPeer, PaxosConfig, PaxosPeer, Status } from 'faultlab/systems/paxos';

class Peer implements PaxosPeer {
  readonly env: Env;
  readonly config: PaxosConfig;

  constructor(env: Env, config: PaxosConfig) {
    this.env = env;
    this.config = config;
    // Your code here: load the acceptor's state from env.disk, and register your message handlers
    // with env.serve({ ... }) or env.receive({ ... }).
  }

  /** Starts proposing `value` for instance `seq`, and returns without waiting. */
  start(_seq: number, _value: unknown): void {
    // Your code here (§2.2). Call config.onLearned() when this peer learns a value.
  }

  /** Returns what this peer knows about instance `seq`, without contacting other peers. */
  status(_seq: number): Status {
    // Your code here.
    return { is: 'pending' };
  }

  /** Declares that this server will never again need the instances up to and including `seq`. */
  done(_seq: number): void {
    // Your code here.
  }
}

export const makePaxosPeer: MakePaxosPeer = (env, config) => new Peer(env, config);

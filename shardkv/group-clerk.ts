import {
  leaderSearch,
  type LeaderSearchRules,
  replicatedClerkPorts,
  replicatedClerkRules,
} from '../kvsrv/index.ts';
import { callServer } from '../kvsrv/replicated/clerk.ts';
import { rebuildable } from '../raft/factory.ts';
import type { Env, Peer } from '../sim/index.ts';
import type { GivesUp, GroupClerk, MakeGroupClerk, Tried } from './contract.ts';

type Method = keyof GroupClerk;

/** The functions that a group's clerk uses to send requests and to wait between retries. */
export interface GroupClerkPorts {
  /** Sends a request. Resolves with undefined if no reply arrives in time. */
  call(server: Peer, method: Method, args: unknown): Promise<unknown>;
  /**
   * Waits after the clerk has tried every server without finding the leader. `rounds` is the number
   * of such passes so far, starting at 1.
   */
  pause(env: Env, rounds: number): Promise<void>;
}

export const groupClerkPorts: GroupClerkPorts = {
  call: callServer,
  pause: replicatedClerkPorts.pause,
};

/**
 * The decisions shared with the lab 4 clerk: which server to try next, and whether a failed request
 * may have been executed.
 */
export type GroupClerkRules = LeaderSearchRules;

/** Builds the clerk for one group. It remembers the group's leader between requests. */
export function groupClerk(rules: GroupClerkRules, ports: GroupClerkPorts): MakeGroupClerk {
  const make: MakeGroupClerk = (env, servers) => {
    const askLeader = leaderSearch(env, servers.length, rules, (rounds) =>
      ports.pause(env, rounds),
    );
    const ask = <R>(method: Method, args: unknown, givesUp: GivesUp): Promise<Tried<R>> =>
      askLeader((i) => ports.call(servers[i]!, method, args), givesUp);
    return {
      get: (key, givesUp = never) => ask('get', { key }, givesUp),
      put: (args, givesUp = never) => ask('put', args, givesUp),
      freezeShard: (args, givesUp = never) => ask('freezeShard', args, givesUp),
      installShard: (args, givesUp = never) => ask('installShard', args, givesUp),
      deleteShard: (args, givesUp = never) => ask('deleteShard', args, givesUp),
    };
  };
  return rebuildable(make, groupClerk, { rules, ports });
}

/** Creates the reference clerk that sends requests to the servers of one shard group. */
export const makeGroupClerk: MakeGroupClerk = groupClerk(replicatedClerkRules, groupClerkPorts);

const never: GivesUp = () => false;

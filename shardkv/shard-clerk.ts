import { clerkRules, type ClerkRules, type GetReply, type PutReply } from '../kvsrv/index.ts';
import type { Env } from '../sim/index.ts';
import { type Gid, ownerOf, type ShardConfig } from './config.ts';
import type { GivesUp, GroupClerk, MakeShardClerk, Tried, WrongGroup } from './contract.ts';
import { knownGroups } from './known-groups.ts';

/** Maximum key length in characters. `MAX_VALUE` is the maximum value length. */
export const MAX_KEY = 1024;
/** Maximum value length in characters that the reference shard clerk accepts in a put. */
export const MAX_VALUE = 65_536;

/** Number of times to try all servers of a group before rereading the configuration. */
const ROUNDS = 2;

/**
 * The pause, in ms, before the clerk retries when no group serves a key's shard. It is short
 * because a shard usually moves quickly.
 */
const PAUSE_MS = 30;

export interface ShardClerkRules extends ClerkRules {
  /**
   * Returns how many attempts of the current put may have been executed by any group so far. Called
   * when the clerk stops trying one group.
   * @param before the number of such attempts at earlier groups
   * @param here the number of such attempts at the group that the clerk is leaving
   */
  carriedOver(before: number, here: number): number;
}

export const shardClerkRules: ShardClerkRules = {
  ...clerkRules,
  // Keep counting the uncertain attempts at earlier groups. If the old owner executed the put, the
  // write has moved with the shard, so a retry at the new owner can fail with ErrVersion.
  carriedOver: (before, here) => before + here,
};

/** The function that the shard clerk uses to wait between retries. */
export interface ShardClerkPorts {
  /**
   * Waits before the clerk retries. `rounds` is how often it has tried all of the key's possible
   * owners without success, starting at 1.
   */
  pause(env: Env, rounds: number): Promise<void>;
}

export const shardClerkPorts: ShardClerkPorts = {
  // Retry without a pause the first time. The first failure usually means that the clerk's
  // configuration is stale, and reading the configuration again fixes that.
  pause: async (env, rounds) => {
    if (rounds > 1) await env.sleep(PAUSE_MS);
  },
};

/**
 * Builds the lab 5 clerk. It finds the group that serves a key, and returns `ErrMaybe` if the
 * outcome of a put is unknown.
 */
export function shardClerk(rules: ShardClerkRules, ports: ShardClerkPorts): MakeShardClerk {
  return (env, configs, groups, options = {}) => {
    let config: ShardConfig | undefined = undefined;
    const clerkOf = knownGroups(groups);

    /**
     * Returns the groups that may serve a key: its current owner, and its next owner during a move.
     */
    const findOwners = async (key: string, rounds: number): Promise<GroupAddress[]> => {
      if (config !== undefined && rounds === 0) return [findOwner(config, key)];
      config = await configs.query();
      const next = rounds === 0 ? undefined : await configs.queryNext?.();
      const now = findOwner(config, key);
      const then = next === undefined ? now : findOwner(next, key);
      // During a move, try both the key's current owner and its next owner. The current owner may
      // have frozen the shard already, or the next owner may not have installed it yet.
      return then.gid === now.gid ? [now] : [now, then];
    };

    async function ask<R extends object>(
      key: string,
      deadline: number,
      tryAt: (clerk: GroupClerk, givesUp: GivesUp) => Promise<Tried<R | WrongGroup>>,
    ): Promise<Tried<R>> {
      let [sent, failed] = [0, 0];
      for (let rounds = 0; ; rounds++) {
        if (rounds > 0) await ports.pause(env, rounds);
        for (const place of await findOwners(key, rounds)) {
          const maxAttempts = ROUNDS * place.servers.length;
          const givesUp = (asked: number): boolean =>
            asked >= maxAttempts || env.monotonic() >= deadline;
          const tried = await tryAt(clerkOf(place.gid, place.servers), givesUp);
          sent += tried.sent;
          failed = rules.carriedOver(failed, tried.failed);
          const { reply } = tried;
          if (reply !== undefined && !isWrongGroup(reply)) return { reply, sent, failed };
          if (env.monotonic() >= deadline) return { reply: undefined, sent, failed };
        }
      }
    }

    return {
      async get(key) {
        checkLength('key', key, MAX_KEY);
        const { reply } = await ask<GetReply>(key, Infinity, (clerk, givesUp) =>
          clerk.get(key, givesUp),
        );
        return reply!;
      },

      async put(key, value, version) {
        checkLength('key', key, MAX_KEY);
        checkLength('value', value, MAX_VALUE);
        const deadline = env.monotonic() + (options.patienceMs ?? Infinity);
        const args = { key, value, version };
        const { reply, sent, failed } = await ask<PutReply>(key, deadline, (clerk, givesUp) =>
          clerk.put(args, givesUp),
        );
        return reply === undefined ? 'ErrMaybe' : rules.outcome(reply.err, { sent, failed });
      },
    };
  };
}

/** Creates the reference clerk that sends each request to the group that owns the key. */
export const makeShardClerk: MakeShardClerk = shardClerk(shardClerkRules, shardClerkPorts);

interface GroupAddress {
  readonly gid: Gid;
  readonly servers: readonly string[];
}

function findOwner(config: ShardConfig, key: string): GroupAddress {
  const gid = ownerOf(config, key);
  return { gid, servers: config.groups[gid]! };
}

function isWrongGroup(reply: object): reply is WrongGroup {
  return 'err' in reply && reply.err === 'ErrWrongGroup';
}

function checkLength(what: string, text: string, most: number): void {
  if (text.length <= most) return;
  throw new RangeError(`the ${what} has ${text.length} characters, but the limit is ${most}`);
}

import type { Env } from '../sim/index.ts';
import type { KvClerk, MakeLock } from './contract.ts';
import { FREE, lockRules, type LockRules } from './lock-rules.ts';

/** While a client waits for the lock, its maximum backoff doubles this many times: 2 to 64 ms. */
const DOUBLINGS = 5;

/** How a client waits for a lock that is held. */
export interface LockPorts {
  /** Waits before checking the lock again. `looked` is the number of earlier attempts. */
  backOff(env: Env, looked: number): Promise<void>;
}

export const lockPorts: LockPorts = {
  // Randomised exponential backoff, so that waiters neither retry in lockstep nor flood the server.
  backOff: (env, looked) => env.sleep(env.random.between(1, 2 << Math.min(looked, DOUBLINGS))),
};

/**
 * Builds the lab 2 lock: a key that contains the holder's id, or is empty. A versioned put is a
 * compare-and-set, so only one of the clients that saw the lock free can acquire it.
 */
export function lock(rules: LockRules, ports: LockPorts): MakeLock {
  return (env: Env, clerk: KvClerk, name: string) => {
    const key = rules.keyOf(name);
    const id = rules.holderId(env.random.token());
    return {
      async acquire() {
        for (let looked = 0; ; looked++) {
          const reply = await clerk.get(key);
          if (rules.isHeldBy(reply, id)) return;
          if (rules.isFree(reply)) {
            if (rules.hasAcquired(await clerk.put(key, id, reply.version))) return;
            continue;
          }
          await ports.backOff(env, looked);
        }
      },

      async release() {
        for (;;) {
          const reply = await clerk.get(key);
          if (!rules.isHeldBy(reply, id)) return;
          if (rules.hasReleased(await clerk.put(key, FREE, reply.version))) return;
        }
      },
    };
  };
}

/** Creates the reference lock of lab 2, which stores its holder's ID in a key/value server. */
export const makeLock: MakeLock = lock(lockRules, lockPorts);

/**
 * @module The contract of COPS. An implementation exports `makeCopsServer` and `makeCopsClient`,
 *   and chooses its own messages. `faultlab init cops FOLDER` writes a skeleton and a handout.
 */
import type { Env } from '../../sim/index.ts';

/** The settings of a server or client. */
export interface CopsConfig {
  /**
   * The node names of each datacenter's servers. Servers with the same index store the same keys.
   */
  readonly datacenters: readonly (readonly string[])[];
  /** The index of this node's datacenter. */
  readonly datacenter: number;
  /** True for COPS-GT. If false, `getTransaction` is never called. */
  readonly hasTransactions: boolean;
  /** The longest time that one attempt of a get transaction may take, in ms (§5.1). */
  readonly transTimeMs: number;
  /** The time after which an unanswered message should be sent again, in ms. */
  readonly repeatMs: number;
}

/** A COPS client with a single causal context (§4.3). Callers run one operation at a time. */
export interface CopsClient {
  /** Returns the key's value, or null if the key has not been written. */
  get(key: string): Promise<string | null>;
  put(key: string, value: string): Promise<void>;
  /** Returns the values of several keys from one causally consistent state, in the keys' order. */
  getTransaction(keys: readonly string[]): Promise<readonly (string | null)[]>;
}

/** Starts a server. It is called again after each crash, and must recover from `env.disk`. */
export type MakeCopsServer = (env: Env, config: CopsConfig) => object;

/** Creates a client. It may send messages only to the servers of its own datacenter. */
export type MakeCopsClient = (env: Env, config: CopsConfig) => CopsClient;

/** Returns the server that stores a key in this node's datacenter. */
export function serverOf({ datacenters, datacenter }: CopsConfig, key: string): string {
  const servers = datacenters[datacenter]!;
  let sum = 0;
  for (let i = 0; i < key.length; i++) sum += key.charCodeAt(i);
  return servers[sum % servers.length]!;
}

/** The names that a server may pass to `env.point`, so that scenarios can crash it there. */
export const crashPoints: readonly string[] = ['put:saved', 'remote:before-commit'];

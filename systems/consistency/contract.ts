/**
 * @module The contract of the replicated register. An implementation exports `makeRegisterReplica`
 *   and `makeRegisterClient`, and chooses its own messages. `faultlab init consistency FOLDER`
 *   writes a skeleton and a handout.
 */
import type { Env } from '../../sim/index.ts';

/** The guarantee that the register must give. `causal` means causal+ consistency. */
export type Strength = 'linearizable' | 'sequential' | 'causal' | 'eventual';

/** The settings of the replicas and the clients. */
export interface RegisterConfig {
  readonly strength: Strength;
  /** The node names of the replicas. A site is an index into this list. */
  readonly replicas: readonly string[];
  /** For `eventual`: the number of replies that a read waits for (R). */
  readonly readQuorum: number;
  /** For `eventual`: the number of acknowledgements that a write waits for (W). */
  readonly writeQuorum: number;
  /** For `eventual`: the time between two rounds of anti-entropy, in ms. */
  readonly gossipMs: number;
  /** The time after which an unanswered message should be sent again, in ms. */
  readonly repeatMs: number;
}

/**
 * One client session. It has one operation in progress at a time. `site` is the replica that the
 * operation should use, and may differ from one operation to the next.
 */
export interface RegisterClient {
  /** Returns the key's value, or null if the key has not been written. */
  read(key: string, site: number): Promise<string | null>;
  write(key: string, value: string, site: number): Promise<void>;
}

/** Starts a replica. Replicas do not crash, so they may keep their state in memory. */
export type MakeRegisterReplica = (env: Env, config: RegisterConfig) => object;

/** Creates a client session. */
export type MakeRegisterClient = (env: Env, config: RegisterConfig) => RegisterClient;

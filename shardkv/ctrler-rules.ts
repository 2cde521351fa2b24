import type { GetReply } from '../kvsrv/index.ts';
import { configText, parseConfig, type ShardConfig } from './config.ts';
import type { ChangeResult } from './contract.ts';

/** A configuration as read from the store. */
export interface Stored {
  /** Undefined if no configuration has been stored yet. */
  readonly config: ShardConfig | undefined;
  /** The version of the store's key, needed for the put that replaces it. */
  readonly version: number;
}

/** The controller's two stored configurations: the current one, and the one being moved to. */
export interface StoredConfigs {
  readonly current: Stored;
  readonly next: Stored;
}

/** Whether a controller can claim the number of the configuration that it wants to install. */
export type Claim =
  /** The number is free, so the controller should store its configuration as the next one. */
  | 'free'
  /** This configuration is already stored as the next one. */
  | 'posted'
  /** This configuration is already the current one. */
  | 'in force'
  /** The number is not available for this configuration. */
  | Exclude<ChangeResult, { readonly err: 'OK' }>;

/**
 * The controller's protocol rules, as pure functions. Tests override one of them to inject a bug.
 */
export interface CtrlerRules {
  /**
   * Decides whether the controller may store `config` under its configuration number. `isMaybe` is
   * true if the controller's earlier put of `config` may have succeeded.
   */
  claim(config: ShardConfig, both: StoredConfigs, isMaybe: boolean): Claim;
  /** Returns the configuration of an incomplete change that must be finished, if any. */
  unfinished(both: StoredConfigs): ShardConfig | undefined;
  /**
   * Returns true if a group has seen a later configuration than `num`, so the change is complete.
   */
  isSuperseded(num: number, seen: number): boolean;
  /**
   * Returns true if `config`, whose shards have all moved, may replace the current configuration.
   */
  mayReplace(current: ShardConfig | undefined, config: ShardConfig): boolean;
}

export const ctrlerRules: CtrlerRules = {
  // Storing `next` is a versioned put, so only one configuration can get each number. Two
  // controllers may work on the same configuration, because moves are idempotent.
  claim(config, { current, next }, isMaybe) {
    const now = current.config?.num ?? 0;
    if (config.num === now && isSame(config, current.config)) return 'in force';
    if (config.num <= now) {
      if (isMaybe && config.num < now) return { err: 'ErrMaybe' };
      return taken(
        `cannot change to configuration ${config.num}, because the current one is already ${now}`,
      );
    }
    if (config.num > now + 1)
      return taken(
        `cannot change to configuration ${config.num}, because the next number is ${now + 1}`,
      );
    if ((next.config?.num ?? 0) <= now) return 'free';
    if (isSame(config, next.config)) return 'posted';
    return taken(
      `another controller is already moving shards for a different configuration ${config.num}`,
    );
  },

  // Always finish the stored configuration, because some of its moves may already have happened.
  unfinished: ({ current, next }) =>
    (next.config?.num ?? 0) > (current.config?.num ?? 0) ? next.config : undefined,

  // A change starts only after the previous one is complete. So if a group has seen a later number,
  // another controller has already completed change `num`.
  isSuperseded: (num, seen) => seen > num,

  // A delayed controller must not roll the configuration back.
  mayReplace: (current, { num }) => (current?.num ?? 0) < num,
};

function isSame(one: ShardConfig, other: ShardConfig | undefined): boolean {
  return other !== undefined && configText(one) === configText(other);
}

function taken(reason: string): Claim {
  return { err: 'ErrTaken', reason };
}

/** Parses the store's reply to a get. */
export function storedIn({ value, version }: Pick<GetReply, 'value' | 'version'>): Stored {
  return { config: version === 0 ? undefined : parseConfig(value), version };
}

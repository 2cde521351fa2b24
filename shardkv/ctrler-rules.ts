import type { GetReply } from '../kvsrv/index.ts';
import { configText, parseConfig, type ShardConfig } from './config.ts';
import type { ChangeResult } from './contract.ts';

/** A configuration, as read from the key/value service in which the controller keeps its state. */
export interface Stored {
  /** Undefined if no configuration has been stored yet. */
  readonly config: ShardConfig | undefined;
  /**
   * The version of the key/value entry (`config/current` or `config/next`) that held this
   * configuration. A conditional put must pass this version to overwrite the entry.
   */
  readonly version: number;
}

/** The controller's two stored configurations: the current one, and the one being moved to. */
export interface StoredConfigs {
  readonly current: Stored;
  readonly next: Stored;
}

/**
 * The result of a controller's attempt to reserve a configuration number for a new configuration.
 */
export type Claim =
  /**
   * No configuration has this number yet, so the controller should store its own as the next one.
   */
  | 'free'
  /** The configuration that the controller wants to install is already stored as the next one. */
  | 'posted'
  /** The configuration that the controller wants to install is already the current one. */
  | 'in force'
  /** The controller cannot use the configuration's number, and returns this error. */
  | Exclude<ChangeResult, { readonly err: 'OK' }>;

/** The controller's protocol decisions, as pure functions. */
export interface CtrlerRules {
  /**
   * Decides whether the controller may store `config` under its configuration number. `isMaybe` is
   * true if the controller's earlier put of `config` may have succeeded.
   */
  claim(config: ShardConfig, both: StoredConfigs, isMaybe: boolean): Claim;
  /** Returns the configuration of an incomplete change that must be finished, if any. */
  unfinished(both: StoredConfigs): ShardConfig | undefined;
  /**
   * Returns true if another controller has already completed the change to configuration `num`.
   * `seen` is the newest configuration number that a group has reported.
   */
  isSuperseded(num: number, seen: number): boolean;
  /**
   * Returns true if the controller may store `config` as the current configuration. Called after
   * all shards have moved to their owners in `config`.
   */
  mayReplace(current: ShardConfig | undefined, config: ShardConfig): boolean;
}

export const ctrlerRules: CtrlerRules = {
  // A controller claims a configuration number by writing the key `next` with a versioned put, so
  // only one configuration can get each number. Two controllers may both work on the same
  // configuration, because shard moves are idempotent.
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
      `another controller has already proposed other contents for configuration ${config.num}`,
    );
  },

  // A `next` configuration that is newer than `current` must be finished and never abandoned,
  // because some of its shards may already have moved.
  unfinished: ({ current, next }) =>
    (next.config?.num ?? 0) > (current.config?.num ?? 0) ? next.config : undefined,

  // A configuration change starts only after the previous one is complete. So if a group has seen a
  // number above `num`, another controller has already completed the change to configuration `num`.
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

/** Parses the configuration in the key/value service's reply to a get. */
export function storedIn({ value, version }: Pick<GetReply, 'value' | 'version'>): Stored {
  return { config: version === 0 ? undefined : parseConfig(value), version };
}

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
export interface Both {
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

/** The controller's decisions, as pure functions. A known bug can replace any of them. */
export interface CtrlerRules {
  /**
   * Decides whether `config` can be installed. `isMaybe` is true if an earlier put may have
   * succeeded.
   */
  claim(config: ShardConfig, both: Both, isMaybe: boolean): Claim;
  /** Returns the configuration of an incomplete change that must be finished, if any. */
  unfinished(both: Both): ShardConfig | undefined;
  /** Returns true if a group's number `seen` shows that the change to `num` is already complete. */
  isSuperseded(num: number, seen: number): boolean;
  /**
   * Returns true if `config`, whose shards have all moved, may replace the current configuration.
   */
  mayReplace(current: ShardConfig | undefined, config: ShardConfig): boolean;
}

export const ctrlerRules: CtrlerRules = {
  // The versioned put of `next` gives each number to exactly one configuration. Two controllers may
  // work on the same configuration, because moves are idempotent.
  claim(config, { current, next }, isMaybe) {
    const now = current.config?.num ?? 0;
    if (config.num === now && isSame(config, current.config)) return 'in force';
    if (config.num <= now) {
      if (isMaybe && config.num < now) return { err: 'ErrMaybe' };
      return taken(`configuration ${now} is in force, so that ${config.num} is taken`);
    }
    if (config.num > now + 1) return taken(`configuration ${now} is in force: ${now + 1} is next`);
    if ((next.config?.num ?? 0) <= now) return 'free';
    if (isSame(config, next.config)) return 'posted';
    return taken(`shards are being moved to another configuration ${config.num}`);
  },

  // Always finish the stored configuration, because some of its moves may already have happened.
  unfinished: ({ current, next }) =>
    (next.config?.num ?? 0) > (current.config?.num ?? 0) ? next.config : undefined,

  // A newer change only starts once this one is current, so another controller has finished it.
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

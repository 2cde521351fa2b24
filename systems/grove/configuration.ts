/** The configuration service. It stores the current list of servers, and grants read leases. */
import type { Env } from '../../sim/index.ts';
import type { InEpoch } from '../parts/member.ts';
import type { View } from '../parts/membership.ts';
import type { GroveRules } from './rules.ts';

/** An epoch and its servers. The first server is the primary. */
export interface Configuration extends InEpoch {
  readonly servers: readonly string[];
}

/**
 * The result of `writeConfig`. It is `stale` if a higher epoch has been reserved. A number means
 * that the caller must retry after that many ms, when the last lease has expired.
 */
export type WriteResult = 'written' | 'stale' | number;

/** The service's persistent state. */
interface ServiceState extends Configuration {
  /** The highest reserved epoch. `change` is the ID of the reconfiguration that reserved it. */
  readonly reserved: number;
  readonly change: string;
  /** The time at which the last granted lease expires. */
  readonly leasesUntil: number;
  /** True if the epoch is ending, in which case the service grants no more leases for it. */
  readonly isEnding: boolean;
}

/** The settings of the configuration service. */
export interface ServiceOptions {
  /** The servers of epoch 0. They have an empty state and no primary. */
  readonly servers: readonly string[];
  readonly leaseMs: number;
  /** Called for each newly reserved epoch. */
  readonly onReserve: (epoch: number) => void;
  /** Called with the current servers whenever the service's state changes. */
  readonly onChange?: (servers: readonly string[]) => void;
}

const FILE = 'configuration';

/** Runs the configuration service on one node with a disk. */
export function serveConfiguration(env: Env, options: ServiceOptions, rules: GroveRules): void {
  const { servers, leaseMs, onReserve } = options;
  const initial = { epoch: 0, servers, reserved: 0, change: '', leasesUntil: 0, isEnding: true };
  let state = env.disk.load<ServiceState>(FILE, initial);
  const show = (): void => {
    const { epoch, reserved, leasesUntil } = state;
    env.show({ epoch, reserved, leasesUntil, servers: state.servers.join(' ') });
  };
  const update = (changes: Partial<ServiceState>): void => {
    state = { ...state, ...changes };
    env.disk.save(FILE, JSON.stringify(state));
    options.onChange?.(state.servers);
    show();
  };
  show();
  env.serve({
    /** Returns the current epoch and its servers to a client. */
    ask: (): View => ({ epoch: state.epoch, members: state.servers }),
    /**
     * Grants a read lease, and returns its expiry time. No newer epoch starts before that time.
     * Returns undefined if `epoch` is not the current epoch, or is about to end.
     */
    lease({ epoch }: InEpoch): number | undefined {
      if (epoch !== state.epoch || state.isEnding) return undefined;
      // A correction of the clock can move `earliest` back, but granted leases keep their end.
      update({ leasesUntil: Math.max(state.leasesUntil, env.interval().earliest + leaseMs) });
      return state.leasesUntil;
    },
    /**
     * Reserves a new epoch number for a reconfiguration, and returns it with the current servers. A
     * retransmission of the latest request gets the same epoch.
     */
    reserve({ change }: { readonly change: string }): Configuration {
      if (change !== state.change) {
        onReserve(state.reserved + 1);
        update({ reserved: state.reserved + 1, change });
      }
      return { epoch: state.reserved, servers: state.servers };
    },
    /**
     * Installs a new configuration, but only once all read leases of the old epoch have expired.
     */
    writeConfig({ epoch, servers: next }: Configuration): WriteResult {
      checkConfiguration({ epoch, servers: next }, state.reserved);
      if (epoch < state.reserved) return 'stale';
      if (epoch === state.epoch) return 'written';
      if (!state.isEnding) update({ isEnding: true });
      const now = env.interval();
      if (!rules.isOver(state.leasesUntil, now)) return Math.ceil(state.leasesUntil - now.earliest);
      update({ epoch, servers: next, isEnding: false });
      return 'written';
    },
  });
}

/** Throws unless a configuration has an epoch that was reserved, and holds only servers' names. */
function checkConfiguration({ epoch, servers }: Configuration, reserved: number): void {
  if (!(epoch <= reserved)) throw new RangeError(`writeConfig: epoch ${epoch} was never reserved`);
  if (Array.isArray(servers) && servers.every((name) => /^\w{1,16}$/.test(String(name)))) return;
  throw new TypeError(`writeConfig: expected names of servers, got ${JSON.stringify(servers)}`);
}

import { z } from 'zod';
import { PlanError } from '../../../sim/index.ts';

/** The kinds of fault that a search adds unless they are turned off. */
export const defaultKinds = ['crash', 'pause', 'partition', 'loss', 'delay', 'duplicate'] as const;

/** The kinds of fault that a search adds only on request, because many protocols exclude them. */
export const optionalKinds = [
  'clock',
  'drift',
  'slow',
  'disk',
  'corruption',
  'buggify',
  'writeback',
  'unsynced',
  'halfOpen',
  'reset',
  'terminate',
  'damage',
] as const;

export type AutoFaultKind = (typeof defaultKinds)[number] | (typeof optionalKinds)[number];

/** The kinds of fault that Faultlab can add by itself. */
export const autoFaultKinds: readonly AutoFaultKind[] = [...defaultKinds, ...optionalKinds];

/** The settings that change the disk profile instead of adding faults. */
export type DiskSetting = 'unsynced' | 'writeback';

export function isDiskSetting(name: string): name is DiskSetting {
  return name === 'unsynced' || name === 'writeback';
}

/** Returns the setting that lets a search choose a disk profile. */
export function settingOfDisk(profile: string | undefined): DiskSetting {
  return profile === 'writeback' ? 'writeback' : 'unsynced';
}

/**
 * States which faults a protocol tolerates, and therefore which ones a search adds. Set a kind to
 * true or false, or to a list of nodes to restrict it to those nodes. `loss`, `delay` and
 * `duplicate` then affect only messages from or to them.
 *
 * `crash`, `pause`, `partition`, `loss`, `delay` and `duplicate` are on by default, but clients do
 * not crash. These kinds are off by default:
 * - `clock` sets `env.now()` forward or back, and leaves `env.monotonic()` and timers alone.
 * - `drift` makes a node's clocks and timers up to 1% too fast or too slow.
 * - `slow` slows down a node's steps, its fsyncs, its hardware or the waking of its tasks.
 * - `disk` makes a server's reads, writes and fsyncs throw, or fills its disk. If the server does
 *   not catch the error and may crash, it crashes and restarts.
 * - `corruption` makes a server's disk return damaged, misplaced or stale data without an error.
 * - `buggify` enables the points that the code marks with `env.buggify`.
 * - `unsynced` makes a crash tear or reorder the writes that were not synced. By default a crash
 *   loses all of them, and with `false` it loses none, even outside a search. It takes no list of
 *   nodes, and has no effect where the scenario or the test has chosen a disk profile.
 * - `writeback` is like `unsynced`, but uses the disk profile of that name. A crash can then leave
 *   zeros in a file, tear an overwrite, or end only the process before a later one cuts the power.
 *   Together with `disk`, a failed fsync leaves a hole. A log needs checksums to survive this.
 * - `halfOpen` adds crashes of which a node's TCP peers are never told. A peer that only reads then
 *   needs keep-alive or a timeout. `all` does not turn this on, and `crash` limits its nodes.
 * - `reset` resets the TCP connections of Node.js programs.
 * - `terminate` sends SIGTERM to a Node.js program, and restarts it. A program that may not crash
 *   gets 5 s to exit.
 * - `damage` corrupts the messages to nodes that have the option `takesDamaged`.
 */
export interface AutoFaults extends Partial<
  Readonly<Record<AutoFaultKind, boolean | readonly string[]>>
> {
  /**
   * The setting of every kind that is not named, as in `{ all: true, corruption: false }`. A list
   * of nodes confines all faults to those nodes. `crash: false` also keeps this from turning on
   * `unsynced` and `terminate`, and `loss: false` from turning on `damage`. If `unsynced` is off,
   * or `corruption` is off or a list of nodes, `writeback` must be named.
   */
  readonly all?: boolean | readonly string[];
  /**
   * The maximum number of faults that are added to one run. A single lost or late message counts as
   * one. Default: no limit.
   */
  readonly maxFaults?: number;
  /**
   * The maximum number of servers that are crashed or paused at once, including those that the
   * scenario crashes with `t.crash`. Default: no limit.
   */
  readonly maxDown?: number;
  /**
   * The longest duration of a fault or delay, in ms, even if several combine. If one node sends to
   * another every `p` ms, and `p` is at most `maxMs / 2`, the added faults never leave the receiver
   * without a message for more than `maxMs + 2 * p` ms. By default, each single fault lasts at most
   * 5,000 ms, or three times the longest timer in the run, up to a minute.
   */
  readonly maxMs?: number;
  /**
   * The largest error that `clock` and `drift` together give one clock, in ms. Two clocks can
   * differ by twice as much. Default: `maxMs`.
   */
  readonly maxClockMs?: number;
}

/** The faults that could matter to a scenario, but that its search does not add. */
export interface UntriedFaults {
  /** The kinds that `autoFaults` turns off. */
  readonly off: readonly AutoFaultKind[];
  /** True if no unsynced write is lost, because the user has chosen the disk profile `perfect`. */
  readonly isDiskPerfect: boolean;
  /** The clients that never crash, although other nodes do. Default: none. */
  readonly sparedClients?: readonly string[] | undefined;
  /** The immune nodes, and `t.call`, if they exchange messages before healing. Default: none. */
  readonly immunePeers?: readonly string[] | undefined;
  /** True if other nodes exchange messages after the world has healed. */
  readonly hasMessagesAfterHeal?: boolean | undefined;
}

/** A node that a plan's faults can name. */
export interface PlannedNode {
  readonly id: string;
  readonly isClient: boolean;
  /** True if the node is added after `setup`, so that its faults need `allowsLateNodes`. */
  readonly isLate?: boolean | undefined;
}

/**
 * Checks settings that a user has written.
 * @throws PlanError if a setting is invalid, or names a node that does not exist
 */
export function checkAutoFaults(settings: AutoFaults, nodes: readonly PlannedNode[]): void {
  const ids = nodes.map(({ id }) => id);
  for (const [name, value] of Object.entries(settings) as [string, unknown][]) {
    const reject = (why: string): never => {
      throw new PlanError(`autoFaults.${name}: ${why}`);
    };
    if (LIMITS.includes(name)) {
      if (!z.int().min(1).safeParse(value).success)
        reject(`expected a positive integer, got ${JSON.stringify(value)}`);
    } else if (!SWITCHES.includes(name)) {
      reject(`unknown setting; use one of: ${[...SWITCHES, ...LIMITS].join(', ')}`);
    } else if (isDiskSetting(name) && typeof value !== 'boolean') {
      reject('expected true or false; to exempt a node, set its diskProfile in t.addNode');
    } else if (Array.isArray(value)) {
      const unknown: unknown = value.find((id: string) => !ids.includes(id));
      if (unknown !== undefined)
        reject(`unknown node ${JSON.stringify(unknown)}; use one of: ${ids.join(', ')}`);
    } else if (typeof value !== 'boolean') {
      reject(`expected true, false or a list of nodes, got ${JSON.stringify(value)}`);
    }
  }
}

const SWITCHES: readonly string[] = ['all', ...autoFaultKinds];
const LIMITS: readonly string[] = ['maxFaults', 'maxDown', 'maxMs', 'maxClockMs'];

/** A client that restarts would perform its operations again, which few checks expect. */
const SERVER_KINDS: readonly AutoFaultKind[] = ['crash', 'disk', 'corruption', 'terminate'];

/** `all` turns on the first kind only for the nodes that tolerate the second. */
const PRESUPPOSED: Partial<Record<AutoFaultKind, AutoFaultKind>> = {
  unsynced: 'crash',
  writeback: 'unsynced',
  terminate: 'crash',
  damage: 'loss',
};

/** Returns the setting of a kind of fault, with its default applied. */
export function settingOf(settings: AutoFaults, kind: AutoFaultKind): boolean | readonly string[] {
  if (kind === 'halfOpen') return settings.halfOpen ?? false;
  // Code that trusts the content of its files has no checksums, which it would need to find a hole.
  if (kind === 'writeback' && (settings.corruption ?? true) !== true)
    return settings[kind] ?? false;
  return settings[kind] ?? settings.all ?? (defaultKinds as readonly string[]).includes(kind);
}

/** Returns true if a kind of fault may affect a node. */
export function mayAffect(settings: AutoFaults, kind: AutoFaultKind, node: PlannedNode): boolean {
  const setting = settingOf(settings, kind);
  const isOn = typeof setting === 'boolean' ? setting : setting.includes(node.id);
  if (kind === 'halfOpen') {
    const crashes = setting === true ? { all: settings.all || true } : { crash: setting };
    return isOn && mayAffect(settings.crash === undefined ? crashes : settings, 'crash', node);
  }
  const isNamed = Array.isArray(settings[kind]);
  const base = settings[kind] === undefined ? PRESUPPOSED[kind] : undefined;
  if (base !== undefined && !mayAffect(settings, base, node)) return false;
  return isOn && (isNamed || !node.isClient || !SERVER_KINDS.includes(kind));
}

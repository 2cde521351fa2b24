import type { Env } from '../../sim/index.ts';
import type { Lease } from '../parts/lease.ts';
import { nodeOf } from '../parts/membership.ts';
import { retryUntilReply } from '../parts/retry.ts';
import {
  type FarmEvent,
  type FarmMachine,
  type ObjectRead,
  primary,
  type SelectReplicas,
} from './contract.ts';
import type { Logs } from './logs.ts';
import { type Configuration, type Layout, replicasOf } from './manager.ts';
import type { Memory } from './memory.ts';
import type { Region } from './region.ts';
import type { FarmRules } from './rules.ts';

/** The settings of a machine. */
export interface MachineConfig {
  readonly layout: Layout;
  /** The machine's name in configurations. It gets a new one each time that it joins. */
  readonly member: string;
  /** Called when the machine learns that it has been removed from the configuration. */
  readonly onRemoved: () => void;
  /** A new memory, or the one that the machine has kept across a crash. */
  readonly memory: Memory;
  readonly rules: FarmRules;
  readonly report: (event: FarmEvent) => void;
  /** Called after the machine's CPU has processed its logs, which may change its memory. */
  readonly onProcessed?: ((machine: Machine) => void) | undefined;
}

/**
 * The state of one machine: its region replicas and its view of the configuration. It also provides
 * one-sided reads and writes to other machines (§3).
 */
export class Machine implements FarmMachine {
  readonly env: Env;
  readonly layout: Layout;
  readonly rules: FarmRules;
  readonly report: (event: FarmEvent) => void;
  readonly lease: Lease;
  /** The regions of which this machine is a replica, by name. */
  readonly regions: ReadonlyMap<string, Region>;
  configuration: Configuration = { epoch: 0, members: [], isCommitted: false };
  private readonly logs: Logs;

  constructor(env: Env, config: MachineConfig, lease: Lease, logs: Logs) {
    const { layout, memory, rules } = config;
    this.env = env;
    this.layout = layout;
    this.rules = rules;
    this.report = config.report;
    this.logs = logs;
    this.lease = lease;
    this.regions = memory.regions;
    // A primary that has restarted may have been replaced, so it must wait for a recovery.
    for (const region of this.regions.values()) region.isOpen = false;
  }

  /** The number of the current configuration (c in §5.2). */
  get c(): number {
    return this.configuration.epoch;
  }

  regionOf(key: string): string {
    return this.layout.regionOf(key);
  }

  /** Returns a region's replicas in the current configuration. The first is the primary. */
  replicasOf(region: string): string[] {
    return replicasOf(this.layout, this.configuration, region);
  }

  isMember(machine: string): boolean {
    return this.configuration.members.some((member) => nodeOf(member) === machine);
  }

  write(
    type: string,
    contents: readonly { readonly region: string }[],
    receivers: SelectReplicas,
    onAcked: (count: number, all: number) => void = () => {},
  ): void {
    const entries = contents.flatMap((content) =>
      receivers(this.replicasOf(content.region)).map((to) => ({ to, content })),
    );
    const { c } = this;
    let count = 0;
    for (const { to, content } of entries) {
      this.logs.write(to, c, type, content, () => {
        if (this.rules.goesOn(c, this.c)) onAcked(++count, entries.length);
      });
    }
    onAcked(count, entries.length);
  }

  /** Sends a log record to one machine, without waiting for an acknowledgement. */
  writeTo(machine: string, type: string, content: object): void {
    this.logs.write(machine, this.c, type, content);
  }

  read(key: string, done: (object: ObjectRead) => void, isOver: () => boolean): void {
    const nodes = primary(this.replicasOf(this.regionOf(key)));
    const { repeatMs } = this.layout;
    retryUntilReply(this.env, nodes, 'read', { key }, done, { repeatMs, isOver });
  }
}

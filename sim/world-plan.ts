import type { FaultAction } from './faults/kinds.ts';
import type { HardwareSettings } from './hardware/hardware-profile.ts';
import type { MessageOverride } from './network/override.ts';
import type { NetworkSettings } from './network/profile.ts';

/** How simultaneous events are ordered: in the order they were scheduled, or randomly. */
export type Ties = 'fifo' | 'random';

/** The part of a plan that the world itself executes. */
export interface WorldPlan {
  /** The seed of the random streams, which decide everything that the plan does not specify. */
  readonly streamSeed: string;
  /** Name of the initial network profile. */
  readonly profile: string;
  /** Overrides for fields of the network profile. Default: none. */
  readonly network?: NetworkSettings | undefined;
  /** Name of the default disk profile. */
  readonly disk: string;
  /** Name of the default clock profile. */
  readonly clocks: string;
  /** Name of the default hardware profile. */
  readonly hardware: string;
  /** Overrides for fields of the hardware profile. Default: none. */
  readonly machines?: HardwareSettings | undefined;
  readonly ties: Ties;
  readonly faults: readonly FaultAction[];
  readonly overrides: readonly MessageOverride[];
  /**
   * If true, healing also ends the delays of messages in flight, which then arrive within the
   * profile's latency. Default: false, so that a delayed message can arrive long after healing.
   */
  readonly flushOnHeal?: boolean | undefined;
  /**
   * If true, every fault ends at its `untilMs`, even if the scenario freezes it with
   * `t.keepHealthy`. A search sets this if the protocol bounds the length of faults.
   * Default: false.
   */
  readonly endsOnTime?: boolean | undefined;
}

/** Returns a plan with no faults and the default profiles. */
export function quietPlan(streamSeed: string): WorldPlan {
  return {
    streamSeed,
    profile: 'lab-reliable',
    disk: 'perfect',
    clocks: 'perfect',
    hardware: 'ideal',
    ties: 'fifo',
    faults: [],
    overrides: [],
  };
}

import { nodeOf } from '../parts/membership.ts';
import type { ArrivedEntry } from './logs.ts';
import { initialReplicasOf, isFounder, type Layout } from './manager.ts';
import { Region } from './region.ts';
import type { FarmRules } from './rules.ts';

/**
 * The regions and logs of a machine. In the paper, a battery saves them when the power fails
 * (§2.1). The cluster models that by passing the same object to the machine's next incarnation.
 */
export class Memory {
  /** The regions of which the machine is a replica, by name. */
  readonly regions: ReadonlyMap<string, Region>;
  /** The log records that the network card has stored, and the CPU has not processed. */
  readonly records: ArrivedEntry[] = [];
  /**
   * The number of the configuration whose log records the machine processes. Records of earlier
   * configurations are discarded.
   */
  drained = 0;
  /** False until a machine that has joined without data reports that it has copied its regions. */
  isComplete: boolean;

  /** Creates the memory with which `member` joins. Only a founder's regions need no copying. */
  constructor(layout: Layout, member: string, initialValue: number, rules: FarmRules) {
    const own = layout.regions.filter((name) =>
      initialReplicasOf(layout, name).includes(nodeOf(member)),
    );
    this.regions = new Map(own.map((name) => [name, new Region(name, initialValue, rules)]));
    this.isComplete = isFounder(member);
    for (const region of this.regions.values()) region.isEmpty = !this.isComplete;
  }
}

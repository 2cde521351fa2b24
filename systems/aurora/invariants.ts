import type { EventInvariant, EventSource, Tester } from '../../framework/authoring/index.ts';
import type { AuroraEvent } from './contract.ts';
import { volumeOf } from './reference.ts';

/** Records what each storage node holds, for display in the viewer, and counts recoveries. */
export class AuroraObserver {
  /** The storage nodes that have started at least once. */
  readonly started: Set<string> = new Set();
  /** The instance that the control plane has chosen last. */
  writer: string | undefined = undefined;
  private readonly t: Tester<unknown, unknown>;
  private epoch = 0;

  constructor(t: Tester<unknown, unknown>) {
    this.t = t;
  }

  onEvent(event: AuroraEvent, { node }: EventSource): void {
    if (event.type !== 'stored') return;
    this.t.reveal('segment', node, () => event.segment);
    // Every recovery stores a truncation with a new epoch, so count those. `recovered` events
    // cannot be used for counting, because a writer is not required to report them.
    const epoch = event.segment.truncation?.epoch ?? 0;
    if (epoch <= this.epoch) return;
    this.epoch = epoch;
    this.t.count('recoveries');
  }
}

export const vdlNeverFalls: EventInvariant<AuroraEvent, AuroraObserver> = {
  name: 'the VDL never falls',
  needs: ['durable', 'recovered'],
  start() {
    const byEpoch = new Map<number, number>();
    return (event, { node }) => {
      if (event.type === 'durable') byEpoch.set(event.epoch, event.vdl);
      if (event.type !== 'recovered') return undefined;
      const higher = [...byEpoch].find(([epoch, vdl]) => epoch < event.epoch && vdl > event.vdl);
      if (higher === undefined) return undefined;
      const [earlierEpoch, earlierVdl] = higher;
      return {
        kind: 'durable records were lost',
        message:
          `${node} recovered the log only up to LSN ${event.vdl} in epoch ${event.epoch}, ` +
          `although LSN ${earlierVdl} was already durable in epoch ${earlierEpoch}`,
      };
    };
  },
};

export const replicaFollowsVdl: EventInvariant<AuroraEvent, AuroraObserver> = {
  name: 'the read replica applies only durable records',
  needs: ['durable', 'applied'],
  start() {
    let vdl = 0;
    return (event, { node }) => {
      if (event.type === 'durable') vdl = Math.max(vdl, event.vdl);
      if (event.type !== 'applied' || event.lsn <= vdl) return undefined;
      return {
        kind: 'the read replica applied a record that is not durable',
        message:
          `${node} applied the record with LSN ${event.lsn}, but the log is durable only up to ` +
          `LSN ${vdl}`,
      };
    };
  },
};

/**
 * Checks that no record's LSN exceeds the volume durable LSN (VDL) by more than the allocation
 * limit.
 *
 * A writer is not required to report its VDL, so the check uses an upper bound from the storage
 * nodes' events. The bound is the highest LSN that a write quorum has stored or that a recovery has
 * annulled.
 */
export const lsnsStayWithinLimit: EventInvariant<AuroraEvent, AuroraObserver> = {
  name: 'LSNs stay within the allocation limit',
  needs: ['stored'],
  isObserved: true,
  start() {
    const { lal, writeQuorum } = volumeOf(1);
    const holders = new Map<number, Set<string>>();
    let maxVdl = 0;
    return (event, { node }) => {
      if (event.type !== 'stored') return undefined;
      const { records = [], truncation } = event.segment;
      for (const [, upTo] of truncation?.ranges ?? []) maxVdl = Math.max(maxVdl, upTo);
      for (const { lsn } of records) {
        if (lsn > maxVdl + lal) {
          return {
            kind: 'an LSN exceeds the allocation limit',
            message:
              `${node} received a record with LSN ${lsn}, which is more than the allocation ` +
              `limit of ${lal} above the durable LSN (at most ${maxVdl}). A recovery would ` +
              'fail to annul this record',
          };
        }
        const nodes = (holders.get(lsn) ?? new Set<string>()).add(node);
        holders.set(lsn, nodes);
        if (nodes.size >= writeQuorum) maxVdl = Math.max(maxVdl, lsn);
      }
      return undefined;
    };
  },
};

/**
 * Checks that the last record below an annulled range is on a write quorum by the time that the log
 * continues above that range. Otherwise the loss of three nodes could lose a record that the
 * new writer has built on.
 */
export const recoveryCompletesLog: EventInvariant<AuroraEvent, AuroraObserver> = {
  name: 'recovery stores the records that it keeps on a write quorum',
  needs: ['stored'],
  isObserved: true,
  start() {
    const { writeQuorum } = volumeOf(1);
    const holders = new Map<number, Set<string>>();
    return (event, { node }) => {
      if (event.type !== 'stored') return undefined;
      const { records = [], truncation } = event.segment;
      for (const { lsn } of records)
        holders.set(lsn, (holders.get(lsn) ?? new Set<string>()).add(node));
      const [kept] =
        truncation?.ranges.find(([, upTo]) => records.some(({ lsn }) => lsn === upTo + 1)) ?? [];
      const count = holders.get(kept ?? -1)?.size ?? writeQuorum;
      if (count >= writeQuorum) return undefined;
      return {
        kind: 'a recovered record is on too few nodes',
        message:
          `recovery kept the record with LSN ${kept} and the log continued, although ` +
          `only ${count} storage nodes have that record`,
      };
    };
  },
};

export const replicaNeverGoesBack: EventInvariant<AuroraEvent, AuroraObserver> = {
  name: 'the read replica never returns older data than before',
  needs: ['served'],
  isObserved: true,
  start() {
    let highest = 0;
    return (event, { node }) => {
      if (event.type !== 'served') return undefined;
      highest = Math.max(highest, event.lsn);
      if (event.lsn === highest) return undefined;
      return {
        kind: 'served older data',
        message:
          `${node} served a read as of LSN ${event.lsn}, although it had already served a read ` +
          `as of the later LSN ${highest}`,
      };
    };
  },
};

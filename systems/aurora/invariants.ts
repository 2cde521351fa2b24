import type { EventInvariant, EventSource, Tester } from '../../harness/index.ts';
import type { AuroraEvent } from './contract.ts';
import { volumeOf } from './reference.ts';

/** Passes the storage nodes' records to the view, and counts recoveries. */
export class AuroraObserver {
  private readonly t: Tester<unknown, unknown>;
  private epoch = 0;

  constructor(t: Tester<unknown, unknown>) {
    this.t = t;
  }

  onEvent(event: AuroraEvent, { node }: EventSource): void {
    if (event.type !== 'stored') return;
    this.t.reveal('segment', node, () => event.segment);
    // Truncations are counted instead of `recovered` events, which a writer need not report.
    const epoch = event.segment.truncation?.epoch ?? 0;
    if (epoch <= this.epoch) return;
    this.epoch = epoch;
    this.t.count('recoveries');
  }
}

export const vdlNeverFalls: EventInvariant<AuroraEvent> = {
  name: 'the VDL never falls',
  needs: ['durable', 'recovered'],
  start() {
    const byEpoch = new Map<number, number>();
    return (event, { node }) => {
      if (event.type === 'durable') byEpoch.set(event.epoch, event.vdl);
      if (event.type !== 'recovered') return undefined;
      const higher = [...byEpoch].find(([epoch, vdl]) => epoch < event.epoch && vdl > event.vdl);
      if (higher === undefined) return undefined;
      const found = `${node} recovered only up to LSN ${event.vdl} in epoch ${event.epoch}`;
      return {
        kind: 'durable records were lost',
        message: `${found}, but the VDL of epoch ${higher[0]} was ${higher[1]}`,
      };
    };
  },
};

export const replicaFollowsVdl: EventInvariant<AuroraEvent> = {
  name: 'the replica applies only durable records',
  needs: ['durable', 'applied'],
  start() {
    let vdl = 0;
    return (event, { node }) => {
      if (event.type === 'durable') vdl = Math.max(vdl, event.vdl);
      if (event.type !== 'applied' || event.lsn <= vdl) return undefined;
      return {
        kind: 'applied above the VDL',
        message: `${node} applied LSN ${event.lsn}, but the VDL is only ${vdl}`,
      };
    };
  },
};

/**
 * Checks the LSN allocation limit from the storage nodes' events alone. The VDL is at most the
 * larger of two LSNs: the highest one on a write quorum, and the end of the highest annulled range.
 */
export const lsnsStayWithinLimit: EventInvariant<AuroraEvent> = {
  name: 'LSNs stay within the allocation limit',
  needs: ['stored'],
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
            kind: 'above the allocation limit',
            message:
              `${node} received LSN ${lsn}, but the VDL is at most ${maxVdl} and the limit is ` +
              `${lal}, so a recovery would not annul this record`,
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

export const replicaNeverGoesBack: EventInvariant<AuroraEvent> = {
  name: 'the replica never goes back',
  needs: ['served'],
  start() {
    let highest = 0;
    return (event, { node }) => {
      if (event.type !== 'served') return undefined;
      highest = Math.max(highest, event.lsn);
      if (event.lsn === highest) return undefined;
      return {
        kind: 'served older data',
        message: `${node} served a read at LSN ${event.lsn}, after one at LSN ${highest}`,
      };
    };
  },
};

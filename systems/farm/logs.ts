import type { Env } from '../../sim/index.ts';
import type { Lease } from '../parts/lease.ts';
import { Stream, StreamReceiver } from '../parts/stream.ts';
import type { Layout } from './manager.ts';

/** A log record, which the sender writes into the receiver's memory. */
export interface Entry {
  readonly sn: number;
  readonly type: string;
  /** The number of the configuration in which the record was written. */
  readonly c: number;
  readonly content: never;
}

/** The connection to one other machine, with one log in each direction. */
interface Link {
  readonly outgoing: Stream<Entry>;
  readonly incoming: StreamReceiver<Entry>;
  /** The function to call when each outstanding record is acknowledged, oldest record first. */
  readonly callbacks: (() => void)[];
  sent: number;
  acknowledged: number;
}

/**
 * The logs of a machine (§3), one per sender. A sender appends records with one-sided writes. The
 * receiver's network card stores and acknowledges each record, and its CPU processes the record
 * later.
 */
export class Logs {
  private readonly links = new Map<string, Link>();
  /**
   * The records that the CPU has not processed, in their order of arrival across all logs. The
   * paper does not require this order. Without it, a backup could process the abort of a
   * transaction before the COMMIT-BACKUP record that another machine sent earlier.
   */
  private readonly unprocessed: [entry: Entry, from: string][] = [];

  /**
   * @param lease this machine's lease. Acknowledgements are ignored unless the lease is held,
   *   because this machine may have been removed. The other machines would then discard its
   *   records, although their network cards still acknowledge them (§5.2)
   * @param onStored called whenever a record arrives, so that the CPU can poll the logs
   */
  constructor(
    env: Env,
    { machines, repeatMs }: Layout,
    types: readonly string[],
    lease: Lease,
    onStored: () => void,
  ) {
    for (const peer of machines) {
      const outgoing = new Stream<Entry>(env, repeatMs, (entry) =>
        env.send(peer, entry.type, entry),
      );
      const incoming = new StreamReceiver<Entry>((entry) => this.unprocessed.push([entry, peer]));
      outgoing.open(0);
      this.links.set(peer, { outgoing, incoming, callbacks: [], sent: 0, acknowledged: 0 });
    }
    const store = (entry: Entry, from: string): void => {
      const { incoming } = this.links.get(from)!;
      incoming.receive(entry);
      env.send(from, 'ack', { sn: incoming.delivered });
      onStored();
    };
    env.receive({
      ...Object.fromEntries(types.map((type) => [type, store])),
      ack: ({ sn }: { readonly sn: number }, from) => {
        if (lease.isHeld) this.onAck(this.links.get(from)!, sn);
      },
    });
  }

  /**
   * Appends a record to this machine's log at the machine `to`.
   * @param c the number of the configuration in which the record is written
   * @param done called when the record is in the receiver's memory
   */
  write(to: string, c: number, type: string, content: object, done = (): void => {}): void {
    const link = this.links.get(to)!;
    link.callbacks.push(done);
    link.outgoing.send({ sn: ++link.sent, type, c, content: content as never });
  }

  /** Removes and returns the next record that was written in configuration `c` or earlier. */
  take(c: number): readonly [entry: Entry, from: string] | undefined {
    const next = this.unprocessed.findIndex(([entry]) => entry.c <= c);
    return next === -1 ? undefined : this.unprocessed.splice(next, 1)[0];
  }

  /** Stops sending records to `machine`. Called when either end of the link has been removed. */
  close(machine: string): void {
    this.links.get(machine)!.outgoing.close();
  }

  private onAck(link: Link, sn: number): void {
    link.outgoing.acknowledge(sn);
    while (link.acknowledged < sn) {
      link.acknowledged++;
      link.callbacks.shift()!();
    }
  }
}

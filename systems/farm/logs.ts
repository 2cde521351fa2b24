import type { Env } from '../../sim/index.ts';
import type { Lease } from '../parts/lease.ts';
import { nameOf, nodeOf } from '../parts/membership.ts';
import { Stream, StreamReceiver } from '../parts/stream.ts';
import { isFounder, type Layout } from './manager.ts';

/** Distinguishes the messages of a link from those of earlier links between the same machines. */
interface LinkId {
  /** The names of the two members. It is left out if both are in the first configuration. */
  readonly between?: string;
}

/** A log record, which the sender writes into the receiver's memory. */
export interface Entry extends LinkId {
  readonly sn: number;
  readonly type: string;
  /** The number of the configuration in which the record was written. */
  readonly c: number;
  readonly content: never;
}

/** A log record, and the machine that has written it. */
export type ArrivedEntry = readonly [entry: Entry, from: string];

/** The connection to one other machine, with one log in each direction. */
interface Link {
  readonly id: LinkId;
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
  private readonly env: Env;
  private readonly member: string;
  private readonly repeatMs: number;
  private readonly links = new Map<string, Link>();
  /**
   * The records that the CPU has not processed, in their order of arrival across all logs. The
   * paper does not require this order. Without it, a backup could process the abort of a
   * transaction before the COMMIT-BACKUP record that another machine sent earlier.
   */
  private readonly unprocessed: ArrivedEntry[];

  /**
   * @param unprocessed the place in which the network card stores records
   * @param lease this machine's lease. Acknowledgements are ignored unless the lease is held,
   *   because this machine may have been removed. The other machines would then discard its
   *   records, although their network cards still acknowledge them (§5.2)
   * @param onStored called whenever a record arrives, so that the CPU can poll the logs
   */
  constructor(
    env: Env,
    { layout, member }: { readonly layout: Layout; readonly member: string },
    types: readonly string[],
    unprocessed: ArrivedEntry[],
    lease: Lease,
    onStored: () => void,
  ) {
    this.env = env;
    this.member = member;
    this.repeatMs = layout.repeatMs;
    this.unprocessed = unprocessed;
    for (const peer of layout.machines) this.connect(nameOf(peer, 1, 0));
    const store = (entry: Entry, from: string): void => {
      const { id, incoming } = this.links.get(from)!;
      if (entry.between !== id.between) return;
      incoming.receive(entry);
      env.send(from, 'ack', { sn: incoming.delivered, ...id });
      onStored();
    };
    env.receive({
      ...Object.fromEntries(types.map((type) => [type, store])),
      ack: ({ sn, between }: LinkId & { readonly sn: number }, from) => {
        const link = this.links.get(from)!;
        if (lease.isHeld && between === link.id.between) this.onAck(link, sn);
      },
    });
  }

  /** Connects to a member. This replaces the link to an earlier member on the same machine. */
  connect(other: string): void {
    const { env, member, repeatMs } = this;
    const [peer, ends] = [nodeOf(other), [member, other].toSorted()];
    const id: LinkId = ends.every(isFounder) ? {} : { between: ends.join(' ') };
    const earlier = this.links.get(peer);
    if (earlier !== undefined && earlier.id.between === id.between) return;
    earlier?.outgoing.close();
    const outgoing = new Stream<Entry>(env, repeatMs, (entry) => env.send(peer, entry.type, entry));
    const incoming = new StreamReceiver<Entry>((entry) => this.unprocessed.push([entry, peer]));
    outgoing.open(0);
    this.links.set(peer, { id, outgoing, incoming, callbacks: [], sent: 0, acknowledged: 0 });
  }

  /**
   * Appends a record to this machine's log at the machine `to`.
   * @param c the number of the configuration in which the record is written
   * @param done called when the record is in the receiver's memory
   */
  write(to: string, c: number, type: string, content: object, done = (): void => {}): void {
    const link = this.links.get(to)!;
    link.callbacks.push(done);
    link.outgoing.send({ sn: ++link.sent, type, c, content: content as never, ...link.id });
  }

  /** Removes and returns the next record that was written in configuration `c` or earlier. */
  take(c: number): ArrivedEntry | undefined {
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

/**
 * An ordered, reliable link on top of a network that loses, duplicates and reorders messages. Most
 * papers assume such links. Items have consecutive sequence numbers, the receiver acknowledges a
 * prefix of them, and the sender retransmits the rest.
 */
import type { Env } from '../../sim/index.ts';

/** An item of a stream. */
export interface Numbered {
  /** The sequence number. */
  readonly sn: number;
}

/** The number of items that a stream resends per timeout while it gets no acknowledgement. */
const MIN_RESENT = 2;
/** The credit for each item that is acknowledged after a resend. */
const CREDIT_PER_ITEM = 3;

/**
 * The sending end of a stream. It starts closed. While it is closed, for example because the
 * receiver is being replaced, it only buffers the items.
 */
export class Stream<T extends Numbered> {
  /** The items that have not been acknowledged, in order. */
  readonly unacknowledged: T[] = [];
  private readonly env: Env;
  private readonly transmit: (item: T) => void;
  private readonly repeatMs: number;
  private isOpen = false;
  private isTimerSet = false;
  /** The last time at which an item was acknowledged, on the clock of {@link Env.monotonic}. */
  private advancedAt = 0;
  /**
   * The number of items that may be resent in addition to `MIN_RESENT`. As in TCP's slow start, it
   * grows while resending helps, so that a lost backlog is soon repaired. Each timeout halves it.
   */
  private credit = 0;
  /** The numbers of the items that are being resent in turn, and the next one among them. */
  private resending = { first: -1, next: 0, last: -1 };

  /**
   * @param repeatMs how long to wait for an acknowledgement before retransmitting
   * @param transmit sends one item over the network
   */
  constructor(env: Env, repeatMs: number, transmit: (item: T) => void) {
    this.env = env;
    this.repeatMs = repeatMs;
    this.transmit = transmit;
  }

  /** Buffers an item until it is acknowledged, and transmits it if the stream is open. */
  send(item: T): void {
    this.unacknowledged.push(item);
    if (!this.isOpen) return;
    this.transmit(item);
    this.scheduleRetransmission();
  }

  /** Discards the items up to and including `sn`. */
  acknowledge(sn: number): void {
    const { unacknowledged } = this;
    const first = unacknowledged[0]?.sn ?? Infinity;
    const before = unacknowledged.length;
    // The usual case is a single item, for which `shift` is much faster than `splice`.
    if (sn === first) unacknowledged.shift();
    else if (sn > first) unacknowledged.splice(0, sn - first + 1);
    else return;
    this.advancedAt = this.env.monotonic();
    if (first < this.resending.next)
      this.credit += CREDIT_PER_ITEM * (before - unacknowledged.length);
  }

  /** Opens the stream, and transmits the buffered items whose numbers are greater than `after`. */
  open(after: number): void {
    this.isOpen = true;
    for (const item of this.unacknowledged) if (item.sn > after) this.transmit(item);
    this.scheduleRetransmission();
  }

  /** Stops transmitting. The buffered items remain. */
  close(): void {
    this.isOpen = false;
  }

  /**
   * Sets the retransmission timer, unless it is already set. Nothing is resent while
   * acknowledgements arrive, because the other items may only be queued on a busy link.
   * @param waitedMs the part of the timeout that has passed since the last acknowledgement
   */
  private scheduleRetransmission(waitedMs = 0): void {
    if (this.isTimerSet) return;
    const first = this.unacknowledged[0];
    const last = this.unacknowledged.at(-1);
    if (last === undefined) return;
    this.isTimerSet = true;
    this.env.setTimer(Math.max(0, this.repeatMs - waitedMs), () => {
      this.isTimerSet = false;
      if (!this.isOpen) return;
      const isStalled = this.unacknowledged[0] === first;
      if (isStalled) this.resend(first!, last.sn);
      this.credit = Math.floor(this.credit / 2);
      this.scheduleRetransmission(isStalled ? 0 : this.env.monotonic() - this.advancedAt);
    });
  }

  /**
   * Resends the oldest item, and a few of the others up to `last`. These take turns, and each round
   * reaches twice as far, because a receiver may acknowledge nothing until it has a later item.
   */
  private resend(oldest: T, last: number): void {
    const { sn: first } = oldest;
    const count = MIN_RESENT - 1 + this.credit;
    const before = this.resending;
    if (first !== before.first || before.next > before.last) {
      const reach = count + (first === before.first ? 2 * (before.last - first) : 0);
      this.resending = { first, next: first + 1, last: Math.min(first + reach, last) };
    }
    const { next } = this.resending;
    const end = Math.min(next + count, last + 1);
    this.resending.next = end;
    const others = this.unacknowledged.slice(next - first, end - first);
    for (const item of [oldest, ...others]) this.transmit(item);
  }
}

/**
 * The receiving end of a stream. It buffers items that arrive early, drops duplicates, and delivers
 * each item once, in order. It sends no acknowledgements: the caller must send the value of
 * {@link delivered} back to the sender.
 */
export class StreamReceiver<T extends Numbered> {
  /** The number of the last delivered item. Set it to skip items, for example after a snapshot. */
  delivered = 0;
  private readonly early = new Map<number, T>();
  private readonly deliver: (item: T) => void;

  /**
   * @param deliver processes the next item. When it is called, {@link delivered} is already that
   *   item's sequence number
   */
  constructor(deliver: (item: T) => void) {
    this.deliver = deliver;
  }

  /**
   * Handles an item from the network. If it is the next item in sequence, delivers it and any
   * buffered items that directly follow it. Buffers an item that arrives early.
   * @returns false if the item is a duplicate of one that was delivered
   */
  receive(item: T): boolean {
    if (item.sn <= this.delivered) return false;
    if (item.sn > this.delivered + 1) {
      this.early.set(item.sn, item);
      return true;
    }
    for (let next: T | undefined = item; next; next = this.early.get(this.delivered + 1)) {
      this.early.delete(next.sn);
      this.delivered = next.sn;
      this.deliver(next);
    }
    return true;
  }

  /** Discards the items that arrived early. Call it when the sender changes or the link closes. */
  discardEarly(): void {
    this.early.clear();
  }
}

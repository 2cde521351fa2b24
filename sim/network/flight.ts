import type { Departure } from '../hardware/departure.ts';
import type { Incarnation } from '../node/incarnation.ts';
import { damaged } from './damage.ts';
import type { MessageHandler } from './endpoint.ts';
import type { Fate } from './fate.ts';
import type { Lane, Link } from './link.ts';
import { repacked, type Payload } from './payload.ts';

/** A message in flight. Subclasses define what happens when it arrives or is lost. */
export abstract class Flight {
  readonly link: Link;
  readonly lane: Lane;
  readonly n: number;
  readonly payload: Payload;
  /** Undefined if the receiving incarnation is only known on arrival. */
  abstract readonly receiver: Incarnation | undefined;
  /** When the message leaves the sender's network card. Undefined if it left immediately. */
  readonly departure: Departure | undefined;
  /** True if a `capacity` fault dropped the message in transit. */
  isEvicted = false;

  constructor(link: Link, lane: Lane, n: number, payload: Payload, fate: Fate) {
    this.link = link;
    this.lane = lane;
    this.n = n;
    this.payload = fate.isDamaged ? damaged(payload) : payload;
    this.departure = fate.departure;
  }

  /** In strict mode, the sender and the original value, to detect mutation after sending. */
  origin: { readonly sender: Incarnation; readonly value: unknown } | undefined = undefined;

  /** Returns a duplicate of the message with its own copy of the payload. */
  abstract copy(fate: Fate): Flight;
  abstract deliver(): void;
  /** Called when the message is lost in transit. */
  lost(): void {}
}

/** A one-way message. */
export class Message extends Flight {
  readonly receiver: undefined = undefined;
  /** The receiver's handler. Set on arrival. */
  handler: MessageHandler | undefined = undefined;
  private readonly onDelivery: (message: Message) => void;

  constructor(
    link: Link,
    lane: Lane,
    n: number,
    payload: Payload,
    fate: Fate,
    onDelivery: (message: Message) => void,
  ) {
    super(link, lane, n, payload, fate);
    this.onDelivery = onDelivery;
  }

  copy(fate: Fate): Message {
    const { link, lane, n, payload, onDelivery } = this;
    return new Message(link, lane, n, repacked(payload), fate, onDelivery);
  }

  deliver(): void {
    this.onDelivery(this);
  }
}

import { type Env, firstRequestNumber } from '../../sim/index.ts';
import { Stream, StreamReceiver } from './stream.ts';

interface Segment {
  readonly connection: string;
  readonly sn: number;
  readonly content: unknown;
  /** The sender's {@link Connection.life}. */
  readonly life?: number;
  /** The `life` of the end for which the segment is meant, if the sender has heard from that. */
  readonly peerLife?: number | undefined;
}

interface Acknowledgement {
  readonly connection: string;
  readonly sn: number;
  /** The sender's {@link Connection.life}. */
  readonly life: number;
}

/** The handlers of one end of a connection. */
export interface Receiver {
  receive(content: unknown): void;
  /** Called when the other end has closed the connection, or has restarted. */
  closed(): void;
}

/**
 * One end of a reliable, ordered connection between two nodes, like TCP. If the other end crashes
 * or becomes unreachable, messages may stop arriving without any notification.
 */
export class Connection {
  readonly id: string;
  readonly peer: string;
  /** The time of the last message from the other end, on the clock of {@link Env.monotonic}. */
  heardAt: number;
  private readonly env: Env;
  private readonly receiver: Receiver;
  private readonly sent: Stream<Segment>;
  private sentLast = 0;
  private readonly incoming: StreamReceiver<Segment>;
  private isOpen: () => boolean = () => true;
  /**
   * Identifies this end, like TCP's initial sequence number. A late copy of the first segment opens
   * a closed connection again, with a higher `life`. Late copies of the segments that were meant
   * for the old end must not be delivered there.
   */
  private readonly life: number;
  private peerLife: number | undefined;

  constructor(
    env: Env,
    id: string,
    peer: string,
    repeatMs: number,
    receiver: Receiver,
    life: number = env.incarnation,
  ) {
    this.life = life;
    this.env = env;
    this.id = id;
    this.peer = peer;
    this.receiver = receiver;
    this.heardAt = env.monotonic();
    this.sent = new Stream(env, repeatMs, (segment) => env.send(peer, 'segment', segment));
    this.sent.open(0);
    this.incoming = new StreamReceiver(({ content }) => {
      receiver.receive(content);
      if (!this.isOpen()) this.incoming.discardEarly();
    });
  }

  /** Sends a JSON value, and retransmits it until it is acknowledged. */
  send(content: unknown): void {
    const { id: connection, life, peerLife } = this;
    this.sent.send({ connection, sn: ++this.sentLast, content, life, peerLife });
  }

  /**
   * Handles a segment from the network, and acknowledges all segments delivered so far.
   * @param isOpen returns true while the connection is open. It is checked before each delivery,
   *   because the handler of the previous message may have closed the connection
   */
  take(segment: Segment, isOpen: () => boolean): void {
    const { env, id: connection, life } = this;
    this.peerLife ??= segment.life;
    const isCurrent =
      (segment.life ?? this.peerLife) === this.peerLife && (segment.peerLife ?? life) === life;
    this.heardAt = env.monotonic();
    this.isOpen = isOpen;
    if (isCurrent && isOpen()) this.incoming.receive(segment);
    const received: Acknowledgement = {
      connection,
      sn: this.incoming.delivered,
      life,
    };
    env.send(this.peer, 'segment received', received);
  }

  /**
   * Handles an acknowledgement.
   * @returns false if the peer has opened the connection again. It has then lost the segments that
   *   it acknowledged earlier, so the connection must be closed
   */
  acknowledge({ sn, life }: Acknowledgement): boolean {
    this.peerLife ??= life;
    if (life !== this.peerLife) return life < this.peerLife;
    this.heardAt = this.env.monotonic();
    this.sent.acknowledge(sn);
    return true;
  }

  /**
   * Ends the connection and stops retransmitting.
   * @param isClosedByPeer true if the peer closed the connection, in which case the local
   *   receiver is notified. If false, the peer is notified
   */
  end(isClosedByPeer: boolean): void {
    this.sent.close();
    if (isClosedByPeer) this.receiver.closed();
    else this.env.send(this.peer, 'close', { connection: this.id });
  }
}

/** All connections of one node. Create one instance per incarnation. */
export class Connections {
  private readonly env: Env;
  private readonly repeatMs: number;
  private readonly open = new Map<string, Connection>();
  private opened = 0;
  private ends = 0;

  /**
   * Starts handling this node's connection messages.
   * @param repeatMs the time after which an unacknowledged segment is sent again
   * @param accept creates the handlers for an incoming connection. It is passed a getter for the
   *   connection, which works only after `accept` has returned. Default: ignore incoming
   *   connections
   */
  constructor(env: Env, repeatMs: number, accept?: (connection: () => Connection) => Receiver) {
    this.env = env;
    this.repeatMs = repeatMs;
    env.receive({
      segment: (segment: Segment, from) => {
        const { connection: id, sn } = segment;
        // Only the first segment opens a connection. A later segment with an unknown connection ID
        // is ignored, because its connection may have been closed, or lost in a crash.
        if (!this.open.has(id) && sn === 1 && accept !== undefined) {
          this.add(
            id,
            from,
            accept(() => this.open.get(id)!),
          );
        }
        this.open.get(id)?.take(segment, () => this.open.has(id));
      },
      'segment received': (received: Acknowledgement) => {
        const { connection } = received;
        if (this.open.get(connection)?.acknowledge(received) === false) this.drop(connection, true);
      },
      close: ({ connection }: Segment) => this.drop(connection, true),
    });
  }

  /** Opens a connection. The other node learns of it with the first message. */
  connect(peer: string, receiver: Receiver): Connection {
    const { id, incarnation } = this.env;
    return this.add(`${id}.${incarnation}.${this.opened++}`, peer, receiver);
  }

  /** Closes a connection. The notification to the other end may be lost. */
  close({ id }: Connection): void {
    this.drop(id, false);
  }

  private add(id: string, peer: string, receiver: Receiver): Connection {
    const life = firstRequestNumber(this.env) + ++this.ends;
    const connection = new Connection(this.env, id, peer, this.repeatMs, receiver, life);
    this.open.set(id, connection);
    return connection;
  }

  private drop(id: string, isClosedByPeer: boolean): void {
    const connection = this.open.get(id);
    this.open.delete(id);
    connection?.end(isClosedByPeer);
  }
}

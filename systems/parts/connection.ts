import type { Env } from '../../sim/index.ts';
import { Stream, StreamReceiver } from './stream.ts';

interface Segment {
  readonly connection: string;
  readonly sn: number;
  readonly content: unknown;
}

interface Acknowledgement {
  readonly connection: string;
  readonly sn: number;
  /**
   * The incarnation number of the node that sends this acknowledgement. It increases with each
   * restart. The name `life` is part of the message format, so it cannot change.
   */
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
  private peerIncarnation: number | undefined;

  constructor(env: Env, id: string, peer: string, repeatMs: number, receiver: Receiver) {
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
    this.sent.send({ connection: this.id, sn: ++this.sentLast, content });
  }

  /**
   * Handles a segment from the network, and acknowledges all segments delivered so far.
   * @param isOpen returns true while the connection is open. It is checked before each delivery,
   *   because the handler of the previous message may have closed the connection
   */
  take(segment: Segment, isOpen: () => boolean): void {
    const { env, id: connection } = this;
    this.heardAt = env.monotonic();
    this.isOpen = isOpen;
    if (isOpen()) this.incoming.receive(segment);
    const received: Acknowledgement = {
      connection,
      sn: this.incoming.delivered,
      life: env.incarnation,
    };
    env.send(this.peer, 'segment received', received);
  }

  /**
   * Handles an acknowledgement.
   * @returns false if the acknowledgement comes from a restarted peer. The peer has then lost the
   *   segments that it acknowledged earlier, so the connection must be closed. This happens when a
   *   duplicate of the first segment reopens the connection on the restarted peer
   */
  acknowledge({ sn, life }: Acknowledgement): boolean {
    this.peerIncarnation ??= life;
    if (life > this.peerIncarnation) return false;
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
    const connection = new Connection(this.env, id, peer, this.repeatMs, receiver);
    this.open.set(id, connection);
    return connection;
  }

  private drop(id: string, isClosedByPeer: boolean): void {
    const connection = this.open.get(id);
    this.open.delete(id);
    connection?.end(isClosedByPeer);
  }
}

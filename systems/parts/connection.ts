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
  /** The incarnation of the receiver. The field's name is part of the message format. */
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
 * or is cut off, the connection may just fall silent.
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
   * Handles a segment from the network, and acknowledges everything that has been delivered.
   * @param isOpen checked before each delivery, because the previous one may close the connection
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
   * @returns false if the other end has restarted. In that case, a duplicate of the first segment
   *   has opened a new connection there, which lacks the segments that were acknowledged earlier
   */
  acknowledge({ sn, life }: Acknowledgement): boolean {
    this.peerIncarnation ??= life;
    if (life > this.peerIncarnation) return false;
    this.heardAt = this.env.monotonic();
    this.sent.acknowledge(sn);
    return true;
  }

  /**
   * Stops retransmitting, and notifies the local receiver if the peer has closed the connection.
   * Otherwise, it notifies the peer.
   * @param isClosedByPeer true if the other end has closed the connection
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
   * @param repeatMs the time after which an unacknowledged segment is sent again
   * @param accept creates the receiver for a connection that another node opens. Its argument
   *   returns the connection once `accept` has returned. Default: reject such connections
   */
  constructor(env: Env, repeatMs: number, accept?: (connection: () => Connection) => Receiver) {
    this.env = env;
    this.repeatMs = repeatMs;
    env.receive({
      segment: (segment: Segment, from) => {
        const { connection: id, sn } = segment;
        // Only the first segment opens a connection. A later segment of an unknown connection
        // belongs to one that was closed, or lost in a crash.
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

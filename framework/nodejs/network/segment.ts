/** A TCP segment. Sequence numbers count segments, and the SYN of each side has number 0. */
export interface Segment {
  /** For traces: the SQL statement or the Redis command that starts in this segment. */
  readonly query?: string;
  /** The bytes, as a Latin-1 string, so that traces show text protocols as text. */
  readonly data?: string;
  readonly flag?: 'syn' | 'fin' | 'reset' | 'probe';
  /** The name of the receiving end; see {@link otherEnd}. */
  readonly socket: string;
  /** Undefined if the segment needs no acknowledgement. */
  readonly seq?: number;
  /** The number of the next segment that the sender expects. */
  readonly ack: number;
  /** Only in a SYN: the two ports, and the incarnation and the name of the sending end. */
  readonly hello?: readonly [from: number, to: number, incarnation: number, socket: string];
}

/** Returns true if the payload of a one-way message is a segment. */
export function isSegment(payload: unknown): payload is Segment {
  return typeof payload === 'object' && payload !== null && 'socket' in payload && 'ack' in payload;
}

/**
 * Returns a name under which the other end of a connection can be reached. A client's end has a
 * unique name `C`, and sends its SYN to `C>`. The server's end answers to that name, and has the
 * unique name `C>S`, which the client then uses. Like TCP's initial sequence numbers, this keeps a
 * late copy of a SYN from replaying an old connection.
 */
export function otherEnd(socket: string): string {
  const [client, server] = socket.split('>');
  return server === undefined ? `${client}>` : client!;
}

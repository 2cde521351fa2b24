/** The frames that a WebSocket client sends and receives (RFC 6455, section 5.2). */

export const OPCODE = { continuation: 0, text: 1, binary: 2, close: 8, ping: 9, pong: 10 } as const;

export interface Frame {
  readonly opcode: number;
  /** False if further frames continue the message. */
  readonly isFinal: boolean;
  /** False if the frame is masked or uses an extension, which a server's frame must not. */
  readonly isPlain: boolean;
  readonly payload: Buffer;
}

/** Encodes a whole message. A client must mask it, and the mask of zeros leaves it readable. */
export function encodeFrame(opcode: number, payload: Uint8Array): Buffer {
  const { length } = payload;
  const [code, lengthBytes] = length < 126 ? [length, 0] : length < 65_536 ? [126, 2] : [127, 8];
  const head = Buffer.alloc(2 + lengthBytes + 4);
  head.set([0x80 | opcode, 0x80 | code]);
  if (lengthBytes === 2) head.writeUInt16BE(length, 2);
  if (lengthBytes === 8) head.writeBigUInt64BE(BigInt(length), 2);
  return Buffer.concat([head, payload]);
}

/** Splits the bytes of a connection into frames. */
export class FrameReader {
  #chunks: Buffer[] = [];
  #size = 0;
  /** The size below which the chunks cannot hold a whole frame. */
  #needed = 2;

  /** Yields the frames that a chunk completes. */
  *read(chunk: Buffer): Iterable<Frame> {
    this.#chunks.push(chunk);
    this.#size += chunk.length;
    while (this.#size >= this.#needed) {
      const bytes = this.#chunks.length === 1 ? this.#chunks[0]! : Buffer.concat(this.#chunks);
      this.#chunks = [bytes];
      const [first = 0, second = 0] = bytes;
      const code = second & 0x7f;
      const start = code < 126 ? 2 : code === 126 ? 4 : 10;
      this.#needed = bytes.length < start ? start : start + payloadLength(bytes, code);
      if (bytes.length < this.#needed) return;
      const payload = bytes.subarray(start, this.#needed);
      this.#chunks = [bytes.subarray(this.#needed)];
      this.#size -= this.#needed;
      this.#needed = 2;
      const isPlain = (first & 0x70) === 0 && second < 0x80;
      yield { opcode: first & 0x0f, isFinal: first >= 0x80, isPlain, payload };
    }
  }
}

function payloadLength(bytes: Buffer, code: number): number {
  if (code < 126) return code;
  return code === 126 ? bytes.readUInt16BE(2) : Number(bytes.readBigUInt64BE(2));
}

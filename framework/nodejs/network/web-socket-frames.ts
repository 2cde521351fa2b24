/** The frames that a WebSocket client sends and receives (RFC 6455, section 5.2). */

export const OPCODE = { continuation: 0, text: 1, binary: 2, close: 8, ping: 9, pong: 10 } as const;

export const CLOSE_CODE = {
  normal: 1000,
  protocolError: 1002,
  reserved: 1004,
  none: 1005,
  abnormal: 1006,
  notUtf8: 1007,
  tooManyFragments: 1008,
  tooLarge: 1009,
} as const;

/** The limits of Node.js for one message. */
const MAX_MESSAGE_BYTES = 128 * 2 ** 20;
const MAX_FRAGMENTS = 131_072;
const MAX_CONTROL_BYTES = 125;

/** A control frame, or a message whose fragments have been joined. */
export interface Message {
  readonly opcode: number;
  readonly payload: Buffer;
}

/** A breach of the protocol, with the code with which the client closes the connection. */
interface Breach {
  readonly closeCode: number;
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

/** Splits the bytes of a connection into messages. */
export class MessageReader {
  #chunks: Buffer[] = [];
  #size = 0;
  /** The size below which the chunks cannot hold a whole frame. */
  #needed = 2;
  /** The message whose last fragment has not arrived yet. */
  #partial: { readonly opcode: number; readonly parts: Buffer[]; size: number } | undefined;

  /** Yields the messages that a chunk completes. Reports a bad frame before its payload arrives. */
  *read(chunk: Buffer): Iterable<Message | Breach> {
    this.#chunks.push(chunk);
    this.#size += chunk.length;
    while (this.#size >= this.#needed) {
      const bytes = this.#chunks.length === 1 ? this.#chunks[0]! : Buffer.concat(this.#chunks);
      this.#chunks = [bytes];
      const [first = 0, second = 0] = bytes;
      if (!this.#isValidHead(first, second)) return yield { closeCode: CLOSE_CODE.protocolError };
      const start = second < 126 ? 2 : second === 126 ? 4 : 10;
      const length = bytes.length < start ? 0 : payloadLength(bytes, second);
      if (length + (this.#partial?.size ?? 0) > MAX_MESSAGE_BYTES)
        return yield { closeCode: CLOSE_CODE.tooLarge };
      this.#needed = start + length;
      if (bytes.length < this.#needed) return;
      const payload = bytes.subarray(start, this.#needed);
      this.#chunks = [bytes.subarray(this.#needed)];
      this.#size -= this.#needed;
      this.#needed = 2;
      const result = this.#add(first & 0x0f, first >= 0x80, payload);
      if (result !== undefined) yield result;
    }
  }

  /** Returns false if a frame is masked, uses an extension, or cannot follow the previous one. */
  #isValidHead(first: number, second: number): boolean {
    const opcode = first & 0x0f;
    if ((first & 0x70) !== 0 || second >= 0x80) return false;
    if (opcode >= OPCODE.close)
      return opcode <= OPCODE.pong && first >= 0x80 && second <= MAX_CONTROL_BYTES;
    if (this.#partial !== undefined) return opcode === OPCODE.continuation;
    return opcode === OPCODE.text || opcode === OPCODE.binary;
  }

  /** Returns undefined if further fragments must follow. */
  #add(opcode: number, isFinal: boolean, payload: Buffer): Message | Breach | undefined {
    if (opcode >= OPCODE.close) return { opcode, payload };
    const message = (this.#partial ??= { opcode, parts: [], size: 0 });
    message.size += payload.length;
    if (message.parts.push(payload) > MAX_FRAGMENTS)
      return { closeCode: CLOSE_CODE.tooManyFragments };
    if (!isFinal) return undefined;
    this.#partial = undefined;
    return { opcode: message.opcode, payload: Buffer.concat(message.parts) };
  }
}

function payloadLength(bytes: Buffer, code: number): number {
  if (code < 126) return code;
  return code === 126 ? bytes.readUInt16BE(2) : Number(bytes.readBigUInt64BE(2));
}

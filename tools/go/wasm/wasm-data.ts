/** Separates the initial data of a WebAssembly binary from its code. */

/** The size of the magic number and the version at the start of a binary, in bytes. */
const HEADER_BYTES = 8;

const DATA_SECTION = 11;
const I32_CONST = 0x41;
const END = 0x0b;

/** A binary without its data section, and the memory that the section would have produced. */
export interface SplitBinary {
  readonly code: Uint8Array;
  /** The initial memory from address 0 up to the last initialized byte. */
  readonly image: Uint8Array;
}

/**
 * Removes the data section from a binary that Go has linked. Go leaves out every run of zeros,
 * which yields about 75,000 segments. Copying one image is much faster than processing them.
 */
export function splitData(binary: Uint8Array): SplitBinary {
  const reader = new Reader(binary, HEADER_BYTES);
  while (reader.at < binary.length) {
    const start = reader.at;
    const id = reader.byte();
    const size = reader.unsigned();
    const end = reader.at + size;
    if (id === DATA_SECTION) {
      const code = new Uint8Array(binary.length - (end - start));
      code.set(binary.subarray(0, start));
      code.set(binary.subarray(end), start);
      return { code, image: readImage(reader) };
    }
    reader.at = end;
  }
  throw new Error('the WebAssembly binary has no data section');
}

function readImage(reader: Reader): Uint8Array {
  let image = new Uint8Array(2 * reader.bytes.length);
  let imageEnd = 0;
  for (let segments = reader.unsigned(); segments > 0; segments--) {
    reader.expect(0);
    reader.expect(I32_CONST);
    // The segment's address is encoded as a signed LEB128 integer. It is never negative, so reading
    // it as unsigned gives the same value.
    const address = reader.unsigned();
    reader.expect(END);
    const size = reader.unsigned();
    imageEnd = Math.max(imageEnd, address + size);
    if (imageEnd > image.length) {
      const grown = new Uint8Array(2 * imageEnd);
      grown.set(image);
      image = grown;
    }
    for (let i = 0; i < size; i++) image[address + i] = reader.byte();
  }
  return image.slice(0, imageEnd);
}

class Reader {
  readonly bytes: Uint8Array;
  at: number;

  constructor(bytes: Uint8Array, at: number) {
    this.bytes = bytes;
    this.at = at;
  }

  byte(): number {
    return this.bytes[this.at++]!;
  }

  expect(value: number): void {
    if (this.byte() === value) return;
    throw new Error(`unsupported data segment at byte ${this.at - 1} of the WebAssembly binary`);
  }

  /** Reads an integer in the LEB128 encoding. */
  unsigned(): number {
    let value = 0;
    for (let factor = 1; ; factor *= 0x80) {
      const byte = this.byte();
      value += (byte & 0x7f) * factor;
      if ((byte & 0x80) === 0) return value;
    }
  }
}

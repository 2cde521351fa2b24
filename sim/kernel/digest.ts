import { avalanche } from '../random/bits.ts';
import { asciiBytes } from './ascii.ts';

/**
 * A 64-bit running hash of every event in a run. Runs with equal digests behaved identically. The
 * digest is always computed, so it must cost only a few nanoseconds per event. It uses two 32-bit
 * lanes of multiply and rotate.
 */
export class Digest {
  private a: number = 0x9e3779b9 | 0;
  private b: number = 0x85ebca6b | 0;

  /** Adds one 32-bit integer to the digest. */
  mix(word: number): void {
    // The two lanes are independent, so the CPU can compute them in parallel.
    const a = Math.imul(this.a ^ word, 0xcc9e2d51);
    this.a = (a << 15) | (a >>> 17);
    const b = Math.imul((this.b + word) | 0, 0x1b873593);
    this.b = (b << 13) | (b >>> 19);
  }

  /**
   * Adds an event to the digest. `at` is its time in µs, and `owner`, `label` and `payload` are
   * hashes. To save a mixing round, `kind` is packed into one word with the upper 21 bits of `at`.
   */
  event(at: number, kind: number, owner: number, label: number, payload: number): void {
    this.mix(at | 0);
    this.mix((at < 0x100000000 ? 0 : ((at / 0x100000000) | 0) << 4) | kind);
    this.mix(owner);
    this.mix(Math.imul(label, 0x9e3779b1) ^ payload);
  }

  /** Returns the digest as 16 hexadecimal digits. More data can still be added afterwards. */
  hex(): string {
    const x = avalanche(this.a ^ (this.b >>> 16));
    const y = avalanche(this.b ^ x);
    return hex8(x) + hex8(y);
  }
}

/**
 * Returns a 32-bit hash of a string. Names are hashed once, and the hash is reused in the digest.
 */
export function hashString(text: string): number {
  const ascii = hashAscii(text);
  if (ascii !== undefined) return avalanche(ascii);
  let hash = FNV_START;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), FNV_PRIME);
  return avalanche(hash);
}

/** The initial value of the 32-bit FNV-1a hash. */
export const FNV_START: number = 0x811c9dc5 | 0;
/** The multiplier of the 32-bit FNV-1a hash. */
export const FNV_PRIME = 0x01000193;

/**
 * Returns the FNV-1a hash of a long ASCII string. Returns undefined for any string that
 * {@link asciiBytes} does not convert, which the caller must then hash character by character.
 */
export function hashAscii(text: string): number | undefined {
  const bytes = asciiBytes(text);
  if (bytes === undefined) return undefined;
  const { length } = text;
  let hash = FNV_START;
  for (let i = 0; i < length; i++) hash = Math.imul(hash ^ bytes.getUint8(i), FNV_PRIME);
  return hash;
}

function hex8(word: number): string {
  return (word >>> 0).toString(16).padStart(8, '0');
}

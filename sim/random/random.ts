/**
 * A named stream of random numbers. It only provides integers, because floating-point results can
 * differ between platforms.
 */
export interface Random {
  /** Returns a uniformly distributed integer from 0 to 2^32 - 1. */
  uint32(): number;
  /** Returns a uniformly distributed integer from 0 to n - 1. `n` must be from 1 to 2^32. */
  below(n: number): number;
  /** Returns a uniformly distributed integer from `lo` to `hi`, inclusive. */
  between(lo: number, hi: number): number;
  /** Returns true with probability numerator/denominator. */
  chance(numerator: number, denominator: number): boolean;
  /** Returns a uniformly chosen element of `items`. */
  pick<T>(items: readonly T[]): T;
  /** Returns a shuffled copy of `items`. */
  shuffle<T>(items: readonly T[]): T[];
  /** Returns a random 16-character string, which is unique for all practical purposes. */
  token(): string;
}

const TOKEN_LETTERS = 'abcdefghijklmnopqrstuvwxyz012345';

/** The underlying generator, which is seedrandom's alea. */
export interface Int32Source {
  /** Returns a uniformly distributed integer from -2^31 to 2^31 - 1. */
  int32(): number;
}

/** Implements {@link Random} with seedrandom's alea. */
export class AleaRandom implements Random {
  private readonly alea: Int32Source;

  constructor(alea: Int32Source) {
    this.alea = alea;
  }

  uint32(): number {
    return this.alea.int32() >>> 0;
  }

  below(n: number): number {
    if (!Number.isInteger(n) || n < 1 || n > 0x100000000) {
      throw new RangeError(`below: expected an integer from 1 to 2^32, got ${n}`);
    }
    // Reject draws at or above the largest multiple of n, which would favour small results. Avoid
    // `%`, which is slow for numbers beyond 31 bits.
    const fair = Math.floor(0x100000000 / n) * n;
    for (;;) {
      const draw = this.uint32();
      if (draw < fair) return draw - Math.floor(draw / n) * n;
    }
  }

  between(lo: number, hi: number): number {
    return lo + this.below(hi - lo + 1);
  }

  chance(numerator: number, denominator: number): boolean {
    return this.below(denominator) < numerator;
  }

  pick<T>(items: readonly T[]): T {
    if (items.length === 0) throw new RangeError('pick: nothing to pick from');
    return items[this.below(items.length)] as T;
  }

  shuffle<T>(items: readonly T[]): T[] {
    const result = items.slice();
    for (let i = result.length - 1; i > 0; i--) {
      const j = this.below(i + 1);
      [result[i], result[j]] = [result[j] as T, result[i] as T];
    }
    return result;
  }

  token(): string {
    // Do not use `+`. A concatenated string keeps its parts alive until it is read, which would
    // distort the memory tests.
    const codes: number[] = [];
    for (let i = 0; i < 16; i++) codes.push(TOKEN_LETTERS.charCodeAt(this.uint32() & 31));
    return String.fromCharCode(...codes);
  }
}

/** The hardware components whose work takes time. */
export type Part = 'cpu' | 'disk' | 'nic';

export const parts: readonly Part[] = ['cpu', 'disk', 'nic'];

/** Cap on the combined slowdown of overlapping faults, so that sums of times stay exact. */
const MAX_FACTOR = 1_000_000;

/**
 * The current slowdown of a hardware component: the product of the factors of all active faults.
 */
export class Pace {
  /** The combined factor. 1 means normal speed. */
  factor = 1;
  private readonly factors: number[] = [];

  /** Slows the component down by `factor`. Returns a function that removes the slowdown. */
  limp(factor: number): () => void {
    this.factors.push(factor);
    this.multiply();
    return () => {
      this.factors.splice(this.factors.indexOf(factor), 1);
      this.multiply();
    };
  }

  private multiply(): void {
    this.factor = this.factors.reduce(
      (product, factor) => Math.min(MAX_FACTOR, product * factor),
      1,
    );
  }
}

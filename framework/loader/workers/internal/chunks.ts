/** Target wall-clock duration of one chunk, in ms. */
const CHUNK_MS = 100;

/** Maximum number of seeds per chunk. Chunks in progress are discarded when a sweep is stopped. */
const MAX_CHUNK_SEEDS = 256;

/**
 * Splits seeds into chunks for workers, because a round trip to a worker can take longer than a
 * short run. The first chunk has one seed, so that a result arrives quickly. Later chunks are sized
 * by the measured time per seed.
 */
export class Chunks implements Iterable<readonly string[]> {
  private readonly seeds: Iterator<string>;
  private size = 1;

  constructor(seeds: Iterable<string>) {
    this.seeds = seeds[Symbol.iterator]();
  }

  /** Reports how long a chunk took in wall-clock ms. This sets the size of the next chunks. */
  took(ms: number, seeds: number): void {
    const fitting = Math.floor((CHUNK_MS * seeds) / Math.max(ms, 1));
    this.size = Math.max(1, Math.min(fitting, 2 * this.size, MAX_CHUNK_SEEDS));
  }

  *[Symbol.iterator](): Generator<readonly string[], void, void> {
    for (let chunk = this.next(); chunk.length > 0; chunk = this.next()) yield chunk;
  }

  private next(): readonly string[] {
    const chunk: string[] = [];
    while (chunk.length < this.size) {
      const seed = this.seeds.next();
      if (seed.done === true) break;
      chunk.push(seed.value);
    }
    return chunk;
  }
}

import alea from 'seedrandom/lib/alea.js';
import { AleaRandom } from './random.ts';

/**
 * Provides all randomness of a run as named streams, such as `net/s0>s1/get` or `node/s0/2`. A
 * stream depends only on its name and the seed, not on the order in which streams are created.
 * Removing a node, a client or a fault therefore leaves all other draws unchanged.
 */
export class Streams {
  readonly seed: string;
  // Streams by name. Creating a generator takes 1.4 µs, compared with 6-10 ns for a draw.
  private readonly cache = new Map<string, AleaRandom>();

  constructor(seed: string) {
    this.seed = seed;
  }

  stream(name: string): AleaRandom {
    let random = this.cache.get(name);
    if (random === undefined) {
      random = this.once(name);
      this.cache.set(name, random);
    }
    return random;
  }

  /**
   * Returns a function that finds the stream `<prefix>/<name>`. It is faster than {@link stream},
   * for which the caller must build, and the engine must hash, the whole name each time.
   */
  withPrefix(prefix: string): (name: string) => AleaRandom {
    const byName = new Map<string, AleaRandom>();
    return (name) => {
      let random = byName.get(name);
      if (random === undefined) byName.set(name, (random = this.stream(`${prefix}/${name}`)));
      return random;
    };
  }

  /** Creates a stream without caching it, for one-off uses such as a single crash. */
  once(name: string): AleaRandom {
    return new AleaRandom(alea(`${this.seed}/${name}`));
  }
}

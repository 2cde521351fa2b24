/** Consecutive seeds with an optional prefix, such as `4f2c/1..200`. */
export interface SeedRange {
  readonly prefix: string;
  readonly first: number;
  readonly last: number;
}

/** Maximum number of seeds in a range. A larger number is almost certainly a typo. */
export const MAX_SEEDS = 100_000_000;

/** Thrown if a string is not a valid seed range. */
export class SeedRangeError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'SeedRangeError';
  }
}

/**
 * Parses `1..1000` or `7`, optionally with a prefix as in `4f2c/1..200`.
 * @throws SeedRangeError
 */
export function parseSeedRange(text: string): SeedRange {
  const match = /^(.*\/)?(\d+)(?:\.\.(\d+))?$/.exec(text);
  if (match === null) {
    throw new SeedRangeError(`expected N, FROM..TO or PREFIX/FROM..TO, not "${text}"`);
  }
  const [, prefix = '', from = '', to = from] = match;
  const first = Number(from);
  const last = Number(to);
  if (last < first)
    throw new SeedRangeError(
      `the range ends at ${last}, before its start ${first}; swap the numbers`,
    );
  if (last - first >= MAX_SEEDS)
    throw new SeedRangeError(`"${text}" has more than ${MAX_SEEDS} seeds; use a smaller range`);
  // Above the safe integers, adding 1 may not change the number.
  if (!Number.isSafeInteger(last))
    throw new SeedRangeError(`${to} is too large; the maximum is ${Number.MAX_SAFE_INTEGER}`);
  return { prefix, first, last };
}

/**
 * Like {@link parseSeedRange}, for the seeds that a user asks for: a plain `30` means 1 to 30.
 * @throws SeedRangeError
 */
export function parseSeeds(text: string): SeedRange {
  if (/^0+$/.test(text)) throw new SeedRangeError('expected at least one seed, not 0');
  return parseSeedRange(/^\d+$/.test(text) ? `1..${text}` : text);
}

export function isSeedRange(text: string): boolean {
  try {
    parseSeedRange(text);
    return true;
  } catch {
    return false;
  }
}

/** Yields the seeds of a range in order. */
export function* seedsIn({ prefix, first, last }: SeedRange): Generator<string> {
  for (let n = first; n <= last; n++) yield `${prefix}${n}`;
}

/** Returns true if a seed is one of a range's seeds. */
export function hasSeed({ prefix, first, last }: SeedRange, seed: string): boolean {
  const n = Number.parseInt(seed.slice(prefix.length));
  return seed === `${prefix}${n}` && n >= first && n <= last;
}

/** Returns the number of seeds in a range. */
export function seedCount({ first, last }: SeedRange): number {
  return last - first + 1;
}

/** Formats a range in the form that {@link parseSeedRange} accepts. */
export function rangeText({ prefix, first, last }: SeedRange): string {
  return `${prefix}${first}..${last}`;
}

/** One machine's part of a sweep, numbered from 1: `1/4` to `4/4`. */
export interface SeedShare {
  readonly index: number;
  readonly count: number;
}

/**
 * Returns a shard's contiguous part of a range. The shards together cover the range, and their
 * sizes differ by at most one. The range must have at least as many seeds as there are shards.
 */
export function shardRange(range: SeedRange, { index, count }: SeedShare): SeedRange {
  const end = (shard: number): number => Math.floor((seedCount(range) * shard) / count);
  const { prefix, first } = range;
  return { prefix, first: first + end(index - 1), last: first + end(index) - 1 };
}

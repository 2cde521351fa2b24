/**
 * Maps one 32-bit draw to an integer from 0 to n - 1. Used instead of rejection sampling where the
 * number of draws must be fixed, as for messages. For n up to 2^20, the bias is at most one part in
 * 4096.
 */
export function scale(draw: number, n: number): number {
  return Math.floor((draw * n) / 0x100000000);
}

/** Scrambles 32 bits so that every input bit affects every output bit. */
export function avalanche(word: number): number {
  let h = word;
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return h ^ (h >>> 16);
}

/**
 * Maps one 32-bit draw to an exponentially distributed integer with the given mean. Math.log can
 * differ in its last bit between engines, so the logarithm is computed from a power of two and a
 * series that only uses +, -, * and /, which all engines round identically.
 */
export function exponential(draw: number, mean: number): number {
  // Compute -ln(u) for the uniform value u = (draw + 1) / 2^32. Write u as m / 2^k with m in [1,
  // 2]. Then -ln(u) = k ln 2 - ln(m).
  const k = Math.min(Math.clz32(draw), 31) + 1;
  const m = (draw + 1) / (0x80000000 >>> (k - 1));
  const t = (m - 1) / (m + 1);
  const t2 = t * t;
  const ln = 2 * t * (1 + t2 * (1 / 3 + t2 * (1 / 5 + t2 * (1 / 7 + t2 / 9))));
  return Math.floor((k * Math.LN2 - ln) * mean);
}

/**
 * Derives a 32-bit number from a draw and a list of keys. Used for decisions that must give the
 * same result however often, and in whatever order, they are requested.
 */
export function derive(draw: number, ...what: readonly number[]): number {
  let h = draw;
  for (const word of what) h = avalanche(Math.imul(h ^ word, 0x9e3779b1));
  return h >>> 0;
}

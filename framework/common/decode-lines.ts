/** Node.js and browsers both have this class, but this folder has the types of neither. */
declare const TextDecoder: new (
  encoding?: string,
  options?: { readonly fatal: boolean },
) => { decode(bytes: Uint8Array): string };

const LINE_FEED = 10;

/**
 * Decodes UTF-8, and replaces invalid bytes with a lone surrogate. No valid bytes decode to that,
 * so a parser can reject exactly the lines that it uses. The usual replacement character would make
 * different values equal.
 */
export function decodeLines(bytes: Uint8Array): string {
  const [strict, loose] = [new TextDecoder('utf-8', { fatal: true }), new TextDecoder()];
  const decode = (part: Uint8Array): string => {
    try {
      return strict.decode(part);
    } catch {
      const middle = part.length >> 1;
      const next = part.subarray(0, -1).indexOf(LINE_FEED, middle);
      const end = 1 + (next < 0 ? part.subarray(0, middle).lastIndexOf(LINE_FEED) : next);
      if (end === 0) return loose.decode(part).replaceAll('\uFFFD', '\uDCFF');
      return decode(part.subarray(0, end)) + decode(part.subarray(end));
    }
  };
  return decode(bytes);
}

/** Returns the 32-bit FNV-1a hash of a string's UTF-8 bytes. */
export function fnv1a(text: string): number {
  let hash = 0x811c9dc5;
  const add = (byte: number): void => void (hash = Math.imul(hash ^ byte, 0x01000193));
  for (const character of text) {
    const point = character.codePointAt(0)!;
    if (point < 0x80) add(point);
    else for (const byte of utf8(point)) add(byte);
  }
  return hash >>> 0;
}

/** Returns the UTF-8 bytes of a non-ASCII code point. */
function utf8(point: number): number[] {
  const last = 0x80 | (point & 0x3f);
  if (point < 0x800) return [0xc0 | (point >> 6), last];
  const middle = 0x80 | ((point >> 6) & 0x3f);
  if (point < 0x10000) return [0xe0 | (point >> 12), middle, last];
  return [0xf0 | (point >> 18), 0x80 | ((point >> 12) & 0x3f), middle, last];
}

/**
 * Like `JSON.stringify`, but keeps the sign of -0, which generators of numbers often produce and
 * `JSON.parse` restores. Returns an empty string for undefined.
 */
export function exactJson(value: unknown): string {
  const plain = JSON.stringify(value) ?? '';
  if (!plain.includes('0')) return plain;
  let marker = 'minus zero';
  while (plain.includes(marker)) marker += '!';
  const marked = JSON.stringify(value, (_, part: unknown) => (Object.is(part, -0) ? marker : part));
  return marked.replaceAll(`"${marker}"`, '-0');
}

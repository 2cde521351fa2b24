/** Matches strings that can be printed without quotes, unless they also match {@link LITERAL}. */
const PLAIN = /^[\w./:@#+-]+$/;
/** Matches strings that would be mistaken for a number, boolean or null without quotes. */
const LITERAL = /^(-?\d+(\.\d+)?n?|true|false|null|undefined)$/;

/**
 * Formats a value for people, for example `key=k0 version=3`, `[1, 2]` or `<12 bytes>`. The output
 * is cut off soon after `room` characters, however large the value is.
 */
export function compact(value: unknown, room: number = Infinity): string {
  const isObject = typeof value === 'object' && value !== null;
  if (!isObject || Array.isArray(value) || isBytes(value)) return formatValue(value, room);
  return formatFields(value, room);
}

function formatValue(value: unknown, room: number): string {
  if (typeof value === 'string') return formatString(value, room);
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value !== 'object' || value === null) return String(value);
  if (isBytes(value)) return `<${value.length} bytes>`;
  if (!Array.isArray(value)) return `{${formatFields(value, room)}}`;
  return `[${joined(value, ', ', room, (item, left) => formatValue(item, left))}]`;
}

function formatFields(value: object, room: number): string {
  return joined(Object.entries(value), ' ', room, ([name, item], left) =>
    // Print the operation's name without the `op=` prefix.
    name === 'op' && typeof item === 'string' ? item : `${name}=${formatValue(item, left)}`,
  );
}

function joined<T>(
  items: readonly T[],
  gap: string,
  room: number,
  show: (item: T, room: number) => string,
): string {
  let text = '';
  for (const item of items) {
    if (text.length > room) return `${text}...`;
    text += (text === '' ? '' : gap) + show(item, room - text.length);
  }
  return text;
}

function formatString(text: string, room: number): string {
  // Programs in other languages send binary data as strings. Print only the length.
  if (text.includes('\0')) return `<${text.length} bytes>`;
  if (text.length > room + 8) return `${text.slice(0, Math.max(0, room))}...`;
  return PLAIN.test(text) && !LITERAL.test(text) ? text : JSON.stringify(text);
}

function isBytes(value: unknown): value is Uint8Array {
  return value instanceof Uint8Array;
}

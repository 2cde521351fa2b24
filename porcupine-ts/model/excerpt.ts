/** Maximum number of characters of user input that an error message shows. */
const SHOWN = 60;

/** Truncates a string for an error message. */
export function excerpt(text: string): string {
  return text.length <= SHOWN ? text : `${text.slice(0, SHOWN)}...`;
}

/** Formats a value as JSON, and as JavaScript does if it is a bigint or a number such as NaN. */
export function valueJson(value: unknown): string {
  if (typeof value === 'number') return String(value);
  if (typeof value === 'bigint') return `${value}n`;
  return JSON.stringify(value, (_, item: unknown) =>
    typeof item === 'bigint' ? `${item}n` : item,
  );
}

/** Formats a value as truncated JSON for an error message, however large or deep it is. */
export function shown(value: unknown): string {
  if (value === undefined) return 'nothing';
  if (typeof value === 'string') return excerpt(JSON.stringify(value.slice(0, SHOWN + 1)));
  if (value instanceof Promise) return 'a promise';
  if (['bigint', 'symbol', 'number'].includes(typeof value)) return String(value);
  if (typeof value === 'function') return 'a function';
  try {
    return excerpt(JSON.stringify(value));
  } catch {
    return 'a value that is nested too deeply';
  }
}

/** Maximum number of field names that a message lists. */
const SHOWN_NAMES = 20;

/** Formats the names of a user's fields for a message. */
export function shownNames(names: readonly string[]): string {
  const first = names.slice(0, SHOWN_NAMES).map(shown).join(', ');
  return names.length > SHOWN_NAMES ? `${first} and ${names.length - SHOWN_NAMES} more` : first;
}

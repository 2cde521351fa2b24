/** Like `JSON.stringify`, but writes a bigint as a string such as `"5n"`. */
export function toJson(value: unknown): string {
  try {
    // Try without a replacer first, which is many times faster.
    return JSON.stringify(value);
  } catch {
    // The value probably contains a bigint. Any other error is thrown again below.
  }
  return JSON.stringify(value, (_key, item: unknown) =>
    typeof item === 'bigint' ? `${item}n` : item,
  );
}

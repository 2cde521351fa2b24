/** Returns the lines of a text without their endings (LF or CRLF) and without a byte order mark. */
export function textLinesOf(text: string): string[] {
  const lines = text.replace(/^\uFEFF/, '').split(/\r?\n/);
  return lines.at(-1) === '' ? lines.slice(0, -1) : lines;
}

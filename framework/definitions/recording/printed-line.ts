/** Matches a terminal's code for a color, which follows an escape character. */
const COLOR = /\p{Cc}\[[\d;]*m/gu;

/**
 * Matches the date and time that a logger puts at the start of a line, or after a short prefix.
 * They are wide, and only repeat the row's time.
 */
const TIMESTAMP =
  /^(|\S{1,12}\s)(?:time=)?["[]?(?:\d{4}[/-]\d\d[/-]\d\d[ T])?\d\d:\d\d:\d\d(?:\.\d+)?Z?["\]]?\s+/;

/** Removes a printed line's timestamp, and the colors and tabs that would be shown as codes. */
export function readableLine(text: string = ''): string {
  const plain = text.includes('\u001B') ? text.replaceAll(COLOR, '') : text;
  // A log has millions of lines, for which this is faster than `replace`.
  const time = TIMESTAMP.exec(plain);
  const rest = time === null ? plain : time[1]! + plain.slice(time[0].length);
  return rest.includes('\t') ? rest.replaceAll('\t', '  ') : rest;
}

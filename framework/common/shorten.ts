/** The maximum length of a failure's message, which may contain any amount of a user's data. */
const MAX_MESSAGE_LENGTH = 4000;

/** Returns at most `maxLength` characters of a string. It keeps both ends, and marks the gap. */
export function shortenMiddle(text: string, maxLength: number = MAX_MESSAGE_LENGTH): string {
  if (text.length <= maxLength) return text;
  const kept = Math.floor(maxLength / 2) - 25;
  // Do not split a surrogate pair.
  const head = text.slice(0, kept).replace(/[\uD800-\uDBFF]$/, '');
  const tail = text.slice(-kept).replace(/^[\uDC00-\uDFFF]/, '');
  return `${head} [${text.length - head.length - tail.length} characters omitted] ${tail}`;
}

/** Matches what a reader types against the notation of reports and pages. */
import { decoded, isComposite } from '../../common/decoded.ts';
import { valueText } from '../../common/value-text.ts';

/**
 * Returns a test for the texts that contain a query, ignoring case. A number at either end of the
 * query must be whole, so that `shard:1` does not find `shard:11`.
 */
export function textMatcher(query: string): (text: string) => boolean {
  const literal = query.trim().replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`);
  const start = /^\d/.test(literal) ? String.raw`(?<!\d)` : '';
  const end = /\d$/.test(literal) ? String.raw`(?!\d)` : '';
  const pattern = new RegExp(start + literal + end, 'i');
  return (text) => pattern.test(text);
}

/**
 * Returns a value's text without any abbreviation. It is followed by the strings in the value that
 * are displayed in another way: JSON as the data that it encodes, and a long text by its size.
 */
export function searchableText(value: unknown): string {
  const texts = [valueText(value, Infinity)];
  const parts = [value];
  for (const part of parts) {
    if (isComposite(part)) for (const item of Object.values(part)) parts.push(item);
    if (typeof part !== 'string') continue;
    const data = /^[[{]/.test(part) ? decoded(part) : part;
    if (isComposite(data)) texts.push(searchableText(data));
    else if (valueText(part, Infinity).length < part.length) texts.push(part);
  }
  return texts.join('\n');
}

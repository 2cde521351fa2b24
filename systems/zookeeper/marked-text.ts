/**
 * A stored string in which each append starts with a mark, such as `[c0#1.7]`. A client whose reply
 * was lost looks for its mark to learn whether the append took effect. A `[` in the appended text
 * is stored as `[]`, so that no text can pass for a mark.
 */
import type { Env } from '../../sim/index.ts';

/** Returns the appended strings without their marks. */
export function withoutMarks(stored: string): string {
  return stored.replaceAll(/\[[^\]]*\]/g, (mark) => (mark === '[]' ? '[' : ''));
}

/** One append, which a client may have to try several times. */
export class MarkedAppend {
  /** The string to add to the stored one. */
  readonly suffix: string;
  private readonly mark: string;

  /** @param number distinguishes the appends of one incarnation of the client */
  constructor({ id, incarnation }: Env, number: number, text: string) {
    this.mark = `[${encodeURIComponent(id)}#${incarnation}.${number}]`;
    this.suffix = this.mark + text.replaceAll('[', '[]');
  }

  /** Returns the value before this append, or undefined if `stored` does not contain the append. */
  valueBefore(stored: string): string | undefined {
    const position = stored.indexOf(this.mark);
    return position < 0 ? undefined : withoutMarks(stored.slice(0, position));
  }
}

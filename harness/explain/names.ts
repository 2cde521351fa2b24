/** Compares the names and the value texts of reads and writes. */
import type { Read } from './recording.ts';

/** Matches the last name of an expression, and the key that may follow it. */
const LOCATION = /([\w$#]+)(\[.*\]|\.has\(.*\))?$/;

/** Returns `next` for `this.next[2]`, in lower case because Go capitalizes a message's fields. */
export function fieldName(name: string): string {
  return (LOCATION.exec(name)?.[1] ?? name).toLowerCase();
}

/** Returns true if a value's text is that of an object or a collection, or of their JSON. */
export function isComposite(value: string): boolean {
  return /[[{]/.test(value);
}

/** Returns true for a string of JSON, or Go's bytes. Encoding only copies the content. */
export function isSerialized(value: string): boolean {
  return /^"[[{]|^\[[1-9]\d* bytes/.test(value);
}

/** Returns true if the text of an object, or of its JSON, shows a value as one of its parts. */
export function containsValue(text: string, { name, value }: Read): boolean {
  if (!isComposite(text)) return false;
  const bare = (some: string): string => some.replace(/["\\ ]/g, '').toLowerCase();
  // Numbers and booleans are everywhere, so they count only under their own name.
  const isDistinct = /^["[{]/.test(value) && value !== '""';
  return bare(text).includes(bare(isDistinct ? value : `${fieldName(name)}:${value}`));
}

/** Returns true if a value's text says nothing, as for a promise or an instance of a class. */
export function isOpaque(value: string): boolean {
  return /^(another )?[\w$]+ \{…\}$|^function$|\w: function[,}]/.test(value);
}

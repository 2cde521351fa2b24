import { HistoryError } from '../history/history-error.ts';
import { shown } from '../model/excerpt.ts';
import type { NumberedLine } from './lines.ts';

const PAIR = /\s*:([\w-]+)\s+(:[\w-]+|-?\d+|"(?:[^"\\]|\\.)*"|nil)\s*(?:,|$)/y;

/**
 * Splits a line like `{:process 0, :f :get, :value nil}` into its fields. Values are returned
 * unparsed, so that keywords, numbers and strings can be distinguished.
 *
 * @throws HistoryError if the line is not a flat map from keywords to integers, strings, keywords
 * or nil
 */
export function parseEdnMap(line: NumberedLine): Map<string, string> {
  const fields = new Map<string, string>();
  const body = /^\{(.*)\}$/.exec(line.text)?.[1];
  if (body === undefined) throw notAMap(line);
  PAIR.lastIndex = 0;
  while (PAIR.lastIndex < body.length) {
    const pair = PAIR.exec(body);
    if (pair === null) throw notAMap(line);
    fields.set(pair[1]!, pair[2]!);
  }
  return fields;
}

/**
 * Decodes an EDN string literal, or returns undefined if `written` is not one. Only JSON's escape
 * sequences are supported, because Porcupine's logs use no others.
 */
export function ednText(written: string): string | undefined {
  if (!written.startsWith('"')) return undefined;
  try {
    return JSON.parse(written) as string;
  } catch {
    return undefined;
  }
}

function notAMap(line: NumberedLine): HistoryError {
  return new HistoryError(
    `expected a map like {:process 0, :type :invoke, :f :get, :key "0", :value nil}, ` +
      `got ${shown(line.text)}`,
    { line: line.number },
  );
}

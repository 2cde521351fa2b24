/** The location of a {@link HistoryError}. Every field is optional. */
export interface HistoryErrorPlace {
  /** One-based line number in the history file. */
  readonly line?: number;
  /** Zero-based index of the operation in the history. */
  readonly operation?: number;
  /** Zero-based index of the event in the history. */
  readonly event?: number;
  /** Field of the line, for example `output.version`. */
  readonly field?: string;
}

/**
 * Thrown for a malformed history, such as a file that does not parse, a return before its call, or
 * a client with two calls in progress. The message starts with the location.
 */
export class HistoryError extends Error {
  override readonly name = 'HistoryError';
  /** One-based line number. Undefined if the history did not come from a file. */
  readonly line: number | undefined;
  /** Zero-based index of the operation. Undefined if only the line is known. */
  readonly operation: number | undefined;
  /** Zero-based index of the event. Undefined if the history was not given as events. */
  readonly event: number | undefined;
  /** The invalid field, such as `output.version`. Undefined if no single field is at fault. */
  readonly field: string | undefined;

  constructor(message: string, place: HistoryErrorPlace = {}) {
    super(describePlace(place) + message);
    this.line = place.line;
    this.operation = place.operation;
    this.event = place.event;
    this.field = place.field;
  }
}

function describePlace(place: HistoryErrorPlace): string {
  const parts: string[] = [];
  if (place.line !== undefined) parts.push(`line ${place.line}`);
  else if (place.event !== undefined) parts.push(`event ${place.event}`);
  else if (place.operation !== undefined) parts.push(`operation ${place.operation}`);
  if (place.field !== undefined) parts.push(place.field);
  return parts.map((part) => `${part}: `).join('');
}

/**
 * Rejects anything but an array, which a check would mistake for an empty history.
 * @throws HistoryError that says what to pass instead
 */
export function assertList(history: unknown, items: 'operations' | 'events' = 'operations'): void {
  if (!Array.isArray(history))
    throw new HistoryError(`expected an array of ${items}, got ${describeNonList(history)}`);
}

function describeNonList(given: unknown): string {
  if (typeof given === 'string') return 'a string; parse the content of a file with parseHistory';
  if (typeof given === 'function') return 'a function; pass its result';
  if (typeof given !== 'object' || given === null) return String(given);
  if ('then' in given) return 'a promise; await it first';
  if (Symbol.iterator in given) return 'an iterable; convert it with Array.from';
  const field = ['history', 'lines'].find((name) => name in given);
  if (field !== undefined) return `an object; pass its field "${field}"`;
  return 'an object; pass a list such as the "history" of a run';
}

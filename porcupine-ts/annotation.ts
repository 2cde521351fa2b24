/** A note that is displayed alongside a history, such as a fault or a restart. */
export interface Annotation {
  /** Displays the note in this client's row. Exactly one of `clientId` and `tag` must be given. */
  readonly clientId?: string | number;
  /** Displays the note in a separate row with this name, shared by all notes with the same tag. */
  readonly tag?: string;
  /** Start time, on the same axis as the operations' timestamps. */
  readonly start: number;
  /** End time, which must not be before `start`. Default: `start`, which marks a single instant. */
  readonly end?: number;
  /** A short label. */
  readonly description: string;
  /** A longer description that is shown on demand. */
  readonly details?: string;
  /**
   * The colour of the label, as a CSS colour such as `#efaefc`, `rgb(0 0 0 / 50%)` or `teal`.
   * Default: chosen by the viewer.
   */
  readonly textColor?: string;
  /** The colour behind the label, as a CSS colour. Default: chosen by the viewer. */
  readonly backgroundColor?: string;
}

/** Matches only colour names, hex codes and numeric functions, which rules out CSS injection. */
const COLOR = /^(#[\da-f]{3,8}|[a-z]+|(rgb|hsl)a?\([\d\s.,%/]+\))$/i;

/**
 * Validates annotations and returns copies without any unknown fields.
 * @throws TypeError with the index of the invalid annotation and the problem
 */
export function validAnnotations(annotations: readonly Annotation[]): Annotation[] {
  return annotations.map((annotation, index) => {
    const problem = annotationProblem(annotation);
    if (problem !== undefined) throw new TypeError(`annotation ${index}: ${problem}`);
    const { clientId, tag, start, end, description, details } = annotation;
    const { textColor, backgroundColor } = annotation;
    return {
      ...(clientId === undefined ? { tag: tag! } : { clientId }),
      start,
      ...(end === undefined ? {} : { end }),
      description,
      ...(details === undefined ? {} : { details }),
      ...(textColor === undefined ? {} : { textColor }),
      ...(backgroundColor === undefined ? {} : { backgroundColor }),
    };
  });
}

function annotationProblem(annotation: Annotation): string | undefined {
  const { clientId, tag, start, end = start } = annotation;
  if ((clientId === undefined) === (tag === undefined)) {
    return 'exactly one of clientId and tag must be given';
  }
  if (clientId !== undefined && typeof clientId !== 'string' && !Number.isFinite(clientId)) {
    return `clientId must be a string or a finite number, not ${String(clientId)}`;
  }
  if (!Number.isFinite(start)) return `start must be a finite number, not ${String(start)}`;
  if (!Number.isFinite(end)) return `end must be a finite number, not ${String(end)}`;
  if (end < start) return `end ${end} is before start ${start}`;
  if (typeof annotation.description !== 'string') return 'description must be a string';
  for (const name of ['tag', 'details'] as const) {
    const text: unknown = annotation[name];
    if (text !== undefined && typeof text !== 'string') return `${name} must be a string`;
  }
  for (const name of ['textColor', 'backgroundColor'] as const) {
    const color: unknown = annotation[name];
    if (color === undefined || (typeof color === 'string' && COLOR.test(color))) continue;
    return `${name} must be a CSS colour, not ${JSON.stringify(color)}`;
  }
  return undefined;
}

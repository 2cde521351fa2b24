import { type Annotation, validAnnotations } from '../annotation.ts';
import type { JsonLine } from './json-fields.ts';

/** Returns true if the line is an annotation rather than an operation. */
export function isAnnotationLine(line: JsonLine): boolean {
  return line.has('annotation');
}

/**
 * Parses an annotation line, such as one that marks a fault: `{annotation, tag | client, start,
 * end?, details?, textColor?, backgroundColor?}`.
 *
 * `annotation` is the label, and {@link Annotation} describes the other fields. Times use the same
 * axis as the operations' timestamps.
 *
 * @throws HistoryError with the line number
 */
export function readAnnotationLine(line: JsonLine): Annotation {
  const { annotation, client, tag, details, textColor, backgroundColor } = line.fields;
  // Do not throw for a missing timestamp here, because the validation below reports it.
  const [start, end] = (['start', 'end'] as const).map((side) =>
    line.has(side) ? line.timestamp(side, side) : undefined,
  );
  const given: Record<string, unknown> = { tag, end, details, textColor, backgroundColor };
  const stated = Object.entries({ ...given, clientId: client }).filter(
    ([, value]) => (value ?? undefined) !== undefined,
  );
  const fields = { ...Object.fromEntries(stated), start, description: annotation };
  try {
    return validAnnotations([fields as unknown as Annotation])[0]!;
  } catch (error) {
    const problem = (error as Error).message.replace(/^annotation 0: /, '');
    throw line.error(`annotation: ${problem.replaceAll('clientId', 'client')}`);
  }
}

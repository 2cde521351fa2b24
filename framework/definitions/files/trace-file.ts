import { z } from 'zod';
import { recordKinds, traceLevels, type TraceLevel, type TraceRecord } from '../../../sim/index.ts';
import { FileError } from '../../common/file-error.ts';
import { parseJson, validate } from './json-file.ts';

/** The version of trace files that this Faultlab reads and writes. */
export const TRACE_FORMAT = 1;

/** The first line of a trace file. Each further line is a trace record. */
export interface TraceHeader {
  readonly format: typeof TRACE_FORMAT;
  readonly kind: 'trace';
  readonly level: TraceLevel;
  readonly scenario: string;
  readonly seed: string;
}

/** The contents of a trace file: a header and the run's trace records. */
export interface TraceFile {
  readonly header: TraceHeader;
  readonly records: readonly TraceRecord[];
}

const header = z.object({
  format: z.literal(TRACE_FORMAT),
  kind: z.literal('trace'),
  level: z.enum(traceLevels),
  scenario: z.string(),
  seed: z.string(),
});

const count = z.int().min(0);
const record = z.strictObject({
  event: count,
  cause: count,
  timeUs: count,
  kind: z.enum(recordKinds),
  node: z.string().optional(),
  incarnation: count.optional(),
  label: z.string(),
  from: z.string().optional(),
  to: z.string().optional(),
  n: count.optional(),
  replyTo: count.optional(),
  payload: z.unknown().optional(),
  text: z.string().optional(),
});

/**
 * Parses a trace file, which is NDJSON with a header and then one record per line.
 * @throws FileError that names the file, the line, the field and the expected form
 */
export function parseTrace(text: string, file: string): TraceFile {
  const [first = '', ...rest] = text.split('\n');
  const lineOf = (number: number): string => `${file}: line ${number}`;
  const head = parseJson(first, lineOf(1));
  const { format, kind } = (head ?? {}) as { format?: unknown; kind?: unknown };
  if (kind !== 'trace') {
    const shape = `{"format": ${TRACE_FORMAT}, "kind": "trace", ...}`;
    throw new FileError(file, `not a trace: expected a first line ${shape}`);
  }
  if (typeof format === 'number' && format > TRACE_FORMAT) {
    const newer = `has format ${format}, but this Faultlab reads only up to format ${TRACE_FORMAT}`;
    throw new FileError(file, `${newer}. Update Faultlab.`);
  }
  return {
    header: validate(header, head, lineOf(1)),
    records: rest.flatMap((line, i) =>
      line === '' ? [] : [validate(record, parseJson(line, lineOf(i + 2)), lineOf(i + 2))],
    ),
  };
}

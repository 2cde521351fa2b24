import { z } from 'zod';
import { FileError } from './file-error.ts';
import type { CodeRuntime } from '../define/code-runtime.ts';

/** Describes one of Faultlab's JSON file formats. */
export interface JsonFormat<T> {
  /** The value of the file's `kind` field. */
  readonly kind: string;
  /** The format version that this version of Faultlab reads and writes. */
  readonly format: number;
  /** A short example of the format, for the error message about a file of another kind. */
  readonly shape: string;
  readonly schema: z.ZodType<T>;
}

/**
 * Validates a parsed JSON value against a file format.
 * @throws FileError that names the file, the field and the expected form
 */
export function readAs<T>(
  { kind, format, shape, schema }: JsonFormat<T>,
  value: unknown,
  file: string,
): T {
  const given = (value ?? {}) as { format?: unknown; kind?: unknown };
  if (typeof given.format === 'number' && given.format > format) {
    throw new FileError(
      file,
      `has format ${given.format}, but this Faultlab reads only up to format ${format}. ` +
        'Update Faultlab.',
    );
  }
  if (given.kind !== kind) throw new FileError(file, `not a ${kind}: expected ${shape}`);
  return validate(schema, value, file);
}

/** Returns the `kind` field of a parsed JSON value. */
export function kindOf(value: unknown): unknown {
  return ((value ?? {}) as { kind?: unknown }).kind;
}

/** @throws FileError if the text is not valid JSON */
export function parseJson(text: string, file: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new FileError(file, `expected JSON: ${(error as Error).message}`);
  }
}

/** @throws FileError that names the first five invalid fields */
export function validate<T>(schema: z.ZodType<T>, value: unknown, file: string): T {
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  const problems = parsed.error.issues.slice(0, 5).map((issue) => {
    const field = issue.path
      .map((part) => (typeof part === 'number' ? `[${part}]` : `.${String(part)}`))
      .join('')
      .replace(/^\./, '');
    return field === '' ? issue.message : `${field}: ${issue.message}`;
  });
  throw new FileError(file, problems.join('; '));
}

/** The `runtime` field of plan files and sweep headers. */
export const runtimeSchema: z.ZodType<CodeRuntime> = z.strictObject({
  version: z.string(),
  variables: z.record(z.string(), z.string()),
});

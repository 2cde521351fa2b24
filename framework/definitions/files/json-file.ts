import { z } from 'zod';
import { FileError } from '../../common/file-error.ts';
import type { CodeRuntime } from '../define/code-runtime.ts';
import { describeField } from '../define/schema-problem.ts';
import { lineOfField, lineOfSyntaxError, withoutComments } from './json-position.ts';

/** Describes one of Faultlab's JSON file formats. */
export interface JsonFormat<T> {
  /** The value of the file's `kind` field. */
  readonly kind: string;
  /** The format version that this version of Faultlab reads and writes. */
  readonly format: number;
  /**
   * A short example of the format. It is shown in the error message if a file has the wrong `kind`.
   */
  readonly shape: string;
  readonly schema: z.ZodType<T>;
}

/**
 * Parses the text of a file, and validates it against a file format.
 * @throws FileError that names the file, the line, the field and the expected form
 */
export function readAs<T>(
  { kind, format, shape, schema }: JsonFormat<T>,
  text: string,
  file: string,
): T {
  const value = parseJson(text, file);
  const given = (value ?? {}) as { format?: unknown; kind?: unknown };
  if (typeof given.format === 'number' && given.format > format) {
    throw new FileError(
      file,
      `has format ${given.format}, but this Faultlab reads only up to format ${format}. ` +
        'Update Faultlab.',
    );
  }
  if (given.kind !== kind) throw new FileError(file, `not a ${kind}: expected ${shape}`);
  return validate(schema, value, file, text);
}

/** Returns the `kind` field of a parsed JSON value. */
export function kindOf(value: unknown): unknown {
  return ((value ?? {}) as { kind?: unknown }).kind;
}

/**
 * Parses JSON. Comments and trailing commas are allowed, because people type some of these files.
 * @throws FileError if the text is not valid JSON
 */
export function parseJson(text: string, file: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    // Look for comments only now, because that is slow for the many lines of a trace.
  }
  try {
    return JSON.parse(withoutComments(text));
  } catch (error) {
    const place = linePrefix(text, lineOfSyntaxError(text));
    throw new FileError(file, `${place}expected JSON: ${(error as Error).message}`);
  }
}

/**
 * Validates a value that was parsed from a file.
 * @param text the content of the file, in which the lines of invalid fields are looked up
 * @throws FileError that names the first five invalid fields
 */
export function validate<T>(schema: z.ZodType<T>, value: unknown, file: string, text = ''): T {
  try {
    const parsed = schema.safeParse(value);
    if (parsed.success) return parsed.data;
    throw new FileError(file, describeIssues(parsed.error.issues, value, text));
  } catch (error) {
    // A schema recurses, so its stack overflows before that of the code which uses the value.
    if (!(error instanceof RangeError)) throw error;
    throw new FileError(file, 'has lists or objects that are nested too deeply; flatten them');
  }
}

function describeIssues(issues: readonly z.core.$ZodIssue[], value: unknown, text: string): string {
  const problems = issues.slice(0, 5).map((issue) => {
    const key = issue.code === 'unrecognized_keys' ? issue.keys.slice(0, 1) : [];
    return (
      linePrefix(text, lineOfField(text, [...issue.path, ...key])) + describeField(issue, value)
    );
  });
  return problems.join('; ');
}

/**
 * Returns the prefix `line N: ` for an error message. Returns an empty string if `line` is
 * undefined or `text` has only one line.
 */
export function linePrefix(text: string, line: number | undefined): string {
  return line === undefined || !text.trimEnd().includes('\n') ? '' : `line ${line}: `;
}

/** The `runtime` field of plan files and sweep headers. */
export const runtimeSchema: z.ZodType<CodeRuntime> = z.strictObject({
  version: z.string(),
  variables: z.record(z.string(), z.string()),
});

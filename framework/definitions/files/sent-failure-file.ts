/** The file with which a student sends a failed run, together with its code, to someone else. */
import { z } from 'zod';
import type { Plan } from '../define/plan.ts';
import { readAs, type JsonFormat } from './json-file.ts';
import { planFormat } from './plan-file.ts';
import { SOURCE_PATH } from './source-path.ts';

export interface SentFailure {
  readonly format: 1;
  readonly kind: 'failure';
  /** The part of a lab that has the test, such as `3A`, or `first-exercise`. */
  readonly part: string;
  readonly test: string;
  /** The message and the digest that the run had for the sender. */
  readonly reason: string;
  readonly digest: string;
  /** The run with its seed. Its `code` can name only `reference`, and one of `files`. */
  readonly plan: Plan;
  /** The text of each source file, by its relative path. */
  readonly files: Readonly<Record<string, string>>;
}

const sentFailureFormat: JsonFormat<SentFailure> = {
  kind: 'failure',
  format: 1,
  shape: 'a file that "Send this failure" has saved',
  schema: z
    .strictObject({
      format: z.literal(1),
      kind: z.literal('failure'),
      part: z.string(),
      test: z.string(),
      reason: z.string(),
      digest: z.string(),
      plan: planFormat.schema,
      files: z
        .record(z.string(), z.string())
        .refine(
          (files) => Object.keys(files).every((path) => SOURCE_PATH.test(path)),
          'expected relative paths of source files, such as lib/log.ts',
        ),
    })
    .refine(({ plan: { code = {} }, files }) => {
      const { reference: _, scenarioFile, ...others } = code;
      const isOwn = scenarioFile === undefined || Object.hasOwn(files, scenarioFile);
      return isOwn && Object.keys(others).length === 0;
    }, 'the plan names code that is not in this file'),
};

/**
 * Parses a sent failure. It evaluates none of its code.
 * @throws FileError
 */
export function parseSentFailure(text: string, file: string): SentFailure {
  return readAs(sentFailureFormat, text, file);
}

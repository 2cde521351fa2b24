import type { z } from 'zod';
import { shown } from '../../../porcupine-ts/model/excerpt.ts';

/** Formats the path of a field as it is written in code, such as `faults[0].atMs`. */
export function fieldName(path: readonly PropertyKey[]): string {
  return path
    .map((part) => (typeof part === 'number' ? `[${part}]` : `.${String(part)}`))
    .join('')
    .replace(/^\./, '');
}

/**
 * Describes why a schema rejected a field, with the value that it got. The field's name is not
 * included.
 * @param input the whole value that was validated
 */
export function describeIssue(issue: z.core.$ZodIssue, input: unknown): string {
  // If the schema's custom message already shows the rejected value or name, use it unchanged.
  if (/, got |^unknown /.test(issue.message)) return issue.message;
  if (issue.code === 'unrecognized_keys') {
    return `unknown name ${issue.keys.map((key) => JSON.stringify(key)).join(', ')}`;
  }
  let value = input;
  for (const part of issue.path) value = (value as Record<PropertyKey, unknown> | null)?.[part];
  const expectation = issue.message
    .replace(/^(Invalid input|Invalid option|Too small|Too big): /, '')
    .replace(/, received \w+$/, '');
  return value === undefined
    ? `${expectation}, but it is missing`
    : `${expectation}, got ${shown(value)}`;
}

/** Describes an issue as {@link describeIssue} does, after the name of its field. */
export function describeField(issue: z.core.$ZodIssue, input: unknown): string {
  const problem = describeIssue(issue, input);
  return issue.path.length === 0 ? problem : `${fieldName(issue.path)}: ${problem}`;
}

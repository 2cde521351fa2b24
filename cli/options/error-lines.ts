/**
 * Adds a file name and a line to errors that the harness raises about a plan or a list of faults.
 * The harness sees only parsed values, so its messages name the field but not where it came from.
 */
import { statSync } from 'node:fs';
import { kindOf, linePrefix, parseJson } from '../../framework/definitions/files/json-file.ts';
import { lineOfField } from '../../framework/definitions/files/json-position.ts';
import { readText } from '../../framework/common/node-read-text.ts';
import type { ErrorDetails } from '../../framework/loader/workers/node-protocol.ts';
import { isUsage } from '../../framework/common/usage-error.ts';

type ErrorHandler = (error: unknown) => never;

/** The path of a field in a plan, such as `['faults', 2, 'node']`. */
type Field = readonly (string | number)[];

/** Returns an error handler that adds the plan file's name and line number to a usage error. */
export function blaming(planFile: string | undefined): ErrorHandler {
  return handlerFor(planFile, fieldOf);
}

/**
 * Returns an error handler that adds the plan file's name and line number to an "unknown scenario"
 * or "unknown bug" error.
 */
export function blamingNames(planFile: string | undefined): ErrorHandler {
  // If the plan file does not contain the unknown name, the name came from --bug instead.
  return handlerFor(planFile, (error, text) =>
    error.given !== undefined && text.includes(`"${error.given}"`) ? fieldOf(error) : undefined,
  );
}

/**
 * Returns an error handler that adds the name of the `--faults` file, and a line number, to an
 * error about an invalid fault.
 */
export function blamingFaults(file: string | undefined): ErrorHandler {
  return handlerFor(file === 'none' ? undefined : file, (error) =>
    fieldOf(error)[0] === 'faults' ? fieldOf(error) : undefined,
  );
}

/**
 * Returns an error handler that adds the file's name and a line number to an error.
 * @param find returns the field of the file that caused an error, or undefined if the file did not
 *   cause it
 */
function handlerFor(
  file: string | undefined,
  find: (error: Error & ErrorDetails, text: string) => Field | undefined,
): ErrorHandler {
  return (error) => {
    if (file === undefined || !isUsage(error)) throw error;
    // A pipe cannot be read twice, and a file may have been deleted since. Neither gets a line.
    const text = statSync(file, { throwIfNoEntry: false })?.isFile() === true ? readText(file) : '';
    const field = find(error, text);
    if (field !== undefined)
      error.message = `${file}: ${lineOf(field, text, file)}${error.message}`;
    throw error;
  };
}

/** Returns the field of the plan that an error is about. The path is empty if none is named. */
function fieldOf(error: Error & ErrorDetails): Field {
  const field = error.name === 'ParamsError' ? 'params' : (error.field ?? '');
  return (field.match(/\w+/g) ?? []).map((part) => (/^\d+$/.test(part) ? +part : part));
}

/** Returns `line N: ` for a field in a plan, a regression or an array of faults, or else ''. */
function lineOf(field: Field, text: string, file: string): string {
  if (field.length === 0 || text === '') return '';
  const value = parseJson(text, file);
  const inPlanFile = kindOf(value) === 'regression' ? ['plan', ...field] : field;
  return linePrefix(text, lineOfField(text, Array.isArray(value) ? field.slice(1) : inPlanFile));
}

/** Finds out whether flat operations need rewriting, without parsing them. */
import { builtInOf } from '../../model/built-in.ts';
import type { AnyModel } from '../../model/model.ts';
import type { HistoryWarning } from '../annotated-history.ts';
import type { JsonLine } from '../json-fields.ts';
import { candidatesFor, ROLES } from './field-names.ts';
import {
  flagNamed,
  isResultName,
  mayBeOutcome,
  mayBeResult,
  SUCCESS_FLAG,
  unreadResultProblem,
} from '../../reading/outcomes.ts';
import { isResultField, STORE_OPERATIONS } from './store-operations.ts';

/** The fields of a flat operation, and of its output, that the default models read. */
const OWN_FIELDS = 'id client call return op key value version from to output error err'.split(' ');
const NEEDED = ['client', 'call', 'op'];
const BARE_OUTPUT = /"output"\s*:\s*[^\s{]/;
const TIME_AS_TEXT = /"(?:call|return)"\s*:\s*"/;

/** The maximum number of strings for which the scan remembers that they report no outcome. */
const MAX_REMEMBERED = 1000;

/** Returns true if a line has Faultlab's names for the fields that every flat operation needs. */
export function hasOwnNames(line: JsonLine): boolean {
  return NEEDED.every((name) => line.has(name));
}

/**
 * Returns `own` for a file with only Faultlab's names, `extended` if it also has fields that can
 * mean nothing to the check, and `other` if it may need rewriting.
 */
export function formOf(
  first: JsonLine,
  chunks: readonly string[],
  model: AnyModel | undefined,
): 'own' | 'extended' | 'other' {
  if (!hasOwnNames(first)) return 'other';
  const shapes = model && builtInOf(model)?.shapes;
  const operations = (shapes ? Object.keys(shapes) : STORE_OPERATIONS).join('|');
  const foreign = new RegExp(
    String.raw`"op"\s*:(?!\s*"(?:${operations})")` +
      String.raw`|"return"\s*:\s*"?(?:9\.?22337203685477|1\.?84467440737095)`,
  );
  if (
    chunks.some((chunk) => foreign.test(chunk) || hasLooseOperation(chunk) || hasMissingKey(chunk))
  )
    return 'other';
  const names = ownFieldsOf(model).join('|');
  const extra = new RegExp(
    String.raw`[{,]\s*"(?!(?:${names})"|(?<="output":\s?\{")ok")([^"]*)"\s*:\s*` +
      String.raw`(?:"([^"\\]*)"|([-\dn]))?`,
    'g',
  );
  // In a file without a key, any field could be the key. A user's model receives every field.
  const mayExtend = first.has('key') && (model === undefined || shapes !== undefined);
  const ignored = new Set<string>();
  const harmless = new Set<string>();
  for (const chunk of chunks) {
    for (const [, name, text, number] of chunk.matchAll(extra)) {
      if (!mayExtend || (text ?? number) === undefined) return 'other';
      if (text !== undefined && !harmless.has(text)) {
        if (mayBeOutcome(text)) return 'other';
        if (harmless.size < MAX_REMEMBERED) harmless.add(text);
      }
      if (!ignored.has(name!) && mayHaveMeaning(name!, first)) return 'other';
      ignored.add(name!);
    }
  }
  if (ignored.size === 0) return 'own';
  return chunks.some((chunk) => TIME_AS_TEXT.test(chunk)) ? 'other' : 'extended';
}

/** Returns the warnings that rewriting would give for an `extended` file. */
export function extraFieldWarnings(
  { number, fields }: JsonLine,
  model?: AnyModel,
): HistoryWarning[] {
  const own = ownFieldsOf(model);
  return Object.keys(fields)
    .filter((name) => !own.includes(name) && mayBeResult(name, fields[name]))
    .map((name) => ({ line: number, message: unreadResultProblem(name) }));
}

function ownFieldsOf(model: AnyModel | undefined): string[] {
  const fields = Object.values((model && builtInOf(model)?.shapes) ?? {}).flatMap(
    ({ input, output }) => Object.keys({ ...input, ...output }).filter((name) => name !== 'ok'),
  );
  return [...OWN_FIELDS, ...fields];
}

function mayHaveMeaning(name: string, first: JsonLine): boolean {
  return (
    name.includes('\\') ||
    isResultField(name) ||
    SUCCESS_FLAG.test(name) ||
    flagNamed(name) !== undefined ||
    // A name that only resembles that of a result gets a warning, which is about the first line.
    (isResultName(name) && !mayBeResult(name, first.fields[name])) ||
    ROLES.some((role) => !NEEDED.includes(role) && candidatesFor(role, [name]).length > 0)
  );
}

/** Returns true for an error other than ErrNoKey that may say that a key is missing. */
function hasMissingKey(chunk: string): boolean {
  const lines = chunk.matchAll(
    /"err(?:or)?"\s*:\s*"(?!OK"|Err(?:NoKey|Version|Maybe)")((?:[^"\\]|\\.)+)"/g,
  );
  return [...lines].some(([, error]) =>
    /not|no.?(such|key|rows)|n't|nil|null|miss|absent|unknown/i.test(error!),
  );
}

/** Returns true for a `cas` among puts and gets, or a read with both a value and a bare output. */
function hasLooseOperation(chunk: string): boolean {
  const isAmbiguousRead = (line: string): boolean =>
    /"(?:read|get)"/.test(line) && /"value"\s*:(?!\s*null)/.test(line) && BARE_OUTPUT.test(line);
  return (
    (chunk.includes('"cas"') && /"op"\s*:\s*"(?:get|put)"/.test(chunk)) ||
    (BARE_OUTPUT.test(chunk) && chunk.split(/[\r\n]/).some(isAmbiguousRead))
  );
}

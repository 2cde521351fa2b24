/** Recognizes functions of the course's skeleton that a student has touched, but not written. */
import {
  closingBracket,
  LOGGING_FUNCTION,
  maskCommentsAndLiterals,
  type GoFunction,
} from './source-text.ts';

/** A function without the statements that only print, lock or discard a variable. */
export interface EffectiveCode {
  readonly parameters: readonly string[];
  /** The name of the first result, or its type if it has no name. */
  readonly firstResult: string | undefined;
  readonly body: string;
}

const CALL_STATEMENT = /(?<=^|;)[ \t]*(?:defer\s+)?(?:\w+\.)*(\w+)\(/gm;

export function effectiveCode(source: string, declared: GoFunction): EffectiveCode {
  const { parameters, results, start, end } = declared;
  const body = withoutBlocks(
    maskCommentsAndLiterals(source.slice(start + 1, end)),
    CALL_STATEMENT,
    // The string distinguishes a print from a call such as `dumpState(snapshot)`.
    (call, name) =>
      /^R?(Lock|Unlock)$/.test(name) || (LOGGING_FUNCTION.test(name) && /["`]/.test(call)),
  );
  return {
    parameters: parameters.split(',').flatMap((one) => /\w+/.exec(one)?.[0] ?? []),
    firstResult: /\w+/.exec(results)?.[0],
    body: body.replace(/(?<=^|;)[ \t]*_(, *_)* *=[\w, ]+(?=$|;)/gm, ''),
  };
}

/** Returns true if a function only returns, with no value or with nil. */
export function doesNothing({ body }: EffectiveCode): boolean {
  return /^(return(nil)?)?$/.test(body.replace(/[\s;]/g, ''));
}

export function ignoresArguments({ parameters, body }: EffectiveCode): boolean {
  return parameters.every((name) => name === '_' || !mentions(body, name));
}

/** Returns true if the first result is always -1, or a variable that is only ever set to -1. */
export function alwaysReturnsMinusOne({ body, firstResult = '' }: EffectiveCode): boolean {
  const withoutClosures = withoutBlocks(body, /\bfunc\s*\([^{\n]*\{/g, () => true);
  const returned = [...withoutClosures.matchAll(/\breturn\b([^,;}\n]*)/g)].map(
    ([, value]) => value!.trim() || firstResult,
  );
  const statements = body.split(/[;{}\n]/).filter((one) => !/^\s*return\b/.test(one));
  return returned.every((value) => {
    if (!/^\w+$/.test(value)) return value === '-1';
    const uses = statements.filter((one) => mentions(one, value));
    return uses.length > 0 && uses.every((one) => assignedValue(one, value) === '-1');
  });
}

/** Returns the expression that a statement such as `a, b := 1, 2` assigns to a variable. */
function assignedValue(statement: string, variable: string): string | undefined {
  const [, names = '', values = ''] = /^\s*(?:var\s)?([\w\s,]+):?=(.*)/.exec(statement) ?? [];
  return values.split(',')[names.split(',').findIndex((one) => mentions(one, variable))]?.trim();
}

function mentions(code: string, variable: string): boolean {
  return new RegExp(String.raw`(?<![.\w])${variable}\b`).test(code);
}

/**
 * Removes text from a match to its closing bracket.
 * @param opening a pattern that ends with an opening bracket, and may capture a name
 */
function withoutBlocks(
  code: string,
  opening: RegExp,
  isRemoved: (block: string, name: string) => boolean,
): string {
  return [...code.matchAll(opening)].reduceRight((rest, { 0: head, 1: name = '', index }) => {
    const end = closingBracket(rest, index + head.length - 1) + 1;
    return isRemoved(rest.slice(index, end), name) ? rest.slice(0, index) + rest.slice(end) : rest;
  }, code);
}

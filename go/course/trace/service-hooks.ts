/** Inserts the calls to ../tracer/invocations.go and ../tracer/origins.go into a student's file. */
import type { Insertion } from '../../build/loops.ts';
import { closingBracket, functionsIn, maskCommentsAndLiterals } from '../../build/source-text.ts';
import type { GoFunction } from '../../build/source-text.ts';
import { LOGGING_FUNCTION } from '../instrument.ts';

/** One of the course's Err constants, as a whole element of a list, a literal or a statement. */
const ERR_CONSTANT =
  /(?<=(?:[=:,{]|\breturn)\s*)(\w+\.)?(?:OK|Err[A-Z]\w*)(?=[ \t\r]*(?:$|[,;}]))/gm;

/** The end of the code before a value that is assigned to a field or variable, such as `Err: `. */
const ERR_TARGET = /\b(\w*[eE]rr\w*)(?:\s*=|:)\s*$/;

/** The end of the code before an element of a reply's literal without field names. */
const REPLY_ELEMENT = /Reply\{[^{}():]*$/;

/** The code between a function literal's parameters and its body, including the opening brace. */
const LITERAL_RESULTS = /^(?:(?:interface|struct) *\{ *\}|[^{;\n])*\{/;

/** The declaration of a variable or field that may hold a value of any type. */
const UNTYPED_TARGET = /\b(\w+)[ \t]+(?:any|interface)\b/g;

/** A parameter or result that has both a name and a type. */
const NAMED = /^(?!(?:chan|func|interface|struct)\b)\w+\s+\S/;

/** The local variable that holds the line of the return statement. */
const LINE = 'faultlabLine';

/** A parameter or result in a function's header. */
interface ListItem {
  readonly text: string;
  readonly offset: number;
}

/** Returns the names that are declared with an interface type in any of the given sources. */
export function interfaceNamesIn(sources: readonly string[]): Set<string> {
  const matches = sources.flatMap((one) => [
    ...maskCommentsAndLiterals(one).matchAll(UNTYPED_TARGET),
  ]);
  return new Set(matches.map(([, name]) => name!));
}

/**
 * Returns the hooks that record the calls of clerks and controllers, and the origin of each Err.
 * They rely on the names of types, so they may not compile with an unusual solution.
 * @param file a path relative to the root of the labs
 * @param interfaceNames the result of {@link interfaceNamesIn} for all files of the solution
 */
export function serviceHooks(
  file: string,
  source: string,
  interfaceNames: ReadonlySet<string>,
): Insertion[] {
  const code = maskCommentsAndLiterals(source);
  return functionsIn(source)
    .filter(({ name }) => !LOGGING_FUNCTION.test(name))
    .flatMap((one) => {
      const headerStart = code.lastIndexOf('\nfunc', one.start);
      const header = code.slice(headerStart, one.start);
      const parameters = new RegExp(String.raw`\b${one.name}\s*\(`).exec(header);
      if (parameters === null) return [];
      const open = headerStart + parameters.index + parameters[0].length - 1;
      return [
        ...(isClientMethod(file, header)
          ? [...invocationHook(code, one, open), ...returnHooks(code, one)]
          : []),
        ...choiceHooks(code, one, resultsOf(code, one, open), interfaceNames),
      ];
    });
}

function isClientMethod(file: string, header: string): boolean {
  const [, type, name] = /^\s*func\s*\(\s*\w* ?\*(\w+)\s*\)\s*(\w+)/.exec(header) ?? [];
  // Until 2024, ShardCtrler was the name of a server.
  if (type === 'ShardCtrler') return file.startsWith('shardkv1/');
  return type === 'Clerk' || (type === 'RSM' && name === 'Submit');
}

/**
 * Gives names to a method's results, so that a deferred call can read them.
 * @param open the offset of the parenthesis that opens the method's parameters
 */
function invocationHook(code: string, method: GoFunction, open: number): Insertion[] {
  const { start } = method;
  const close = closingBracket(code, open);
  const results = resultsOf(code, method, open);
  const declared = namesOf(results);
  const names = declared ?? results.map((_, index) => `faultlabResult${index}`);
  // A value without a name is recorded as unknown, so that the others keep their positions.
  const pointers = [LINE, ...names].map((name) => (name === '_' ? 'nil' : `&${name}`)).join(', ');
  const items = itemsIn(code, open + 1, close);
  const parameters = (namesOf(items) ?? items.map(() => '_'))
    .map((name) => (name === '_' ? 'nil' : name))
    .join(', ');
  const hook: Insertion = [
    start + 1,
    `${LINE} := 0; defer faultlabTracer.Invoke(${parameters})(${pointers});`,
  ];
  if (declared !== undefined || results.length === 0) return [hook];
  const first = results[0]!.offset;
  const isList = code.slice(close, first).includes('(');
  if (!isList) return [[first, `(${names[0]} `], [start, ') '], hook];
  return [...results.map(({ offset }, index): Insertion => [offset, `${names[index]} `]), hook];
}

/** @param open the offset of the parenthesis that opens the function's parameters */
function resultsOf(code: string, { start }: GoFunction, open: number): ListItem[] {
  const close = closingBracket(code, open);
  const first = close + 1 + code.slice(close + 1, start).search(/\S|$/);
  return code[first] === '('
    ? itemsIn(code, first + 1, closingBracket(code, first))
    : itemsIn(code, first, start);
}

/** Returns the offsets of a function's return statements, except those of function literals. */
function returnsIn(code: string, { start, end }: GoFunction): number[] {
  const body = code.slice(start, end);
  const literals = [...body.matchAll(/\bfunc\s*\(/g)].flatMap(({ 0: text, index }) => {
    const close = closingBracket(body, index + text.length - 1);
    const results = LITERAL_RESULTS.exec(body.slice(close))?.[0];
    if (results === undefined) return [];
    return [{ from: index, to: closingBracket(body, close + results.length - 1) }];
  });
  return [...body.matchAll(/\breturn\b/g)]
    .filter(({ index }) => !literals.some(({ from, to }) => from < index && index < to))
    .map(({ index }) => start + index);
}

/**
 * Stores the line before each return statement of a method. The stack of a deferred call cannot be
 * used for that, because Go may attribute the call to the method's closing brace.
 */
function returnHooks(code: string, method: GoFunction): Insertion[] {
  return returnsIn(code, method).map((offset) => {
    const line = code.slice(0, offset).split('\n').length;
    return [offset, `${LINE} = ${line}; `];
  });
}

/** Splits the code between two offsets at the commas that are not within brackets. */
function itemsIn(code: string, from: number, to: number): ListItem[] {
  const items: ListItem[] = [];
  for (let start = from, at = from; at <= to; at++) {
    if (at < to && '([{'.includes(code[at]!)) at = closingBracket(code, at);
    else if (at === to || code[at] === ',') {
      const text = code.slice(start, at);
      if (text.trim() !== '') items.push({ text: text.trim(), offset: start + text.search(/\S/) });
      start = at + 1;
    }
  }
  return items;
}

/** Returns the names in a list of parameters or results, or undefined if it has only types. */
function namesOf(items: readonly ListItem[]): string[] | undefined {
  if (!items.some(({ text }) => NAMED.test(text))) return undefined;
  return items.map(({ text }) => text.split(/\s/)[0]!);
}

/**
 * Wraps the Err constants that a function assigns or returns. The wrapped value has the type Err,
 * while the constant is untyped, so a constant whose target may have another type is left alone.
 */
function choiceHooks(
  code: string,
  enclosing: GoFunction,
  results: readonly ListItem[],
  interfaceNames: ReadonlySet<string>,
): Insertion[] {
  const { start, end } = enclosing;
  const body = code.slice(start, end);
  const returned = returnsIn(code, enclosing).flatMap((offset) =>
    returnedValues(code, offset).filter((_, at) => /\bErr$/.test(results[at]?.text ?? '')),
  );
  return [...body.matchAll(ERR_CONSTANT)].flatMap(({ 0: text, 1: prefix = '', index }) => {
    const before = body.slice(body.lastIndexOf('\n', index) + 1, index);
    const target = ERR_TARGET.exec(before)?.[1];
    const isErr =
      target === undefined
        ? returned.some(({ offset }) => offset === start + index) || REPLY_ELEMENT.test(before)
        : !interfaceNames.has(target) && !hasOtherType(code, target);
    if (!isErr || isField(prefix, code)) return [];
    return [
      [start + index, `${prefix}Err(faultlabTracer.Chosen(string(`],
      [start + index + text.length, ')))'],
    ] satisfies Insertion[];
  });
}

/** Returns the values on the first line of the return statement at an offset. */
function returnedValues(code: string, offset: number): ListItem[] {
  const from = offset + 'return'.length;
  let to = from;
  for (; to < code.length && !';}\n'.includes(code[to]!); to++) {
    if ('([{'.includes(code[to]!)) to = closingBracket(code, to);
  }
  return itemsIn(code, from, to);
}

/** Returns true if a file declares a variable or field of this name that is not an Err. */
function hasOtherType(code: string, name: string): boolean {
  const type = String.raw`(?:string|error|bool)\b`;
  const untyped = String.raw`(?:\w+\.)?(?:OK|Err[A-Z]\w*|" *")\s*$`;
  const typed = String.raw`(?<!\btype )\b${name}[ \t]+${type}`;
  const inferred = String.raw`(?:\b${name} *:=|\bvar ${name} *=) *${untyped}`;
  return new RegExp(`${typed}|${inferred}`, 'm').test(code);
}

/** Returns true if a prefix such as `reply.` names a variable, and not the package of the Errs. */
function isField(prefix: string, code: string): boolean {
  if (prefix === '' || prefix === 'rpc.') return false;
  return !new RegExp(String.raw`^\s*(?:import )?${prefix.slice(0, -1)} +"`, 'm').test(code);
}

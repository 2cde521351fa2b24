import { isChanged } from '../changed-variable.ts';
import { parseBundle, type ParsedBundle } from './variable-changes.ts';

/** A module-level variable that the code modifies, so that its state outlives a call. */
export interface ModuleVariable {
  readonly name: string;
  /** The declaration's location, as `file:line:column`. */
  readonly where: string;
}

/** Matches the initializer of an empty collection. */
const EMPTY = /^(?:new (?:Map|Set)\(\)|\[\]|\{\}|Object\.create\(null\))$/;

/** Matches a name such as NO_ENTRIES, and the bundler's name for the exports of a module. */
const CONSTANT = /^[^a-z]*$|_exports\d*$/;

/** Maps a 1-based position in a bundle to a location in the user's sources, if it has one. */
export type Locator = (line: number, column: number) => string | undefined;

/**
 * Finds the top-level variables that a bundle appears to modify. Changes through aliases are
 * missed, except those of a collection that starts empty.
 */
export function moduleVariables(bundle: string, at: Locator): readonly ModuleVariable[] {
  return analyseModule(bundle, at).variables;
}

/** Like {@link moduleVariables}, but also returns the parsed bundle. */
export function analyseModule(
  bundle: string,
  at: Locator,
): { readonly variables: readonly ModuleVariable[]; readonly parsed: ParsedBundle } {
  const places = new Map<string, string | undefined>();
  let [line, lineStart] = [1, 0];
  // The definitions come in the order of the source, so each line is counted once.
  const parsed = parseBundle(bundle, ({ name, start }) => {
    for (const text of bundle.slice(lineStart, start).split('\n').slice(0, -1)) {
      line++;
      lineStart += text.length + 1;
    }
    return places.set(name, at(line, start - lineStart + 1)).get(name) !== undefined;
  });
  const changed = new Set([...parsed.changes.keys()].map(parsed.variableOf));
  const variables = [...parsed.definitions].flatMap(([name, { value }]) => {
    const isFilledLater =
      value && !CONSTANT.test(name) && EMPTY.test(bundle.slice(value.start, value.end));
    return isFilledLater || changed.has(name) ? { name, where: places.get(name)! } : [];
  });
  return { variables, parsed };
}

/** Matches the head of a function that each run calls. */
const RUN_START = /\b(?:setup|run|plan)\d*(?:\(|: | = )|\.add(?:Node|Client)\(/;

/** Matches a top-level loop, condition or one-line statement, which runs only at load time. */
const LOAD_TIME = /^(?:for|if|while) .*(?:\n .*)*|^(?!var |let |const )\w.*;$/gm;

/** Returns true if a scenario's bundle appears to give a variable the same value in each run. */
export function isFreshInEachRun({ name }: ModuleVariable, bundle: string): boolean {
  const own = name.replaceAll('$', '\\$');
  const [declaration = ''] = new RegExp(`^(?:var|let|const) ${own}\\b.*`, 'm').exec(bundle) ?? [];
  const later = bundle.replaceAll(LOAD_TIME, '');
  if (isChanged(name, bundle, declaration) && !isChanged(name, later, declaration)) return true;
  const direct = statementsOf(bundle, RUN_START);
  const helpers = direct.flatMap((line) => /^(\w+)\(/.exec(line)?.[1] ?? []).join('|');
  const indirect = statementsOf(bundle, new RegExp(`^(?:function|var) (?:${helpers})[( ]`));
  const cleared = String.raw`\.(?:clear\(|fill\(|splice\(0)| = (?!.*(?<!\w\.)\b${own}\b)`;
  const reset = new RegExp(
    String.raw`(?:^|= |, )${own}(?:\.\w+)*(?:${cleared})|(?:delete |^Object\.assign\()${own}\b`,
  );
  return [...direct, ...indirect].some((line) => reset.test(line));
}

/** Returns the unnested lines of the functions with such a head. The bundler indents by two. */
function statementsOf(bundle: string, head: RegExp): string[] {
  const isInside: boolean[] = [];
  return bundle.split('\n').flatMap((line) => {
    const indent = line.search(/\S|$/);
    isInside[indent + 2] = head.test(line);
    return isInside[indent] === true ? [line.trim()] : [];
  });
}

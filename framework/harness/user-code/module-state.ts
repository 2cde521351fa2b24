import { isChanged } from '../changed-variable.ts';

/** A module-level variable that the code modifies, so that its state outlives a call. */
export interface ModuleVariable {
  readonly name: string;
  /** The declaration's location, as `file:line:column`. */
  readonly where: string;
}

/** Matches a top-level declaration as the bundler emits it for `let`, `const` and `class`. */
const DECLARATION = /^(?:var|let|const) (?<rest>.*)$/;
const NAMES = /(?:^|, )(?<name>[A-Za-z_$][\w$]*)(?= = |[;,]|$)/g;

/** Matches parameters, arguments and literals, whose commas do not separate declarations. */
const BRACKETS = /\(.*\)|\[.*\]|\{.*\}/g;

/** Matches the initializer of an empty collection. */
const EMPTY = /^ = (?:\/\*.*?\*\/ )?(?:new (?:Map|Set)\(\)|\[\]|\{\}|Object\.create\(null\))[;,]/;

/** Matches a name such as NO_ENTRIES, and the bundler's name for the exports of a module. */
const CONSTANT = /^[^a-z]*$|_exports\d*$/;

/**
 * Finds the top-level variables that a bundle appears to modify. This is a textual heuristic: it is
 * fooled by local variables of the same name and misses changes through aliases, except those of a
 * collection that starts empty. Use the result as a hint, never as proof of a bug.
 * @param at maps a 1-based position in the bundle to a source location
 */
export function moduleVariables(
  bundle: string,
  at: (line: number, column: number) => string | undefined,
): readonly ModuleVariable[] {
  return bundle.split('\n').flatMap((line, i) => {
    const rest = DECLARATION.exec(line)?.groups?.['rest'];
    if (rest === undefined) return [];
    const offset = line.length - rest.length;
    return [
      ...rest.replaceAll(BRACKETS, ({ length }) => '#'.repeat(length)).matchAll(NAMES),
    ].flatMap((match) => {
      const name = match.groups!['name']!;
      const column = offset + match.index + match[0].indexOf(name) + 1;
      const where = at(i + 1, column);
      if (where === undefined) return [];
      const isFilledLater =
        !CONSTANT.test(name) && EMPTY.test(line.slice(column - 1 + name.length));
      // The bundler gives a class a second name, by which it refers to its own static fields.
      const names = line.includes(`${name} = class _${name} `) ? [name, `_${name}`] : [name];
      return isFilledLater || names.some((one) => isChanged(one, bundle, line))
        ? [{ name, where }]
        : [];
    });
  });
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

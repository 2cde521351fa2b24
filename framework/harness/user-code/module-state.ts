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

/** Methods that modify an array, a map or a set. */
const MUTATORS = 'set|add|delete|clear|push|pop|shift|unshift|splice|fill|sort|reverse|copyWithin';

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

function isChanged(name: string, bundle: string, declaration: string): boolean {
  const own = `(?<![.\\w$])${name.replaceAll('$', '\\$')}`;
  const path = String.raw`(?:\.[\w$]+|\[[^\]\n]*\])`;
  const assigned = String.raw`\s*(?:=(?![=>])|[-+*/%&|^]=|<<=|>>=|\*\*=|\?\?=|\|\|=|&&=|\+\+|--)`;
  const change = new RegExp(
    [
      `${own}${path}*${assigned}`,
      String.raw`(?:\+\+|--)\s*${own}\b`,
      String.raw`${own}${path}*\.(?:${MUTATORS})\(`,
    ].join('|'),
  );
  return change.test(bundle.replace(declaration, ''));
}

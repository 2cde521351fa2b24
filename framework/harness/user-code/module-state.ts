import { getLineInfo, parse, type AnyNode, type Identifier } from 'acorn';
import { isChanged, MUTATORS } from '../changed-variable.ts';
import { boundNames, childrenOf, keyName } from '../record/javascript/syntax.ts';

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

/**
 * Finds the top-level variables that a bundle appears to modify. The bundler gives no inner
 * variable the name of a top-level one. Changes through aliases are missed, except those of a
 * collection that starts empty.
 * @param at maps a 1-based position in the bundle to a source location
 */
export function moduleVariables(
  bundle: string,
  at: (line: number, column: number) => string | undefined,
): readonly ModuleVariable[] {
  const program = parse(bundle, { ecmaVersion: 'latest', allowImportExportEverywhere: true });
  const changed = new Set<string>();
  const visit = (node: AnyNode): void => {
    for (const { name } of rootsOf(targetOf(node))) changed.add(name);
    childrenOf(node).forEach(visit);
  };
  visit(program);
  const declarators = program.body.flatMap((node) =>
    node.type === 'VariableDeclaration' ? node.declarations : [],
  );
  return declarators.flatMap(({ id, init }) =>
    boundNames(id).flatMap(({ name, start }) => {
      const isFilledLater =
        init && !CONSTANT.test(name) && EMPTY.test(bundle.slice(init.start, init.end));
      // The bundler gives a class a second name, by which it refers to its own static fields.
      const inner = init?.type === 'ClassExpression' ? init.id?.name : undefined;
      if (!isFilledLater && !changed.has(name) && !changed.has(inner ?? name)) return [];
      const { line, column } = getLineInfo(bundle, start);
      const where = at(line, column + 1);
      return where === undefined ? [] : [{ name, where }];
    }),
  );
}

/** Returns the expression or pattern that a node modifies. */
export function targetOf(node: AnyNode): AnyNode | undefined {
  if (node.type === 'AssignmentExpression') return node.left;
  if (node.type === 'UpdateExpression') return node.argument;
  if (node.type === 'UnaryExpression' && node.operator === 'delete') return node.argument;
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return undefined;
  const [owner, method = ''] = [keyName(node.callee.object), keyName(node.callee)];
  if (owner === 'Object' && method === 'assign') return node.arguments[0];
  return MUTATORS.split('|').includes(method) ? node.callee.object : undefined;
}

export function rootsOf(target: AnyNode | undefined): Identifier[] {
  return target?.type === 'MemberExpression' ? rootsOf(target.object) : boundNames(target ?? null);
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

/** Finds the module-level variables of a scenario file whose values reach the next run. */
import type { AnyNode, Identifier } from 'acorn';
import { isFunction, keyName, nameNodeOf } from '../../../common/javascript/syntax.ts';
import type { ModuleVariable } from '../../../common/module-variable.ts';
import type { ModuleAnalysis } from './module-state.ts';
import { walk, type Change } from '../../../common/javascript/variable-changes.ts';

/** The ancestors of a node, the outermost first. */
type Path = readonly AnyNode[];

/** Matches a function that each run calls, by its name or the name of the call that takes it. */
const RUN_START = /^(?:(?:setup|run|plan)\d*|addNode|addClient)$/;

/** Matches the nodes whose children may not run. */
const BRANCH = /^(?:If|Switch|Conditional|Logical|Catch|For|While)/;

/**
 * Returns the modified variables of a bundle, except those that change only while it loads and
 * those that a run resets when it starts.
 */
export function lastingVariables({ variables, parsed }: ModuleAnalysis): readonly ModuleVariable[] {
  if (variables.length === 0) return [];
  const changes = new Map(variables.map(({ name }) => [name, [] as [Identifier, Path][]]));
  const helpers = new Set<string>();
  const visit = (node: AnyNode, path: Path): void => {
    if (node.type === 'Identifier' && parsed.changes.has(node))
      changes.get(parsed.variableOf(node)!)!.push([node, [...path]]);
    if (node.type !== 'CallExpression' || node.callee.type !== 'Identifier') return;
    if (startsRun(path)) helpers.add(node.callee.name);
  };
  for (const statement of parsed.statements) walk(statement, visit);
  return variables.filter(({ name }) => {
    const own = changes.get(name)!;
    if (own.length > 0 && own.every(([, path]) => runsAtLoad(path))) return false;
    return !own.some(([id, path]) => {
      const change = parsed.changes.get(id)!;
      // An object is emptied by a loop that deletes its keys.
      const isDeletion = change.node.type === 'UnaryExpression';
      const around = path.filter(({ type }) => !(isDeletion && type.startsWith('For')));
      return isReset(change, id) && startsRun(around, helpers);
    });
  });
}

/** Returns true if code is in no function, other than the callback of an array's method. */
function runsAtLoad(path: Path): boolean {
  const isCallback = (i: number): boolean =>
    /^(?:forEach|map|flatMap|from)$/.test(calleeName(path[i - 1]) ?? '');
  return path.every((node, i) => node.type !== 'ClassBody' && (!isFunction(node) || isCallback(i)));
}

/**
 * Returns true if code is directly in a function that each run calls, and not in a branch of it.
 * @param helpers the names of further functions that each run calls
 */
function startsRun(path: Path, helpers?: ReadonlySet<string>): boolean {
  const i = path.findLastIndex((node) => isFunction(node) || BRANCH.test(node.type));
  const node = path[i];
  if (node === undefined || !isFunction(node)) return false;
  const nameIn = (parent: AnyNode | undefined): string => {
    const key = nameNodeOf(node, parent);
    return (key && keyName(key)) ?? '';
  };
  const [own, callee] = [nameIn(path[i - 1]), calleeName(path[i - 1])];
  // A function may be wrapped, as in `setup: wrap(() => {})`.
  const names = callee === undefined ? [own] : [own, callee, nameIn(path[i - 2])];
  return helpers?.has(own) === true || names.some((name) => RUN_START.test(name));
}

function calleeName(node: AnyNode | undefined): string | undefined {
  return node?.type === 'CallExpression' ? keyName(node.callee) : undefined;
}

/** Returns true if a change discards the previous content of a variable or of one of its fields. */
function isReset({ node, target }: Change, { name }: Identifier): boolean {
  if (node.type === 'CallExpression') {
    const method = keyName(node.callee) ?? '';
    const [first] = node.arguments;
    if (method === 'splice') return first?.type === 'Literal' && first.value === 0;
    return ['clear', 'fill', 'assign'].includes(method);
  }
  if (node.type !== 'AssignmentExpression') return node.type === 'UnaryExpression';
  let isPartial = node.operator !== '=';
  walk(target, (part) => (isPartial ||= part.type === 'MemberExpression' && part.computed));
  walk(node.right, (part, path) => {
    const parent = path.at(-1);
    const isField =
      parent?.type === 'MemberExpression' && !parent.computed && parent.property === part;
    isPartial ||= part.type === 'Identifier' && part.name === name && !isField;
  });
  return !isPartial;
}

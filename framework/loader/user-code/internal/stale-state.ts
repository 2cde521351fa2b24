/**
 * Refuses the pass of a run in which a restarted node reads what it wrote to a module before its
 * crash. All nodes share one instance of a scenario's modules, so a simulated crash keeps it.
 */
import type { AnyNode, Identifier } from 'acorn';
import type { BundleRewriter } from '../../../nodejs/load/bundle-body.ts';
import { isScenarioCallback, runningNode } from '../../../nodejs/running-node.ts';
import { isFunction, keyName } from '../../../common/javascript/syntax.ts';
import { analyseModule, type Locator, type ModuleVariable } from './module-state.ts';
import {
  walk,
  type Change,
  type ParsedBundle,
} from '../../../common/javascript/variable-changes.ts';

/** The name under which the instrumented code finds {@link Touch}. */
const TOUCH = '__faultlabTouch';

/** `update` is a change whose result is used, and `reset` replaces the whole value. */
type Use = 'read' | 'write' | 'update' | 'reset';

/** @param field the only field of the variable that is used, or '' */
type Touch = (name: string, field: string, use: Use) => void;

/** Returns a rewriter that makes the bundle with this source map report its uses of variables. */
export function staleStateRewriter(map: string, at: Locator): BundleRewriter {
  return (bundle) => {
    if (bundle.map !== map) return undefined;
    const { variables, parsed } = analyseModule(bundle.code, at);
    const code = withTouches(bundle.code, parsed, new Set(variables.map(({ name }) => name)));
    return { code, variable: TOUCH, value: toucherOf(variables) };
  };
}

/** Returns code with the same lines, whose functions report each use of the named variables. */
function withTouches(code: string, parsed: ParsedBundle, names: ReadonlySet<string>): string {
  const inserts: [offset: number, text: string][] = [];
  const wrap = (node: AnyNode, args: Parameters<Touch>, prefix: string = ''): void => {
    const call = `${TOUCH}(${JSON.stringify(args).slice(1, -1)})`;
    inserts.push([node.start, `${prefix}(${call},`], [node.end, ')']);
  };
  /** The changes whose result is unused, such as `n = n + 1`. Their own reads do not count. */
  const writes = new Map<AnyNode, string>();
  const visit = (node: AnyNode, path: readonly AnyNode[]): void => {
    if (node.type !== 'Identifier') return;
    const name = parsed.variableOf(node) ?? '';
    if (!names.has(name) || !path.some(isFunction)) return;
    const change = parsed.changes.get(node);
    if (change !== undefined) {
      const field = fieldOf(node, path);
      const use = useOf(change, node, field, path.slice(0, path.indexOf(change.node)));
      if (use === 'write') writes.set(change.node, name);
      return wrap(change.node, [name, field, use]);
    }
    const chain = chainOf(node, path);
    const inFunction = path.slice(path.findLastIndex(isFunction));
    if (chain === undefined || inFunction.some((one) => writes.get(one) === name)) return;
    const parent = path.at(-1)!;
    const prefix = parent.type === 'Property' && parent.shorthand ? `${node.name}:` : '';
    wrap(chain, [name, fieldOf(node, path), 'read'], prefix);
  };
  for (const statement of parsed.statements) walk(statement, visit);
  const sorted = inserts.toSorted((a, b) => a[0] - b[0]);
  const parts = sorted.map(([at, text], i) => code.slice(sorted[i - 1]?.[0] ?? 0, at) + text);
  return parts.join('') + code.slice(sorted.at(-1)?.[0] ?? 0);
}

/** Returns `b` for the `a` of `a.b`, unless `b` is a method or an array's length. */
function fieldOf(id: Identifier, path: readonly AnyNode[]): string {
  const [outer, member] = path.slice(-2) as [AnyNode, AnyNode];
  const isField = member.type === 'MemberExpression' && member.object === id;
  const field = isField && !('callee' in outer && outer.callee === member) ? keyName(member) : '';
  return field === undefined || field === 'length' ? '' : field;
}

/**
 * Returns the chain of fields and calls that starts with a read of a variable. V8 quotes such a
 * chain in its errors, so it stays in one piece. Returns undefined if the name is not read.
 */
function chainOf(node: AnyNode, path: readonly AnyNode[]): AnyNode | undefined {
  const parent = path.at(-1)!;
  const roles = parent as unknown as Record<string, unknown>;
  const continues =
    parent.type === 'ChainExpression' ||
    ['object', 'callee', 'tag'].some(
      (role) => roles[role] === node && parent.type !== 'WithStatement',
    );
  if (continues) return chainOf(parent, path.slice(0, -1));
  const isName = ['key', 'property', 'label', 'id'].some((role) => roles[role] === node);
  if (isName && roles['computed'] !== true && roles['value'] !== node) return undefined;
  const isTarget =
    /^(ArrayPattern|RestElement|UpdateExpression)$/.test(parent.type) ||
    (roles['left'] === node && !/^(Binary|Logical)/.test(parent.type)) ||
    (roles['value'] === node && path.at(-2)?.type === 'ObjectPattern') ||
    roles['operator'] === 'delete';
  return isTarget ? undefined : node;
}

/** @param path the ancestors of the change */
function useOf(change: Change, id: Identifier, field: string, path: readonly AnyNode[]): Use {
  const { node, target } = change;
  if (node.type === 'AssignmentExpression' && node.operator === '=') {
    const isPart = target.type === 'MemberExpression' && (target.object !== id || target.computed);
    return isPart || readsVariable(node.right, id.name, node) ? 'write' : 'reset';
  }
  const method = node.type === 'CallExpression' ? keyName(node.callee) : undefined;
  const isWhole = target === id || (field !== '' && 'object' in target && target.object === id);
  if (isWhole && (method === 'clear' || method === 'assign')) return 'reset';
  if (isWhole && method === 'splice' && takesOnlyZero(node) && isUnused(node, path)) return 'reset';
  // An arrow function returns such a result without meaning to.
  const isIncidental = path.at(-1)!.type === 'ArrowFunctionExpression' && !('prefix' in node);
  const isAdded = isIncidental && /^(push|add|set|)$/.test(method ?? '');
  return isAdded || isUnused(node, path) ? 'write' : 'update';
}

/** Returns true for a call whose only argument is 0. */
function takesOnlyZero(call: AnyNode): boolean {
  const [first, ...others] = call.type === 'CallExpression' ? call.arguments : [];
  return first?.type === 'Literal' && first.value === 0 && others.length === 0;
}

/** Returns true if an expression reads a variable. A field of the same name does not count. */
function readsVariable(expression: AnyNode, name: string, parent: AnyNode): boolean {
  let isRead = false;
  const visit = (node: AnyNode, path: readonly AnyNode[]): void => {
    if (node.type !== 'Identifier' || node.name !== name) return;
    const above = path.at(-1)!;
    const isField =
      (above.type === 'MemberExpression' && above.object !== node && !above.computed) ||
      (above.type === 'Property' && above.value !== node && !above.computed);
    isRead ||= !isField;
  };
  walk(expression, visit, [parent]);
  return isRead;
}

/** Returns true if the value of an expression is discarded. */
function isUnused(node: AnyNode, path: readonly AnyNode[]): boolean {
  const parent = path.at(-1)!;
  if (parent.type === 'ExpressionStatement') return true;
  if (parent.type === 'UnaryExpression') return parent.operator === 'void';
  if (parent.type === 'SequenceExpression' && parent.expressions.at(-1) !== node) return true;
  const passesOn =
    /^(Sequence|Await|Chain)Expression$/.test(parent.type) ||
    (parent.type === 'LogicalExpression' && parent.right === node) ||
    (parent.type === 'ConditionalExpression' && parent.test !== node);
  return passesOn && isUnused(parent, path.slice(0, -1));
}

/** Returns the function that the code of {@link withTouches} calls. */
function toucherOf(variables: readonly ModuleVariable[]): Touch {
  /** By run, node and variable, the first incarnation whose change of each field remains. */
  const runs = new WeakMap<object, Map<string, Map<string, number>>>();
  return (name, field, use) => {
    const node = runningNode();
    if (node === undefined || isScenarioCallback()) return;
    const { env, run } = node;
    const known = runs.get(run) ?? runs.set(run, new Map()).get(run)!;
    const key = `${name} ${env.id}`;
    const writers = known.get(key) ?? known.set(key, new Map()).get(key)!;
    if (use === 'reset' && field === '') writers.clear();
    if (use === 'reset' || (use !== 'read' && !writers.has(field)))
      writers.set(field, env.incarnation);
    if (use === 'reset' || use === 'write' || env.incarnation === 1) return;
    const relevant = field === '' ? [...writers.values()] : [writers.get(field) ?? writers.get('')];
    if (relevant.every((writer) => writer === undefined || writer === env.incarnation)) return;
    const { where } = variables.find((one) => one.name === name)!;
    run.refusePass(
      `${env.id} has restarted, and reads the module-level variable ${name} (${where}), which it ` +
        'seems to have changed before its crash. A real crash would lose that change. Declare ' +
        'the variable in the function that starts the node, or in setup() if only your checks ' +
        'need it.',
    );
  };
}

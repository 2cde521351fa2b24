/** Refuses a run in which a restarted node reads what it wrote to a module before its crash. */
import { parse, type AnyNode } from 'acorn';
import { runningNode } from '../../nodejs/running-node.ts';
import { childrenOf, isFunction } from '../record/javascript/syntax.ts';
import { rootsOf, targetOf, type ModuleVariable } from './module-state.ts';

/** The name under which the instrumented code finds {@link Touch}. */
export const TOUCH = '__faultlabTouch';

/** `update` is a change whose result is used, and `reset` replaces the whole value. */
type Use = 'read' | 'write' | 'update' | 'reset';

type Touch = (name: string, use: Use) => void;

/** Returns a bundle with the same lines, whose functions report each use of the variables. */
export function withTouches(bundle: string, variables: readonly ModuleVariable[]): string {
  const names = new Set(variables.map(({ name }) => name));
  const inserts: [offset: number, text: string][] = [];
  const targets = new Set<AnyNode>();
  const wrap = (node: AnyNode, name: string, use: Use, prefix: string = ''): void => {
    inserts.push([node.start, `${prefix}(${TOUCH}("${name}","${use}"),`], [node.end, ')']);
  };
  const visit = (node: AnyNode, parent: AnyNode, isInFunction: boolean): void => {
    const target = targetOf(node);
    const roots = rootsOf(target);
    for (const root of roots) targets.add(root);
    for (const { name } of roots.filter((root) => isInFunction && names.has(root.name)))
      wrap(node, name, useOf(node, target!, parent));
    const roles = parent as unknown as Record<string, unknown>;
    if (isInFunction && node.type === 'Identifier' && names.has(node.name) && !targets.has(node)) {
      const isKey = ['key', 'property', 'label'].some((role) => roles[role] === node);
      const isShorthand = roles['shorthand'] === true;
      if (isShorthand ? roles['value'] === node : !isKey || roles['computed'] === true)
        wrap(node, node.name, 'read', isShorthand ? `${node.name}:` : '');
    }
    for (const child of new Set(childrenOf(node)))
      visit(child, node, isInFunction || isFunction(node));
  };
  const program = parse(bundle, { ecmaVersion: 'latest', allowImportExportEverywhere: true });
  visit(program, program, false);
  const sorted = inserts.toSorted((a, b) => a[0] - b[0]);
  const parts = sorted.map(([at, text], i) => bundle.slice(sorted[i - 1]?.[0] ?? 0, at) + text);
  return parts.join('') + bundle.slice(sorted.at(-1)?.[0] ?? 0);
}

function useOf(node: AnyNode, target: AnyNode, parent: AnyNode): Use {
  const isAssigned = node.type === 'AssignmentExpression' && node.operator === '=';
  const { callee } = node as { callee?: { property?: { name?: string } } };
  if (target.type === 'Identifier' && (isAssigned || callee?.property?.name === 'clear'))
    return 'reset';
  return isAssigned || parent.type === 'ExpressionStatement' ? 'write' : 'update';
}

/** Returns the function that the code of {@link withTouches} calls. */
export function toucherOf(variables: readonly ModuleVariable[]): Touch {
  /** For each run, the first incarnation of each node whose write to each variable remains. */
  const runs = new WeakMap<object, Map<string, number>>();
  return (name, use) => {
    const { env, run } = runningNode() ?? {};
    if (env === undefined || run === undefined) return;
    const writers = runs.get(run) ?? runs.set(run, new Map()).get(run)!;
    const key = `${name} ${env.id}`;
    const writer = writers.get(key);
    if (use === 'reset' || (use !== 'read' && writer === undefined))
      writers.set(key, env.incarnation);
    if (use === 'reset' || use === 'write' || (writer ?? Infinity) >= env.incarnation) return;
    const { where } = variables.find((one) => one.name === name)!;
    run.refuse(
      `${env.id} has restarted, and reads the module-level variable ${name} (${where}), which it ` +
        'changed before its crash. A real crash would lose that change. Declare the variable in ' +
        'the function that starts the node, or in setup() if only your checks need it.',
    );
  };
}

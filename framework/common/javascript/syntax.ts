/** Queries on a JavaScript syntax tree. */
import type * as Js from 'acorn';

/** Returns the direct children of a node, in the order of the source. */
export function childrenOf(node: Js.AnyNode): Js.AnyNode[] {
  // In `{ a = 1 }`, the key and the value start at the same offset. The longer one is rewritten.
  return Object.values(node)
    .flat()
    .filter((value): value is Js.AnyNode => typeof (value as Js.Node | null)?.type === 'string')
    .sort((a, b) => a.start - b.start || b.end - a.end);
}

export function isFunction(node: Js.AnyNode): node is Js.Function & Js.AnyNode {
  return /^(Arrow)?Function(Declaration|Expression)$/.test(node.type);
}

export function withoutParentheses(node: Js.Expression): Js.Expression {
  return node.type === 'ParenthesizedExpression' ? withoutParentheses(node.expression) : node;
}

/** Returns the node that names a function, or the variable, field or method that it defines. */
export function nameNodeOf(
  node: Js.Function,
  parent: Js.AnyNode | undefined,
): Js.AnyNode | undefined {
  if (node.id) return node.id;
  // The bundler of Node.js programs preserves names with `__name(() => {}, "handle")`.
  if (parent?.type === 'CallExpression' && keyName(parent.callee) === '__name') {
    return parent.arguments[1];
  }
  if (parent?.type === 'VariableDeclarator') return parent.id;
  if (parent?.type === 'AssignmentExpression') return parent.left;
  return parent !== undefined && 'key' in parent ? parent.key : undefined;
}

/** Returns the name of a property's key, or the last name of `a.b`. */
export function keyName(key: Js.AnyNode): string | undefined {
  if (key.type === 'Identifier') return key.name;
  if (key.type === 'Literal') return String(key.value);
  if (key.type === 'PrivateIdentifier') return `#${key.name}`;
  return key.type === 'MemberExpression' && !key.computed ? keyName(key.property) : undefined;
}

/** Returns the variables that a parameter declares. */
export function boundNames(pattern: Js.AnyNode | null): Js.Identifier[] {
  if (pattern === null) return [];
  if (pattern.type === 'Identifier') return [pattern];
  if (pattern.type === 'AssignmentPattern') return boundNames(pattern.left);
  if (pattern.type === 'RestElement') return boundNames(pattern.argument);
  if (pattern.type === 'Property') return boundNames(pattern.value);
  if (pattern.type === 'ArrayPattern') return pattern.elements.flatMap(boundNames);
  return pattern.type === 'ObjectPattern' ? pattern.properties.flatMap(boundNames) : [];
}

/** Returns true if other code can run while the expression is evaluated. */
export function canSuspend(node: Js.AnyNode): boolean {
  if (node.type === 'AwaitExpression' || node.type === 'YieldExpression') return true;
  return !isFunction(node) && childrenOf(node).some(canSuspend);
}

/** Returns the variables that a function's body or a program declares, in any of its blocks. */
export function declaredNames(node: Js.AnyNode): string[] {
  if (isFunction(node)) return [];
  if (node.type === 'VariableDeclarator') return boundNames(node.id).map(({ name }) => name);
  return node.type.endsWith('Expression') ? [] : childrenOf(node).flatMap(declaredNames);
}

/** Returns the variables that some statements declare for their own block. */
export function blockNames(statements: readonly Js.AnyNode[]): string[] {
  return statements
    .filter((one) => one.type === 'VariableDeclaration' && one.kind !== 'var')
    .flatMap(declaredNames);
}

/** Returns the targets of a pattern that are a named field of `this` or of a variable. */
export function fieldsInPattern(pattern: Js.AnyNode): Js.MemberExpression[] {
  if (pattern.type === 'MemberExpression')
    return !pattern.computed && /^(This|Identifier)/.test(pattern.object.type) ? [pattern] : [];
  if (pattern.type === 'AssignmentPattern') return fieldsInPattern(pattern.left);
  if (pattern.type === 'Property') return fieldsInPattern(pattern.value);
  return childrenOf(pattern).flatMap(fieldsInPattern);
}

/** Returns true if a method of an object literal uses `this`. */
export function usesItself({ properties }: Js.ObjectExpression): boolean {
  const hasThis = (node: Js.AnyNode): boolean =>
    node.type === 'ThisExpression' || childrenOf(node).some(hasThis);
  return properties.some(
    (one) => one.type === 'Property' && one.value.type === 'FunctionExpression' && hasThis(one),
  );
}

/** Returns the key from which a pattern takes a variable, unless the variable is nested deeper. */
export function keyInPattern(pattern: Js.AnyNode, id: Js.Identifier): string | number | undefined {
  const isOwn = (part: Js.AnyNode | null): boolean =>
    part === id || (part?.type === 'AssignmentPattern' && part.left === id);
  if (pattern.type === 'ArrayPattern') return pattern.elements.findIndex(isOwn);
  if (pattern.type !== 'ObjectPattern') return undefined;
  const own = pattern.properties.find((one) => one.type === 'Property' && isOwn(one.value));
  return own?.type === 'Property' && !own.computed ? keyName(own.key) : undefined;
}

/** Returns true for a function or class, which can take its name from the code around it. */
export function isDefinition(node: Js.Expression): boolean {
  const inner = withoutParentheses(node);
  // The bundler wraps only definitions in `__name`.
  if (inner.type === 'CallExpression') return keyName(inner.callee) === '__name';
  return isFunction(inner) || inner.type === 'ClassExpression';
}

/** Returns true if a `?.` in this part of a chain can skip the rest of the chain. */
export function canShortCircuit(node: Js.AnyNode): boolean {
  if (node.type === 'MemberExpression') return node.optional || canShortCircuit(node.object);
  return node.type === 'CallExpression' && (node.optional || canShortCircuit(node.callee));
}

/**
 * Returns true if a child is a name, a target or a callee. Replacing it with an expression of the
 * same value would change its parent's meaning.
 */
export function isReference(child: Js.AnyNode, parent: Js.AnyNode): boolean {
  const roles = parent as unknown as Record<string, unknown>;
  if (roles['value'] === child) return roles['shorthand'] === true;
  if (roles['key'] === child || roles['property'] === child) return roles['computed'] !== true;
  if (roles['left'] === child) return !/^(Binary|Logical)/.test(parent.type);
  if (parent.type === 'UnaryExpression') {
    const isName = withoutParentheses(parent.argument).type === 'Identifier';
    return parent.operator === 'delete' || (parent.operator === 'typeof' && isName);
  }
  if (parent.type === 'UpdateExpression') return true;
  return ['id', 'label', 'meta', 'param', 'callee', 'tag'].some((role) => roles[role] === child);
}

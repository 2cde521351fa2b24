/** Finds the exports of a source file without running it. */
import type { AnyNode, Expression, Identifier, Literal, Pattern, Program } from 'acorn';
import type { transform } from 'esbuild';

/** A name that a source file exports. */
export interface DeclaredExport {
  readonly name: string;
  /** True if the file gets the value, under the same name, from another file of the user. */
  readonly isForwarded: boolean;
}

/** Returns the names that a TypeScript or JavaScript file exports, as an ES module or CommonJS. */
export async function declaredExports(
  source: string,
  compiler: { readonly transform: typeof transform },
): Promise<DeclaredExport[]> {
  const { parse } = await import('acorn');
  let program: Program;
  try {
    const { code } = await compiler.transform(source, { loader: 'ts', target: 'es2023' });
    program = parse(code, { ecmaVersion: 'latest', sourceType: 'module' });
  } catch {
    // A file with a syntax error must still be assigned to its lab.
    return scannedExports(source);
  }
  const imported = program.body.flatMap((node) =>
    node.type === 'ImportDeclaration' && isRelative(node.source)
      ? node.specifiers.flatMap((one) =>
          one.type === 'ImportSpecifier' && nameOf(one.imported) === one.local.name
            ? [one.local.name]
            : [],
        )
      : [],
  );
  return program.body.flatMap((node): DeclaredExport[] => {
    if (node.type !== 'ExportNamedDeclaration' || node.declaration)
      return definedNames(node).map((name) => ({ name, isForwarded: false }));
    return node.specifiers.map(({ local, exported }) => {
      const name = nameOf(exported);
      const isImported = node.source ? isRelative(node.source) : imported.includes(name);
      return { name, isForwarded: isImported && nameOf(local) === name };
    });
  });
}

/** Returns the names that a statement both defines and exports. */
function definedNames(node: AnyNode): string[] {
  if (node.type === 'ExpressionStatement') return assignedNames(node.expression);
  if (node.type !== 'ExportNamedDeclaration') return [];
  const declaration = node.declaration!;
  return declaration.type === 'VariableDeclaration'
    ? declaration.declarations.flatMap(({ id }) => boundNames(id))
    : [declaration.id.name];
}

function boundNames(pattern: Pattern | null): string[] {
  switch (pattern?.type) {
    case 'Identifier':
      return [pattern.name];
    case 'ObjectPattern':
      return pattern.properties.flatMap((one) => boundNames('value' in one ? one.value : one));
    case 'ArrayPattern':
      return pattern.elements.flatMap(boundNames);
    case 'AssignmentPattern':
      return boundNames(pattern.left);
    case 'RestElement':
      return boundNames(pattern.argument);
    default:
      return [];
  }
}

/** Returns the names that a CommonJS expression such as `exports.name = value` exports. */
function assignedNames(node: Expression | Literal): string[] {
  if (node.type === 'CallExpression') {
    const [target, ...sources] = node.arguments;
    const isAssign = pathOf(node.callee) === 'Object.assign' && EXPORTS.test(pathOf(target));
    return isAssign ? sources.flatMap(keysOf) : [];
  }
  if (node.type !== 'AssignmentExpression') return [];
  const { left, right } = node;
  const isMember = left.type === 'MemberExpression' && EXPORTS.test(pathOf(left.object));
  return [
    ...(isMember ? [pathOf(left).split('.').at(-1)!] : []),
    ...(pathOf(left) === 'module.exports' ? keysOf(right) : []),
    ...assignedNames(right),
  ];
}

const EXPORTS = /^(module\.)?exports$/;

function keysOf(node: AnyNode): string[] {
  if (node.type !== 'ObjectExpression') return [];
  return node.properties.flatMap((one) => ('key' in one ? [pathOf(one.key)] : []));
}

/** Returns a chain of names such as `module.exports`. Other expressions become `?`. */
function pathOf(node: AnyNode | undefined): string {
  if (node?.type === 'MemberExpression') return `${pathOf(node.object)}.${pathOf(node.property)}`;
  return node?.type === 'Identifier' || node?.type === 'Literal' ? nameOf(node) : '?';
}

function nameOf(node: Identifier | Literal): string {
  return node.type === 'Identifier' ? node.name : String(node.value);
}

function isRelative({ value }: Literal): boolean {
  return String(value).startsWith('.');
}

const COMMENT = /(?<!\S)(?:\/\*[^]*?\*\/|\/\/.*)/g;
const DECLARATION = /(?:^|[;}])\s*export\s+(?:async\s+)?(?:function|const|let|var|class)\s+(\w+)/gm;
const EXPORT_LIST = /(?:^|;)\s*export\s*(?:const\s*)?\{([^}]*)\}/gm;
const RELATIVE_IMPORT = /\{([^{}]*)\}\s*from\s*['"]\./g;

/** Returns the names in the `export` statements of a text that cannot be parsed. */
export function scannedExports(source: string): DeclaredExport[] {
  const code = source.replaceAll(COMMENT, '');
  const items = (pattern: RegExp): string[] =>
    [...code.matchAll(pattern)].flatMap(([, list]) => list!.split(',').map((item) => item.trim()));
  const imported = items(RELATIVE_IMPORT);
  return [...items(DECLARATION), ...items(EXPORT_LIST)]
    .filter((item) => item !== '' && !item.startsWith('type '))
    .map((item) => item.split(/[\s:]+/).at(-1)!)
    .map((name) => ({ name, isForwarded: imported.includes(name) }));
}

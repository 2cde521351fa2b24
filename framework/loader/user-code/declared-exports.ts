/**
 * Reads the exports that a source file declares. They are exact for an ES module without
 * `export *`. Any other file has to be loaded; see `withLoadedExports` in layer-files.ts.
 */
import type { AnyNode, Identifier, Literal, Program } from 'acorn';
import type { transform } from 'esbuild';
import { boundNames, keyInPattern, keyName } from '../../common/javascript/syntax.ts';

/** A name that a source file exports. */
export interface DeclaredExport {
  readonly name: string;
  /** True if the file gets the value, under the same name, from another file of the user. */
  readonly isForwarded: boolean;
  /** True if the file only mentions the name, and loading it may show that it is no export. */
  readonly isPossible?: boolean;
}

/** The name of a possible export that stands for those that a file does not even mention. */
export const ANY_NAME = '*';

/** Returns the names that a TypeScript or JavaScript file exports, or may export. */
export async function declaredExports(
  source: string,
  compiler: { readonly transform: typeof transform },
): Promise<DeclaredExport[]> {
  const { parse } = await import('acorn');
  let program: Program;
  let code: string;
  try {
    ({ code } = await compiler.transform(source, { loader: 'ts', target: 'es2023' }));
    program = parse(code, { ecmaVersion: 'latest', sourceType: 'module' });
  } catch {
    // A file with a syntax error must still be assigned to its lab.
    return scannedExports(source);
  }
  if (!program.body.some(({ type }) => type.startsWith('Export'))) return commonJsExports(code);
  const imported = importedNames(program);
  return program.body.flatMap((node): DeclaredExport[] => {
    if (node.type === 'ExportAllDeclaration' && !node.exported)
      return [{ name: ANY_NAME, isForwarded: true, isPossible: true }];
    if (node.type !== 'ExportNamedDeclaration' || node.declaration)
      return definedNames(node).map((name) => ({ name, isForwarded: imported.get(name) === name }));
    return node.specifiers.map(({ local, exported }) => {
      const name = nameOf(exported);
      const origin = node.source
        ? isRelative(node.source) && nameOf(local)
        : imported.get(nameOf(local));
      return { name, isForwarded: origin === name };
    });
  });
}

/**
 * Finds the top-level constants whose value is an export of another file of the user, and returns
 * the name of that export for each. A namespace has the name {@link ANY_NAME}.
 */
function importedNames({ body }: Program): Map<string, string> {
  const names = new Map<string, string>();
  for (const node of body) {
    if (node.type !== 'ImportDeclaration' || !isRelative(node.source)) continue;
    for (const one of node.specifiers) {
      if (one.type === 'ImportSpecifier') names.set(one.local.name, nameOf(one.imported));
      if (one.type === 'ImportNamespaceSpecifier') names.set(one.local.name, ANY_NAME);
    }
  }
  const originOf = (value: AnyNode): string | undefined => {
    if (value.type === 'Identifier') return names.get(value.name);
    if (value.type !== 'MemberExpression' || value.computed) return undefined;
    return originOf(value.object) === ANY_NAME ? keyName(value.property) : undefined;
  };
  for (const node of body) {
    const statement = node.type === 'ExportNamedDeclaration' ? node.declaration : node;
    if (statement?.type !== 'VariableDeclaration' || statement.kind !== 'const') continue;
    for (const { id, init } of statement.declarations) {
      const origin = originOf(init!);
      if (origin !== undefined && id.type === 'Identifier') names.set(id.name, origin);
      else if (origin === ANY_NAME)
        for (const one of boundNames(id)) names.set(one.name, String(keyInPattern(id, one)));
    }
  }
  return names;
}

/** Returns the names that a statement both defines and exports. */
function definedNames(node: AnyNode): string[] {
  if (node.type !== 'ExportNamedDeclaration') return [];
  const declaration = node.declaration!;
  return declaration.type === 'VariableDeclaration'
    ? declaration.declarations.flatMap(({ id }) => boundNames(id).map(({ name }) => name))
    : [declaration.id.name];
}

/** CommonJS computes its exports when it is loaded, so each of its words may be one. */
function commonJsExports(code: string): DeclaredExport[] {
  if (!/\bexports\b/.test(code)) return [];
  const words = new Set([ANY_NAME, ...(code.match(/\b[a-z]\w*/g) ?? [])]);
  return [...words].map((name) => ({ name, isForwarded: false, isPossible: true }));
}

function nameOf(node: Identifier | Literal): string {
  return node.type === 'Identifier' ? node.name : String(node.value);
}

function isRelative({ value }: Literal): boolean {
  return String(value).startsWith('.');
}

// No pattern may scan the rest of the text from many positions, because a file can be very large.
const COMMENT = /(?<!\S)(?:\/\*[^]*?(?:\*\/|$)|\/\/.*)/g;
const DECLARATION =
  /(?:^|[;}])[ \t\uFEFF]*export\s+(?:async\s+)?(?:function|const|let|var|class)\s+(\w+)/gm;
const EXPORT_LIST = /(?:^|;)[ \t\uFEFF]*export\s*(?:const\s*)?\{([^{}]*)\}/gm;
const RELATIVE_IMPORT = /\{([^{}]*)\}\s*from\s*['"]\./g;

/** Returns the names in the `export` statements of a text that cannot be parsed. */
export function scannedExports(source: string): DeclaredExport[] {
  const code = source.replaceAll(COMMENT, '');
  const items = (pattern: RegExp): string[] =>
    [...code.matchAll(pattern)].flatMap(([, list]) => list!.split(',').map((item) => item.trim()));
  const imported = items(RELATIVE_IMPORT);
  const declared = [...items(DECLARATION), ...items(EXPORT_LIST)];
  if (declared.length === 0) return commonJsExports(code);
  return declared
    .filter((item) => item !== '' && !item.startsWith('type '))
    .map((item) => item.split(/[\s:]+/).at(-1)!)
    .map((name) => ({ name, isForwarded: imported.includes(name) }));
}

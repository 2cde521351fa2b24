/** Reads and rewrites the import declarations of a Go file. */
import { maskCommentsAndLiterals } from './source-text.ts';

/** One imported package. */
export interface GoImport {
  /** The name that the file gives to the package. Undefined if it uses the package's own name. */
  readonly alias: string | undefined;
  readonly path: string;
}

/** An import with its start and end offsets in the source. */
type LocatedImport = GoImport & { readonly start: number; readonly end: number };

const DECLARATION = /(?<=\bimport\b)\s*(?:\([^)]*\)|[\w.]*\s*["`][^"`]*["`])/g;
const SPEC = /(?:([\w.]+)\s*)?(["`][^"`]*["`])/g;

/** Lists the imports of a file in source order. */
export function importsIn(source: string): LocatedImport[] {
  const declarations = [...maskCommentsAndLiterals(source).matchAll(DECLARATION)];
  return declarations.flatMap(({ 0: declaration, index: offset }) =>
    [...declaration.matchAll(SPEC)].map(({ 0: spec, 1: alias, 2: literal = '', index }) => {
      const start = offset + index;
      const end = start + spec.length;
      return { alias, path: source.slice(end - literal.length + 1, end - 1), start, end };
    }),
  );
}

/** Formats an import as it appears after the keyword `import`. */
export function formatImport({ alias, path }: GoImport): string {
  return alias === undefined ? `"${path}"` : `${alias} "${path}"`;
}

/**
 * Replaces the imports of a file and leaves all other text unchanged.
 * @param replace returns the new import, or undefined to keep the existing one
 */
export function replaceImports(
  source: string,
  replace: (imported: GoImport) => GoImport | undefined,
): string {
  return importsIn(source).reduceRight((text, imported) => {
    const replacement = replace(imported);
    if (replacement === undefined) return text;
    const { start, end } = imported;
    return `${text.slice(0, start)} ${formatImport(replacement)}${text.slice(end)}`;
  }, source);
}

/** Replaces the path of each import with the result of a function, and keeps its alias. */
export function replaceImportPaths(source: string, replace: (path: string) => string): string {
  return replaceImports(source, ({ alias, path }) => {
    const replacement = replace(path);
    return replacement === path ? undefined : { alias, path: replacement };
  });
}

/** Finds, extracts and removes the top-level declarations of a Go file. */
import { formatImport, importsIn, type GoImport } from './imports.ts';
import { maskCommentsAndLiterals } from './source-text.ts';

interface Declaration {
  readonly keyword: string;
  /** The declared names. A method is written as `Type.Method`. */
  readonly names: readonly string[];
  /** The source text, up to the next declaration. */
  readonly text: string;
  /** The declaration's source, with comments and the contents of literals replaced by spaces. */
  readonly code: string;
}

const KEYWORD = /^\s*(package|import|const|var|type|func)\b/;

/** Returns the name in a file's package clause. */
export function packageOf(source: string): string | undefined {
  return declarationsIn(source).find(({ keyword }) => keyword === 'package')?.names[0];
}

/** Lists the constants, variables, types, functions and methods (`Type.Method`) of a file. */
export function declaredNames(source: string): string[] {
  return definitionsIn(source).flatMap(({ names }) => names);
}

/**
 * Returns a file that contains only the declarations of the given names and the imports that they
 * use. A type is extracted together with its methods.
 */
export function extractDeclarations(source: string, names: ReadonlySet<string>): string {
  const isWanted = (name: string): boolean => names.has(name) || names.has(name.split('.')[0]!);
  const extracted = definitionsIn(source).filter((one) => one.names.some(isWanted));
  const qualifiers = new Set(extracted.flatMap(({ code }) => code.match(/\w+(?=\.)/g) ?? []));
  const imports = importsIn(source)
    .filter((imported) => possibleNames(imported).some((name) => qualifiers.has(name)))
    .map((imported) => `import ${formatImport(imported)}`);
  const texts = extracted.map(({ text }) => text);
  return [`package ${packageOf(source)}`, ...imports, ...texts, ''].join('\n');
}

/** Returns a file without the declarations of the given names. Its imports are not changed. */
export function removeDeclarations(source: string, names: ReadonlySet<string>): string {
  return definitionsIn(source)
    .filter((one) => one.names.some((name) => names.has(name)))
    .reduce((rest, { text }) => rest.replace(text, ''), source);
}

/**
 * Lists the package names by which a file may refer to an import. The course drops a trailing 1
 * from the folder's name: for example, the folder raft1 holds package raft.
 */
function possibleNames({ alias, path }: GoImport): string[] {
  const folder = path.split('/').at(-1)!;
  return alias === undefined ? [folder, folder.replace(/1$/, '')] : [alias];
}

function definitionsIn(source: string): Declaration[] {
  return declarationsIn(source).filter(({ keyword }) => !['package', 'import'].includes(keyword));
}

function declarationsIn(source: string): Declaration[] {
  const lines = source.split('\n');
  const codeLines = maskCommentsAndLiterals(source).split('\n');
  const starts: { keyword: string; line: number; outerLines: string[] }[] = [];
  let depth = 0;
  for (const [line, code] of codeLines.entries()) {
    const keyword = depth === 0 ? KEYWORD.exec(code)?.[1] : undefined;
    if (keyword !== undefined) starts.push({ keyword, line, outerLines: [] });
    if (depth <= 1) starts.at(-1)?.outerLines.push(code);
    depth += code.replace(/[^([{]/g, '').length - code.replace(/[^)\]}]/g, '').length;
  }
  return starts.map(({ keyword, line, outerLines }, i) => {
    const end = starts[i + 1]?.line;
    return {
      keyword,
      names: namesIn(keyword, outerLines),
      text: lines.slice(line, end).join('\n'),
      code: codeLines.slice(line, end).join('\n'),
    };
  });
}

/**
 * Returns the names that one top-level declaration defines.
 * @param outerLines the lines of the declaration that are inside at most one bracket
 */
function namesIn(keyword: string, outerLines: readonly string[]): string[] {
  const [first = '', ...others] = outerLines;
  const head = first.replace(KEYWORD, '').trim();
  if (keyword === 'func') {
    const [, receiver, name] = /^(?:\(\s*(?:\w+\s+)?\*?(\w+)[^)]*\)\s*)?(\w+)/.exec(head) ?? [];
    if (name === undefined) return [];
    return [receiver === undefined ? name : `${receiver}.${name}`];
  }
  const specs = head.startsWith('(') ? [head.slice(1), ...others] : [head];
  return specs.flatMap((spec) => /^\s*(\w+(?:\s*,\s*\w+)*)/.exec(spec)?.[1]?.match(/\w+/g) ?? []);
}

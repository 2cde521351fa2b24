/**
 * Finds a bundle's uses of Faultlab's code by scanning its text. This covers the ordinary ways to
 * import a name. It does not find copied code, or a name that is computed at run time.
 */
const EXPORT_ALL = /__reExport\(\w+, require\("(faultlab[^"]*)"\)/g;

/** Matches an `export *` of the entry file, as opposed to one of a file that it imports. */
const ENTRY_EXPORT_ALL = /__reExport\(.*, module\.exports\)/;

/** Matches before the comment with which the bundler starts the code of each source file. */
const FILE_START = /^(?=\/\/ .*\.\w+$)/m;

/** Returns true if a path leads into an installed copy of Faultlab. */
export function isInstalledFile(path: string): boolean {
  return path.includes('node_modules/faultlab/');
}

/**
 * Returns the names that a CommonJS bundle uses from Faultlab's modules. The bundler assigns each
 * imported module to a variable, and turns each use of an import into a property access.
 * @param provided the modules that the bundle imports, by name
 * @param isOwnFile returns true if a path, relative to the bundle, is that of a file of Faultlab
 */
export function faultlabImportsIn(
  bundle: string,
  provided: ReadonlyMap<string, unknown>,
  isOwnFile: (path: string) => boolean = isInstalledFile,
): string[] {
  const used = namesUsedFrom(bundle, 'faultlab[^"]*');
  // `export *` forwards every name that the code does not export itself.
  const own = captured(bundle, String.raw`\n +(\w+): \(\) => `);
  const forwarded = (ENTRY_EXPORT_ALL.test(bundle) ? captured(bundle, EXPORT_ALL) : [])
    .flatMap((module) => Object.keys(provided.get(module) ?? {}))
    .filter((name) => !own.includes(name));
  return [...new Set([...used, ...forwarded, ...importedByPath(bundle, isOwnFile)])];
}

/** Returns the names that a bundle reads from the modules whose names match a pattern. */
export function namesUsedFrom(bundle: string, modules: string): string[] {
  return modulePatterns(bundle, modules).flatMap((module) => [
    ...captured(bundle, String.raw`${module}(?:\??\.|\[")(\w+)`),
    ...captured(bundle, String.raw`\{([^{}]*)\} = ${module};`).flatMap(
      (list) => list.match(/(?<=^\s*|,\s*)\w+/g) ?? [],
    ),
  ]);
}

/** Returns a pattern for each expression whose value has the exports of one of the modules. */
function modulePatterns(bundle: string, modules: string): string[] {
  const patterns = new Set([String.raw`require\("${modules}"\)`]);
  // The loop also visits the patterns that it adds, and so follows chains of variables.
  for (const module of patterns) {
    const variables = [
      ...captured(bundle, String.raw`\b(\w+) = (?:__toESM\()?${module}[;,)]`),
      ...captured(bundle, String.raw`__reExport\((\w+), ${module}[,)]`),
    ];
    for (const name of variables) patterns.add(String.raw`(?<![\w.])${name}(?:\.default)?`);
  }
  return [...patterns];
}

/**
 * Returns the names that the user's files use from files of the installed package. An import of
 * such a file by its path copies the file into the bundle.
 */
function importedByPath(bundle: string, isOwnFile: (path: string) => boolean): string[] {
  const isOwn = (file: string): boolean => isOwnFile(/^\/\/ (.*)/.exec(file)?.[1] ?? '');
  const files = bundle.split(FILE_START);
  const declared = files
    .filter(isOwn)
    .flatMap((file) => captured(file, /\n(?:var|(?:async )?function) (\w+)/));
  if (declared.length === 0) return [];
  const own = files.filter((file) => !isOwn(file)).join('');
  const mentioned = new Set(captured(own, /(?<![\w."])(\w+)\b(?!:)/));
  // The bundler appends a number to a name that several files declare.
  return declared.filter((name) => mentioned.has(name)).map((name) => name.replace(/\d+$/, ''));
}

function captured(text: string, pattern: RegExp | string): string[] {
  return [...text.matchAll(new RegExp(pattern, 'g'))].map((match) => match[1]!);
}
